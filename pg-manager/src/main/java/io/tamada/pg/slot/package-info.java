/// Replication slots.
@NullMarked
package io.tamada.pg.slot;

import org.jspecify.annotations.NullMarked;
