/// The data directory, the control file and WAL files.
@NullMarked
package io.tamada.pg.storage;

import org.jspecify.annotations.NullMarked;
