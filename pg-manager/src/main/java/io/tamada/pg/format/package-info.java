/// Reads PostgreSQL's own files: the data directory, the control file and WAL.
@NullMarked
package io.tamada.pg.format;

import org.jspecify.annotations.NullMarked;
