package io.tamada.pg.task;

import io.tamada.ha.model.Finding;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.login.Logins;
import io.tamada.pg.os.Background;
import io.tamada.pg.os.Job;
import io.tamada.pg.os.JobKind;
import io.tamada.pg.server.ChangeNotifier;
import io.tamada.pg.server.Checkpoint;
import io.tamada.pg.server.Postmaster;
import io.tamada.pg.server.ProgressMeter;
import io.tamada.pg.server.ServerAlarms;
import io.tamada.pg.server.ServerProcesses;
import io.tamada.pg.sql.PersistentSession;
import io.tamada.pg.sql.Sql;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

/// Runs the checkpoint after a promotion, which `pg_rewind` on the other members waits for. At most
/// one runs at a time.
final class PromotionCheckpoint {

    private static final System.Logger LOG = System.getLogger(PromotionCheckpoint.class.getName());

    private static final Duration STALL = Duration.ofSeconds(10);
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(10);

    /// The checkpointer has received the request by the time the statement is cancelled.
    private static final String REQUEST_ONLY = "SET LOCAL statement_timeout = 100; CHECKPOINT";

    private final TimeSource time;
    private final ChangeNotifier changes;
    private final Job job;
    private final Postmaster postmaster;
    private final Logins logins;
    private final PersistentSession sql;
    private volatile boolean stalled;

    PromotionCheckpoint(
            Background background,
            Postmaster postmaster,
            Logins logins,
            PersistentSession sql,
            ChangeNotifier changes) {
        this.postmaster = postmaster;
        this.logins = logins;
        this.sql = sql;
        time = background.time();
        this.changes = changes;
        job = background.job(JobKind.PROMOTION_CHECKPOINT);
    }

    /// Returns immediately.
    void start() {
        job.poll(Duration.ZERO, this::run);
    }

    private void run() throws InterruptedException {
        LOG.log(System.Logger.Level.INFO, "Starting the checkpoint after the promotion");
        boolean done = false;
        try {
            ProgressMeter meter =
                    ProgressMeter.ofWork(time, () -> ServerProcesses.checkpointer(postmaster));
            done =
                    Checkpoint.run(
                            logins.local(),
                            null,
                            () -> {
                                stalled = meter.hasStalledFor(STALL);
                                return false;
                            });
            if (!done) {
                sql.execute(REQUEST_ONLY);
            }
        } catch (SQLException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "The checkpoint after the promotion has not completed, and will be requested again: {0}",
                    Sql.problem(e));
        } finally {
            stalled = false;
            job.dueIn(done ? Duration.ZERO : PAUSE_AFTER_FAILURE);
            changes.notifyListeners();
        }
    }

    List<Finding> problems() {
        return stalled
                ? List.of(
                        ServerAlarms.CHECKPOINT_STALLED.finding(
                                "the checkpoint after the promotion is making no progress, and pg_rewind on other members is waiting for it",
                                "check the checkpointer process and the disks"))
                : List.of();
    }

    void close() {
        job.interrupt();
    }
}
