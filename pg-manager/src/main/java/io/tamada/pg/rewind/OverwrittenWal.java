package io.tamada.pg.rewind;

import io.tamada.ha.model.Lsn;
import io.tamada.pg.format.BranchStart;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.WalEnd;
import io.tamada.pg.sql.RemoteSession;
import io.tamada.pg.sql.ServerAddress;
import java.io.IOException;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/// Finds where a source on the local timeline has other WAL. A primary that is started from a disk
/// snapshot writes over its lost WAL without a new timeline, so only the bytes show that.
record OverwrittenWal(
        DataDirectory data, RewindSource source, ServerAddress address, LostCommits.Wal wal) {

    /// No more than [BranchStart] compares at once.
    private static final int WINDOW = 512;

    /// @param sourceEnd the end of the source's WAL
    /// @return null if the WAL is equal, or if either server has removed what would differ
    @Nullable Fork fork(Lsn sourceEnd, int pageSize)
            throws IOException, SQLException, InterruptedException {
        Lsn own =
                new WalEnd(data.walDirectory(), wal.timeline(), wal.segmentSize(), pageSize)
                        .after(wal.known());
        if (own == null) {
            return null;
        }
        Lsn end = own.isBefore(sourceEnd) ? own : sourceEnd;
        long other = end.value() - WINDOW;
        if (!differsAt(other, end)) {
            return null;
        }
        long equal = 0;
        while (other - equal > WINDOW) {
            long middle = (equal + other) / 2;
            if (differsAt(middle, end)) {
                other = middle;
            } else {
                equal = middle;
            }
        }
        return new Fork(wal.timeline(), Lsn.of(equal));
    }

    private boolean differsAt(long position, Lsn end) throws SQLException, InterruptedException {
        try (RemoteSession session = source.asReplication(address)) {
            return new BranchStart(wal.timeline(), Lsn.of(position), end)
                    .differs(data, wal.segmentSize(), session);
        }
    }
}
