package io.tamada.pg.health;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.WalShortage;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.WalQueue;
import io.tamada.pg.format.WalSegment;
import io.tamada.pg.sql.PersistentSession;
import io.tamada.pg.sql.SqlProbe;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Finds out whether the disk for WAL is about to be full, while a physical slot retains old WAL.
final class WalSpace {
    private static final long RETAINED_MIN = 64L << 20;
    private static final Duration QUERY_TIMEOUT = Duration.ofMillis(500);

    /// The free space that is needed, as a multiple of `max_wal_size`. WAL is removed only at the
    /// end of a checkpoint. Until then a primary writes up to `max_wal_size`, and a standby may
    /// receive more.
    private static final int RESERVE_FACTOR = 2;

    private WalSpace() {}

    /// @return null if there is enough space, no slot retains old WAL, or the server does not
    ///   respond
    static @Nullable WalShortage shortage(
            DataDirectory data, PersistentSession sql, LocalPostgres seen, @Nullable Lsn redo) {
        LocalPostgres.Server server = seen.running();
        if (server == null
                || redo == null
                || server.slots().values().stream()
                        .noneMatch(slot ->
                                !slot.logical()
                                        && slot.position() != null
                                        && redo.minus(slot.position()) > RETAINED_MIN)) {
            return null;
        }
        Lsn end =
                seen instanceof LocalPostgres.Primary primary
                        ? primary.position()
                        : ((LocalPostgres.Standby) seen).position();
        long free = data.walDirectory().toFile().getUsableSpace();
        // Zero also stands for unknown.
        if (free == 0) {
            return null;
        }
        try {
            Limits limits =
                    sql.call(QUERY_TIMEOUT, connection -> limits(connection, server.version()));
            if (free >= RESERVE_FACTOR * limits.maxWalBytes()) {
                return null;
            }
            long needed = Math.min(redo.value(), Math.max(0, end.value() - limits.keepBytes()));
            if (limits.oldestSlot() != null) {
                needed = Math.min(needed, limits.oldestSlot().value());
            }
            for (String name : new WalQueue(data.walDirectory()).waiting()) {
                WalSegment unarchived = WalSegment.parse(name, limits.segmentBytes());
                needed = unarchived == null ? needed : Math.min(needed, unarchived.start().value());
            }
            return new WalShortage(free, Lsn.of(needed));
        } catch (SQLException | IOException _) {
            return null;
        }
    }

    /// @param oldestSlot the oldest `restart_lsn` of the logical and temporary slots, which a probe
    ///   does not show
    private record Limits(
            long maxWalBytes, long segmentBytes, long keepBytes, @Nullable Lsn oldestSlot) {}

    private static Limits limits(Connection connection, int version) throws SQLException {
        String keep =
                version >= 130_000
                        ? "pg_size_bytes(current_setting('wal_keep_size'))"
                        : "current_setting('wal_keep_segments')::int * pg_size_bytes(current_setting('wal_segment_size'))";
        String query =
                """
                SELECT pg_size_bytes(current_setting('max_wal_size')) AS max_wal, pg_size_bytes(current_setting('wal_segment_size')) AS segment,
                  %s AS keep, (SELECT restart_lsn FROM pg_replication_slots WHERE (slot_type = 'logical'%s) AND NOT %s ORDER BY 1 LIMIT 1)::text AS slot\
                """
                        .formatted(
                                keep,
                                version >= 100_000 ? " OR temporary" : "",
                                SqlProbe.invalidated(version));
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            row.next();
            return new Limits(
                    row.getLong("max_wal"),
                    row.getLong("segment"),
                    row.getLong("keep"),
                    SqlProbe.lsn(row, "slot"));
        }
    }
}
