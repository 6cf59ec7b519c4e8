/// The WAL archive: what a standby reads from it, what a former primary still owes it, and the
/// alarms for both. [io.tamada.pg.archive.Archive] is the entry.
@NullMarked
package io.tamada.pg.archive;

import org.jspecify.annotations.NullMarked;
