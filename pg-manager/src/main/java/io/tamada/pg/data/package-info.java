/// The state of the data directory, and every change of it.
@NullMarked
package io.tamada.pg.data;

import org.jspecify.annotations.NullMarked;
