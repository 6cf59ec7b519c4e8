/// The one declaration of each setting that the engine reads: the dynamic configuration and the
/// tags. The validator and the manual also take them from here. Not part of the public API.
@NullMarked
package io.tamada.ha.settings;

import org.jspecify.annotations.NullMarked;
