/// Detects timeline divergence and rewinds the data.
@NullMarked
package io.tamada.pg.rewind;

import org.jspecify.annotations.NullMarked;
