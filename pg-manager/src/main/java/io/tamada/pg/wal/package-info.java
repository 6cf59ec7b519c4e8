/// The queue of the WAL archive, and the user's archive commands.
@NullMarked
package io.tamada.pg.wal;

import org.jspecify.annotations.NullMarked;
