/// The one declaration of each setting that has a default. The code that reads a setting, the
/// validator and the manual all take it from here. Not part of the public API.
@NullMarked
package io.tamada.ha.settings;

import org.jspecify.annotations.NullMarked;
