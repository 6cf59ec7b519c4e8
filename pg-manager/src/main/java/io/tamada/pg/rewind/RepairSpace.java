package io.tamada.pg.rewind;

import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.os.FileTrees;
import io.tamada.pg.os.Mounts;
import io.tamada.pg.source.RemoteWal;
import io.tamada.pg.source.SourceDataDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Set;

/// How much a rewind or a clone makes the data grow on one volume, in bytes.
///
/// @param newWal the size of the segments that only the source has
/// @param oldWal the size of the files that only this member has in its WAL directory
/// @param tables how much larger the source's default tablespace is; negative if it is smaller
/// @param major the major version of PostgreSQL
record RepairSpace(long newWal, long oldWal, long tables, int major) {
    /// Since PostgreSQL 14, `pg_rewind` fetches files in batches of 1000 MB, and removes old files
    /// just before the last batch. Earlier versions fetch everything after the removal.
    private static final long LAST_BATCH = 1000L << 20;

    /// Measures the volume that has this path, or would get it.
    static RepairSpace on(Path path, DataDirectory data, SourceDataDirectory source)
            throws IOException, SQLException {
        long newWal = 0;
        long oldWal = 0;
        Path wal = data.walDirectory();
        if (Mounts.shareVolume(path, wal)) {
            Set<String> theirs = Set.copyOf(RemoteWal.names(source.session()));
            newWal = newWal(data, theirs);
            for (String name : DataDirectory.names(wal, name -> !theirs.contains(name))) {
                oldWal += wal.resolve(name).toFile().length();
            }
        }
        Path base = data.file("base");
        long tables =
                Mounts.shareVolume(path, base) ? source.tableBytes() - FileTrees.size(base) : 0;
        return new RepairSpace(newWal, oldWal, tables, source.session().major());
    }

    /// @param theirs the names in the source's WAL directory
    static long newWal(DataDirectory data, Set<String> theirs) throws IOException {
        Set<String> own = Set.copyOf(DataDirectory.names(data.walDirectory(), _ -> true));
        return data.segmentSize()
                * theirs.stream()
                        .filter(name -> name.matches("[0-9A-F]{24}") && !own.contains(name))
                        .count();
    }

    /// Returns what a rewind is certain to need.
    ///
    /// @param otherFiles the size of all other files that it may remove or shorten, such as logs
    long leastForRewind(long otherFiles) {
        return Math.max(0, growth(tables) - otherFiles);
    }

    /// Returns the space that a rewind is expected to need, which optional saved WAL must leave
    /// free. The source's unlogged tables are not measured, so no space is expected back if its
    /// tables are smaller.
    long expected() {
        return Math.max(0, growth(Math.max(0, tables)));
    }

    /// Returns the space that a clone is expected to need. A clone does not copy the WAL that the
    /// source retains.
    long expectedForClone() {
        return Math.max(0, tables);
    }

    private long growth(long ofTables) {
        long atTheEnd = newWal - oldWal + ofTables;
        return major >= 14 ? Math.max(atTheEnd, newWal - LAST_BATCH) : atTheEnd;
    }
}
