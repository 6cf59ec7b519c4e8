package io.tamada.pg.health;

import io.tamada.ha.model.Lsn;
import io.tamada.pg.server.PostgresInstance;
import io.tamada.pg.sql.ConflictingQueries;
import io.tamada.pg.sql.Sql;
import io.tamada.pg.storage.DataDirectory;
import io.tamada.pg.storage.WalSegment;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;

/// Checks whether a stalled standby still has local WAL to replay.
public final class LocalWal {

    /// The startup process has a record but is not applying it yet.
    private static final String HOLDS_BACK =
            """
            SELECT pg_is_wal_replay_paused() OR %s OR EXISTS (SELECT FROM pg_stat_activity
              WHERE backend_type = 'startup' AND wait_event IN ('RecoveryApplyDelay', 'RecoveryPause'))\
            """
                    .formatted(ConflictingQueries.EXIST);

    /// The offset of `xlp_pageaddr` in a page header.
    private static final int PAGE_ADDRESS = 8;

    private LocalWal() {}

    /// @param current the segment that it replays or waits for
    public static boolean hasMoreToReplay(PostgresInstance instance, WalSegment current) {
        return hasNextSegment(instance, current) || holdsBack(instance);
    }

    private static boolean hasNextSegment(PostgresInstance instance, WalSegment current) {
        try {
            return hasSegmentAt(instance, current.start(), current.size())
                    && hasSegmentAt(instance, current.end(), current.size());
        } catch (IOException e) {
            // WAL that cannot be checked is not reported as missing.
            return true;
        }
    }

    private static boolean hasSegmentAt(PostgresInstance instance, Lsn start, long size)
            throws IOException {
        Path directory = instance.data.walDirectory();
        for (String name : DataDirectory.names(directory, _ -> true)) {
            WalSegment segment = WalSegment.parse(name, size);
            if (segment != null
                    && segment.start().equals(start)
                    && isWritten(directory.resolve(name), segment)) {
                return true;
            }
        }
        return false;
    }

    /// A recycled segment already has its future name, but still its old page addresses.
    private static boolean isWritten(Path file, WalSegment segment) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            ByteBuffer header =
                    ByteBuffer.wrap(in.readNBytes(PAGE_ADDRESS + Long.BYTES))
                            .order(ByteOrder.nativeOrder());
            return header.limit() == PAGE_ADDRESS + Long.BYTES
                    && header.getLong(PAGE_ADDRESS) == segment.start().value();
        }
    }

    public static boolean holdsBack(PostgresInstance instance) {
        try {
            // PostgreSQL 9.6 does not show its startup process.
            return instance.data.version().atLeast(100_000)
                    ? "t".equals(instance.sql.one(HOLDS_BACK))
                    : !instance.files.recoverySetting("recovery_min_apply_delay").isEmpty();
        } catch (SQLException e) {
            // Before it is consistent, a server neither delays nor pauses.
            return !Sql.isStarting(e);
        }
    }
}
