package io.tamada.pg.replication;

import io.tamada.pg.config.Configuration;
import io.tamada.pg.instance.PostgresInstance;
import io.tamada.pg.os.Job;
import io.tamada.pg.sql.KeptSession;
import java.sql.SQLException;
import java.time.Duration;

/// Releases the commits that a changed `synchronous_standby_names` no longer holds back.
///
/// PostgreSQL rechecks them when a standby reports, not when the names change. A standby that has
/// caught up reports only every ten seconds, or when it gets a WAL record. The report has no effect
/// until the WAL senders of both the old and the new standby have read the names, so one record may
/// not be enough.
final class WaitingCommits {

    private static final Duration FIRST_PAUSE = Duration.ofMillis(100);
    private static final int REPEATS = 8;

    private static final String WRITE_WAL = "SELECT pg_logical_emit_message(false, 'tamada', '')";
    private static final String IF_COMMITS_WAIT =
            " WHERE EXISTS (SELECT FROM pg_stat_activity WHERE wait_event = 'SyncRep')";

    private static final Duration CANCEL_PAUSE = Duration.ofMillis(20);
    private static final Duration RETRY = Duration.ofSeconds(2);

    /// Returns no row unless the names are empty.
    private static final String CANCEL_WAITS =
            """
            SELECT (SELECT count(pg_cancel_backend(pid)) FROM pg_stat_activity WHERE wait_event = 'SyncRep')
            WHERE current_setting('synchronous_standby_names') = '' AND NOT pg_is_in_recovery()\
            """;

    private WaitingCommits() {}

    /// Writes a record now, and more in the background, at doubling intervals, while commits wait.
    static void release(KeptSession session, Job job) {
        try {
            session.execute(WRITE_WAL);
            job.request(() -> repeat(session));
        } catch (SQLException e) {
            // The standby's next periodic report releases them.
        }
    }

    private static void repeat(KeptSession session) {
        try {
            for (int i = 0; i < REPEATS; i++) {
                Thread.sleep(FIRST_PAUSE.multipliedBy(1L << i));
                if (session.one(WRITE_WAL + IF_COMMITS_WAIT) == null) {
                    return;
                }
            }
        } catch (SQLException | InterruptedException e) {
            // The server or the agent has stopped, or the next periodic report releases them.
        }
    }

    /// Releases the commits that wait although the names are empty, until the checkpointer has read
    /// that. Only it would release them, and not before an immediate checkpoint has ended.
    ///
    /// A wait that is cancelled ends with a warning, and the commit succeeds.
    static void releaseWithoutCheckpointer(PostgresInstance instance) throws InterruptedException {
        Thread.sleep(FIRST_PAUSE);
        while (Configuration.isReady(instance)) {
            try {
                if (instance.checkpointer.hasRead() || instance.sql.one(CANCEL_WAITS) == null) {
                    return;
                }
                Thread.sleep(CANCEL_PAUSE);
            } catch (SQLException _) {
                Thread.sleep(RETRY);
            }
        }
    }
}
