/// Finds the installed backends, and names a missing one. Internal.
@NullMarked
package io.tamada.configuration.launch;

import org.jspecify.annotations.NullMarked;
