package io.tamada.pg.task;

import io.tamada.ha.dcs.HeldLease;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.Timeline;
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
import io.tamada.pg.os.Signal;
import io.tamada.pg.os.Wait;
import io.tamada.pg.server.Changes;
import io.tamada.pg.server.ClosedStandby;
import io.tamada.pg.server.Postmaster;
import io.tamada.pg.server.ProgressMeter;
import io.tamada.pg.server.ServerProcesses;
import io.tamada.pg.server.ServerRole;
import io.tamada.pg.sql.KeptSession;
import io.tamada.pg.sql.Sql;
import io.tamada.pg.timeline.ResentSegment;
import io.tamada.pg.timeline.TargetTimeline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Promotes a standby to primary on a new timeline.
public final class Promotion {

    private static final String LEASE_LOST = "lost the leader lease: not promoted";
    private static final Duration POLL = Duration.ofMillis(5);
    private static final Duration REPLAY_POLL = Duration.ofMillis(100);

    private final TimeSource time;
    private final Job configuring;
    private final DataDirectory data;
    private final Postmaster postmaster;
    private final KeptSession sql;
    private final ClosedStandby closed;
    private final ServerRole role;
    private final Configuration configuration;
    private final Changes changes;
    private final TargetTimeline target;
    private final Archive archive;
    private final TaskScripts scripts;
    private final ReplayBlockers blockers;

    /// Restarts the standby without an upstream.
    @FunctionalInterface
    public interface Restart {
        TaskResult run() throws InterruptedException;
    }

    public Promotion(
            Background background,
            DataDirectory data,
            Postmaster postmaster,
            KeptSession sql,
            ClosedStandby closed,
            ServerRole role,
            Configuration configuration,
            Changes changes,
            TargetTimeline target,
            Archive archive,
            TaskScripts scripts,
            ReplayBlockers blockers) {
        this.data = data;
        this.postmaster = postmaster;
        this.sql = sql;
        this.closed = closed;
        this.role = role;
        this.configuration = configuration;
        this.changes = changes;
        this.target = target;
        this.archive = archive;
        this.scripts = scripts;
        this.blockers = blockers;
        time = background.time();
        configuring = background.job("configure-primary");
    }

    /// The timeout of the task limits how long recovery may make no progress.
    public TaskResult promote(PostgresTask.Promote task, TaskProgress progress, Restart restart)
            throws InterruptedException {

        String failure = scripts.prePromote(progress);
        if (failure != null) {
            return new TaskResult.Failed(failure + ": not promoted", false);
        }

        try (PromotionWait wait = archive.beginPromotion(closed)) {
            if (!inRecovery()) {
                return promoted();
            }
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            ResentSegment.complete(data);
            wait.skip(task.skipped());
            if (!joinOrLeaveOut(task.skipped(), wait, restart)) {
                return new TaskResult.Failed(
                        "could not restart the standby on its own timeline: not promoted", true);
            }
            wait.open();
            TaskResult.Failed refused = order(task.lease());
            if (refused != null) {
                return refused;
            }
            if (!data.version().atLeast(130_000)) {
                resumeReplay();
            }
            return awaitWritable(wait, task.timeout());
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

    /// Lets a standby reach the later timelines of lost primaries through the archive. If it
    /// cannot, restarts it on its own timeline, on which it would also replay the WAL that they
    /// abandoned.
    ///
    /// @return false if that restart has failed
    private boolean joinOrLeaveOut(List<Timeline> later, PromotionWait wait, Restart restart)
            throws SQLException, InterruptedException {
        try {
            while (target.pinForPromotion(later)) {
                if (!wait.mayDeliver()) {
                    return restart.run().succeeded();
                }
                Wait.pause(REPLAY_POLL);
            }
            return true;
        } finally {
            target.unpin();
        }
    }

    /// Before PostgreSQL 13, a server with paused replay ignores the promote request.
    private void resumeReplay() {
        String resume = data.version().atLeast(100_000) ? "pg_wal" : "pg_xlog";
        try {
            sql.execute("SELECT " + resume + "_replay_resume()");
        } catch (SQLException e) {
            // Recovery has already ended.
        }
    }

    /// Creates the signal file and signals the server, as `pg_ctl promote` does.
    ///
    /// The server may find the file without the signal, so the lease is checked before the file is
    /// created. It is checked again afterwards, because a write to a hung disk may outlast the
    /// lease.
    private TaskResult.@Nullable Failed order(HeldLease lease) throws IOException {
        Path file = data.file("promote");
        if (!lease.isHeldNow()) {
            return new TaskResult.Failed(LEASE_LOST, false);
        }
        role.mayAcceptWrites();
        Files.write(file, new byte[0]);
        boolean held = lease.isHeldNow();
        if (held && postmaster.signal(Signal.USR1)) {
            return null;
        }
        Files.deleteIfExists(file);
        // Not a final refusal, which tells the policy that the server never had the request.
        return new TaskResult.Failed(
                held ? "PostgreSQL is not running: not promoted" : LEASE_LOST, true);
    }

    /// A promote request cannot be withdrawn. If the task is cancelled, the server is stopped
    /// before it accepts writes.
    private TaskResult awaitWritable(PromotionWait wait, Duration timeout)
            throws IOException, SQLException, InterruptedException {
        boolean wanted = false;
        try {
            configuration.changeRole(MemberRole.PROMOTED);
            ProgressMeter meter =
                    ProgressMeter.ofWork(time, () -> ServerProcesses.startup(postmaster));
            Deadline conflicts = Deadline.after(time, BlockerPlan.AT_PROMOTION);
            while (inRecovery()) {
                wait.enforce();
                if (conflicts.hasPassed() && data.version().atLeast(100_000)) {
                    endConflicts();
                    conflicts = Deadline.after(time, BlockerPlan.INTERVAL);
                }
                if (meter.hasStalledFor(timeout)) {
                    wanted = true;
                    return new TaskResult.Failed(
                            "promotion timed out: PostgreSQL is still in recovery", true);
                }
                Wait.pause(POLL);
            }
            wanted = true;
            return promoted();
        } catch (IOException | SQLException e) {
            wanted = !Thread.currentThread().isInterrupted();
            throw e;
        } finally {
            if (!wanted) {
                postmaster.quit();
            }
        }
    }

    private TaskResult promoted() {
        if (configuration.refusesConsumers()) {
            // After a failure, the next probe has the files rewritten.
            boolean _ = postmaster.signal(Signal.HUP);
        }
        role.becomesPrimary();
        configuration.changeRole(MemberRole.PRIMARY);
        changes.notifyListeners();
        // Apply role-specific configuration in the background, so that clients need not wait.
        configuring.request(() -> {
            archive.afterPromotion();
            configuration.catchUp();
        });
        return TaskResult.success();
    }

    private boolean inRecovery() throws SQLException {
        try {
            return !"f".equals(sql.one("SELECT pg_is_in_recovery()"));
        } catch (SQLException e) {
            if (refusesQueries(e)) {
                return true;
            }
            throw e;
        }
    }

    private void endConflicts() throws SQLException, InterruptedException {
        try {
            boolean _ = blockers.end();
        } catch (SQLException e) {
            if (!refusesQueries(e)) {
                throw e;
            }
        }
    }

    /// A [io.tamada.pg.server.ClosedStandby] accepts its first connection as a primary. A server
    /// that shuts down gives the same error.
    private boolean refusesQueries(SQLException e) {
        Postmaster.Running running = Sql.isStarting(e) ? postmaster.find() : null;
        return running != null && !running.file().status().equals("stopping");
    }
}
