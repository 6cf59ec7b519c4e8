/// Gets the WAL that a former primary has not archived into the archive, or reports the hole.
@NullMarked
package io.tamada.pg.archive;

import org.jspecify.annotations.NullMarked;
