/// The WAL archive: what a standby restores from it, what a former primary has yet to archive, and
/// the alarms for both. The entry point is [io.tamada.pg.archive.Archive].
@NullMarked
package io.tamada.pg.archive;

import org.jspecify.annotations.NullMarked;
