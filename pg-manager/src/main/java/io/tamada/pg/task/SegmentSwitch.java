package io.tamada.pg.task;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.server.PostgresInstance;
import io.tamada.pg.sql.OldNames;
import io.tamada.pg.sql.Sql;
import java.sql.SQLException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Starts a new WAL segment before a handover, if that shortens the wait of synchronous commits.
///
/// After the promotion they wait until a standby has received the used part of the current segment
/// twice, once on each timeline. A switch sends the unused part once, while this server still runs.
record SegmentSwitch(PostgresInstance instance, TimeSource time) {

    private static final System.Logger LOG = System.getLogger(SegmentSwitch.class.getName());
    private static final Duration POLL = Duration.ofMillis(20);
    private static final Duration STALL = Duration.ofSeconds(1);

    private static final String SYNCHRONOUS =
            "pg_stat_replication WHERE sync_state IN ('sync', 'quorum')";

    /// A failure is only logged, because the handover does not depend on this.
    ///
    /// @param timeout of the wait for the standbys
    void run(Duration timeout) throws InterruptedException {
        try {
            if (switchIfShorter()) {
                Lsn end = Lsn.parse(String.valueOf(query("SELECT pg_current_wal_flush_lsn()")));
                awaitStandbys(end, Deadline.after(time, timeout));
            }
        } catch (SQLException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            LOG.log(
                    System.Logger.Level.INFO,
                    "Could not switch to a new WAL segment before the shutdown: {0}",
                    Sql.problem(e));
        }
    }

    /// With archiving, the shutdown itself switches. On a full volume, a switch would be fatal.
    private boolean switchIfShorter() throws SQLException {
        long free = instance.data.walDirectory().toFile().getUsableSpace();
        String sql =
                """
                SELECT pg_switch_wal() FROM pg_size_bytes(current_setting('wal_segment_size')) size
                WHERE current_setting('archive_mode') = 'off' AND 2 * size < %s
                    AND 3 * mod(pg_current_wal_flush_lsn() - '0/0', size) > size
                    AND EXISTS (SELECT FROM %s)
                """
                        .formatted(free, SYNCHRONOUS);
        return query(sql) != null;
    }

    /// On a slow link the shutdown would otherwise look stalled, and the switchover would fail.
    private void awaitStandbys(Lsn end, Deadline by) throws SQLException, InterruptedException {
        long least = Long.MAX_VALUE;
        Deadline stalled = Deadline.after(time, STALL);
        while (!by.hasPassed() && !stalled.hasPassed()) {
            String bytes =
                    query(
                            "SELECT sum(greatest('%s' - write_lsn::pg_lsn, 0)) FROM %s"
                                    .formatted(end, SYNCHRONOUS));
            long unsent = bytes == null ? 0 : Long.parseLong(bytes);
            if (unsent == 0) {
                return;
            }
            if (unsent < least) {
                least = unsent;
                stalled = Deadline.after(time, STALL);
            }
            Thread.sleep(POLL);
        }
    }

    private @Nullable String query(String sql) throws SQLException {
        return instance.sql.one(OldNames.in(instance.data.version().number(), sql));
    }
}
