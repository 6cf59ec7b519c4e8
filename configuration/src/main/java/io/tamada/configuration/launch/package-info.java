/// What the two programs share at startup. Internal.
@NullMarked
package io.tamada.configuration.launch;

import org.jspecify.annotations.NullMarked;
