/// The one declaration of each setting of the agent's YAML file that has a default. The code that
/// reads a setting, the validator and the manual all take it from here.
@NullMarked
package io.tamada.configuration.keys;

import org.jspecify.annotations.NullMarked;
