/// Detects divergence, and undoes it.
@NullMarked
package io.tamada.pg.rewind;

import org.jspecify.annotations.NullMarked;
