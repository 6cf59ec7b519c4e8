package io.tamada.pg.task;

import io.tamada.ha.dcs.HeldLease;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.archive.Archive;
import io.tamada.pg.archive.PromotionWait;
import io.tamada.pg.config.Configuration;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.hooks.TaskScripts;
import io.tamada.pg.os.Background;
import io.tamada.pg.os.Job;
import io.tamada.pg.os.JobKind;
import io.tamada.pg.os.Signal;
import io.tamada.pg.os.Wait;
import io.tamada.pg.server.ChangeNotifier;
import io.tamada.pg.server.ClosedStandby;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.server.Postmaster;
import io.tamada.pg.server.ProgressMeter;
import io.tamada.pg.server.ServerProcesses;
import io.tamada.pg.server.ServerRole;
import io.tamada.pg.sql.PersistentSession;
import io.tamada.pg.sql.Sql;
import io.tamada.pg.timeline.ResentSegment;
import io.tamada.pg.timeline.TargetTimeline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Promotes a standby to primary on a new timeline, as `pg_ctl promote --wait` does. The policy
/// orders the [PromotionCheckpoint] afterwards.
final class Promotion {

    private static final String LEASE_LOST = "lost the leader lease: not promoted";
    private static final Duration POLL = Duration.ofMillis(5);
    private static final Duration REPLAY_POLL = Duration.ofMillis(100);

    private final PgInstance instance;
    private final PersistentSession sql;
    private final Archive archive;
    private final Configuration configuration;
    private final TargetTimeline target;
    private final ClosedStandby closed;
    private final TaskScripts scripts;
    private final ServerRole role;
    private final ChangeNotifier changes;
    private final ReplayBlockers blockers;
    private final ServerRestart restart;
    private final TimeSource time;
    private final DataDirectory data;
    private final Postmaster postmaster;
    private final Job configuring;

    Promotion(
            Background background,
            PgInstance instance,
            PersistentSession sql,
            Archive archive,
            Configuration configuration,
            TargetTimeline target,
            ClosedStandby closed,
            TaskScripts scripts,
            ServerRole role,
            ChangeNotifier changes,
            ReplayBlockers blockers,
            ServerRestart restart) {
        this.instance = instance;
        this.sql = sql;
        this.archive = archive;
        this.configuration = configuration;
        this.target = target;
        this.closed = closed;
        this.scripts = scripts;
        this.role = role;
        this.changes = changes;
        this.blockers = blockers;
        this.restart = restart;
        time = instance.time();
        data = instance.data();
        postmaster = instance.postmaster();
        configuring = background.job(JobKind.CONFIGURE_PRIMARY);
    }

    /// The timeout of the task limits how long recovery may make no progress.
    TaskResult promote(PostgresTask.Promote task, TaskProgress progress, long fence)
            throws InterruptedException {
        // Step 1: run the script pre_promote, which may forbid the promotion.
        Optional<Finding> refusal = scripts.prePromote(progress);
        if (refusal.isPresent()) {
            return new TaskResult.Failed(refusal.get().text() + ": not promoted", false);
        }
        try (PromotionWait archiveWait = archive.beginPromotion(closed)) {
            if (!isInRecovery()) {
                return becomePrimary();
            }
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            ResentSegment.complete(data);
            archiveWait.skip(task.skipped());
            if (!chooseTimeline(task.skipped(), archiveWait, progress, fence)) {
                return new TaskResult.Failed(
                        "could not restart the standby on its own timeline: not promoted", true);
            }
            archiveWait.beforePromote();
            TaskResult signaled = signalPromotion(task.lease());
            if (!signaled.succeeded()) {
                return signaled;
            }
            resumePausedReplay();
            return awaitEndOfRecovery(archiveWait, task.timeout());
        } catch (IOException e) {
            return new TaskResult.Failed("could not write the files for the promotion: " + e, true);
        } catch (SQLException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            return new TaskResult.Failed(
                    "PostgreSQL did not respond during promotion: " + Sql.problem(e), true);
        }
    }

    // Step 2: choose the timeline from which the new one forks.

    /// Former primaries may have created later timelines, and the standby gets time to reach them
    /// through the archive. If it cannot, it is restarted on its own timeline, where it also
    /// replays the WAL that those timelines left out.
    ///
    /// @return false if that restart has failed
    private boolean chooseTimeline(
            List<Timeline> later, PromotionWait archiveWait, TaskProgress progress, long fence)
            throws SQLException, InterruptedException {
        try {
            while (target.pinForPromotion(later)) {
                if (!archiveWait.mayDeliver()) {
                    Duration timeout = instance.settings().startTimeout;
                    return restart.restart(Upstream.none(), timeout, progress, fence).succeeded();
                }
                Wait.pause(REPLAY_POLL);
            }
            return true;
        } finally {
            target.unpin();
        }
    }

    // Step 3: create the signal file, and signal the postmaster.

    /// The server may find the file without the signal, so the lease is checked before the file is
    /// created. It is checked again afterwards, because a write to a hung disk may outlast the
    /// lease.
    private TaskResult signalPromotion(HeldLease lease) throws IOException {
        Path file = data.file("promote");
        if (!lease.isHeldNow()) {
            return new TaskResult.Failed(LEASE_LOST, false);
        }
        role.recordPossibleWrites();
        Files.write(file, new byte[0]);
        boolean held = lease.isHeldNow();
        if (held && postmaster.signal(Signal.USR1)) {
            return TaskResult.success();
        }
        Files.deleteIfExists(file);
        // The server may have seen the file, so the failure is retryable. A final failure would
        // mean to the policy that no promotion has begun.
        return new TaskResult.Failed(
                held ? "PostgreSQL is not running: not promoted" : LEASE_LOST, true);
    }

    /// Before PostgreSQL 13, a server with paused replay ignores the promote request.
    private void resumePausedReplay() {
        if (data.version().atLeast(130_000)) {
            return;
        }
        String prefix = data.version().atLeast(100_000) ? "pg_wal" : "pg_xlog";
        try {
            sql.execute("SELECT " + prefix + "_replay_resume()");
        } catch (SQLException e) {
            // Recovery has already ended.
        }
    }

    // Step 4: wait until recovery has ended.

    /// A promote request cannot be withdrawn. If the task is cancelled, the server is therefore
    /// stopped before it accepts writes.
    private TaskResult awaitEndOfRecovery(PromotionWait archiveWait, Duration timeout)
            throws IOException, SQLException, InterruptedException {
        boolean keepRunning = false;
        try {
            configuration.changeRole(MemberRole.PROMOTED);
            ProgressMeter meter =
                    ProgressMeter.ofWork(time, () -> ServerProcesses.startup(postmaster));
            Deadline conflicts = Deadline.after(time, BlockerPlan.PROMOTION_GRACE);
            while (isInRecovery()) {
                archiveWait.enforceTimeout();
                if (conflicts.hasPassed() && data.version().atLeast(100_000)) {
                    terminateConflictingSessions();
                    conflicts = Deadline.after(time, BlockerPlan.INTERVAL);
                }
                if (meter.hasStalledFor(timeout)) {
                    keepRunning = true;
                    return new TaskResult.Failed(
                            "promotion timed out: PostgreSQL is still in recovery", true);
                }
                Wait.pause(POLL);
            }
            keepRunning = true;
            return becomePrimary();
        } catch (IOException | SQLException e) {
            keepRunning = !Thread.currentThread().isInterrupted();
            throw e;
        } finally {
            if (!keepRunning) {
                postmaster.quit();
            }
        }
    }

    private boolean isInRecovery() throws SQLException {
        try {
            return !"f".equals(sql.one("SELECT pg_is_in_recovery()"));
        } catch (SQLException e) {
            if (isClosedStandby(e)) {
                return true;
            }
            throw e;
        }
    }

    private void terminateConflictingSessions() throws SQLException, InterruptedException {
        try {
            boolean _ = blockers.terminateNext();
        } catch (SQLException e) {
            if (!isClosedStandby(e)) {
                throw e;
            }
        }
    }

    /// A [ClosedStandby] refuses all connections until it is a primary. A server that shuts down
    /// gives the same error, so `postmaster.pid` must tell them apart.
    private boolean isClosedStandby(SQLException e) {
        Postmaster.Running running = Sql.isStarting(e) ? postmaster.find() : null;
        return running != null && !running.file().status().equals("stopping");
    }

    // Step 5: record the new role, and apply the settings of a primary.

    private TaskResult becomePrimary() {
        if (configuration.refusesConsumers()) {
            // If this reload fails, the next probe has the files rewritten.
            boolean _ = postmaster.signal(Signal.HUP);
        }
        role.becomesPrimary();
        configuration.changeRole(MemberRole.PRIMARY);
        changes.notifyListeners();
        // The rest runs in the background, so that clients need not wait for it.
        configuring.request(() -> {
            archive.afterPromotion();
            configuration.applyPending();
        });
        return TaskResult.success();
    }
}
