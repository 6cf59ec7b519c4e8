package io.tamada.pg.replication;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.pg.action.Action;
import io.tamada.pg.action.Actions;
import io.tamada.pg.os.Background;
import io.tamada.pg.os.Job;
import io.tamada.pg.os.JobKind;
import io.tamada.pg.server.Checkpointer;
import io.tamada.pg.sql.PersistentSession;
import java.sql.SQLException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

/// Carries out [CommitRelease] in the background, after each change of `synchronous_standby_names`
/// on a primary.
final class WaitingCommits {

    private static final Duration RETRY = Duration.ofSeconds(2);
    private static final int FAILURES_MAX = 10;

    private static final String WRITE_WAL = "SELECT pg_logical_emit_message(false, 'tamada', '')";
    private static final String STATE_QUERY =
            "SELECT concat(NOT pg_is_in_recovery(), current_setting('synchronous_standby_names') <> '',"
                    + " EXISTS (SELECT FROM pg_stat_activity WHERE wait_event = 'SyncRep'))";

    private final PersistentSession sql;
    private final Checkpointer checkpointer;
    private final Actions actions;
    private final BiFunction<CommitRelease, Integer, Duration> pauses;
    private final Job job;

    /// Whether the last probe found a primary without synchronous standbys.
    private volatile boolean hadNoStandbyNames;

    /// Ends the release in progress, even during a pause, so that a later one does not wait for it.
    private CountDownLatch replaced = new CountDownLatch(1);

    /// @param pauses see [CommitRelease#pause]
    WaitingCommits(
            Background background,
            PersistentSession sql,
            Checkpointer checkpointer,
            Actions actions,
            BiFunction<CommitRelease, Integer, Duration> pauses) {
        this.pauses = pauses;
        this.sql = sql;
        this.checkpointer = checkpointer;
        this.actions = actions;
        job = background.job(JobKind.WAITING_COMMITS);
    }

    /// Starts a release when `synchronous_standby_names` has become empty, whoever has changed it.
    /// Returns immediately.
    void maintain(LocalPostgres seen) {
        LocalPostgres.Server server = seen.running();
        if (server == null) {
            return;
        }
        boolean none = seen instanceof LocalPostgres.Primary && checkpointer.areSessionNamesEmpty();
        // Before PostgreSQL 10 nothing shows which sessions wait.
        if (none && !hadNoStandbyNames && server.version() >= 100_000) {
            start();
        }
        hadNoStandbyNames = none;
    }

    /// Called when the primary's synchronous standbys have changed. The first WAL record is written
    /// at once.
    void standbysChanged() {
        try {
            sql.execute(WRITE_WAL);
            start();
        } catch (SQLException _) {
            // The standby's next periodic report releases the commits.
        }
    }

    private synchronized void start() {
        replaced.countDown();
        replaced = new CountDownLatch(1);
        job.request(new Release(replaced)::run);
    }

    private final class Release {
        private final CountDownLatch ended;
        private int writes;
        private int failures;

        Release(CountDownLatch ended) {
            this.ended = ended;
        }

        void run() {
            Duration pause = CommitRelease.FIRST_PAUSE;
            while (continuesAfter(pause)) {
                try {
                    CommitRelease step = next();
                    switch (step) {
                        case DONE -> {
                            return;
                        }
                        case WRITE_WAL -> {
                            writes++;
                            sql.execute(WRITE_WAL);
                        }
                        case CANCEL_WAITS ->
                                actions.perform(
                                        Action.CANCEL_COMMIT_WAITS,
                                        "synchronous_standby_names is empty, but the checkpointer has not read it yet",
                                        this::cancelWhileNeeded);
                    }
                    pause = pauses.apply(step, writes);
                } catch (SQLException _) {
                    if (++failures == FAILURES_MAX) {
                        // The next probe that finds the parameter empty starts a new release.
                        hadNoStandbyNames = false;
                        return;
                    }
                    pause = RETRY;
                }
            }
        }

        private CommitRelease next() throws SQLException {
            String seen = String.valueOf(sql.one(STATE_QUERY));
            boolean named = seen.charAt(1) == 't';
            return CommitRelease.next(
                    new CommitRelease.Facts(
                            seen.charAt(0) == 't',
                            named,
                            !named && checkpointer.hasLoadedConfiguration(),
                            seen.charAt(2) == 't'),
                    writes);
        }

        /// Cancels waits until the checkpointer has reloaded. This is a single action, so that the
        /// journal gets one entry for the whole checkpoint.
        private List<String> cancelWhileNeeded() throws SQLException {
            WaitCancellation waits = new WaitCancellation(sql::one);
            Set<String> sessions = new LinkedHashSet<>();
            do {
                sessions.addAll(waits.cancelNew());
            } while (continuesAfter(pauses.apply(CommitRelease.CANCEL_WAITS, writes))
                    && next() == CommitRelease.CANCEL_WAITS);
            return List.copyOf(sessions);
        }

        private boolean continuesAfter(Duration pause) {
            try {
                return !ended.await(pause.toNanos(), TimeUnit.NANOSECONDS);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                return false;
            }
        }
    }
}
