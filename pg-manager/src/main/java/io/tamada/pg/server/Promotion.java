package io.tamada.pg.server;

import io.tamada.ha.dcs.HeldLease;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.config.Configuration;
import io.tamada.pg.config.ShellWords;
import io.tamada.pg.health.ProgressMeter;
import io.tamada.pg.health.ServerProcesses;
import io.tamada.pg.process.Command;
import io.tamada.pg.process.CommandResult;
import io.tamada.pg.process.Signal;
import io.tamada.pg.sql.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Ends recovery: the standby becomes a primary on a timeline of its own.
final class Promotion {

    private static final Duration POLL = Duration.ofMillis(5);

    private static final Duration CONFLICT_WAIT = Duration.ofSeconds(2);

    /// Recovery waits for queries on a standby for up to `max_standby_streaming_delay`, which may
    /// be for ever.
    private static final String END_CONFLICTS =
"""
SELECT pg_terminate_backend(pid) FROM pg_stat_activity
WHERE backend_type = 'client backend' AND xact_start IS NOT NULL AND pid <> pg_backend_pid()
AND EXISTS (SELECT FROM pg_stat_activity WHERE backend_type = 'startup'
AND (wait_event ~ '^RecoveryConflict' OR wait_event_type IN ('Lock', 'BufferPin')))\
""";

    private final TimeSource time;
    private final ServerRuntimeState memory;
    private final Configuration configuration;
    private final Changes changes;

    Promotion(
            TimeSource time,
            ServerRuntimeState memory,
            Configuration configuration,
            Changes changes) {
        this.time = time;
        this.memory = memory;
        this.configuration = configuration;
        this.changes = changes;
    }

    /// @param timeout for how long recovery may make no progress
    TaskResult promote(
            PostgresInstance site, HeldLease lease, Duration timeout, TaskProgress progress)
            throws InterruptedException {

        TaskResult.Failed refused = prePromote(site, progress);
        if (refused != null) {
            return refused;
        }

        try {

            if (!inRecovery(site)) {
                return promoted(site);
            }
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            refused = order(site, lease);
            if (refused != null) {
                return refused;
            }
            if (!site.data.version().atLeast(130_000)) {
                resumeReplay(site);
            }
            return awaitWritable(site, timeout);
        } catch (IOException e) {
            return new TaskResult.Failed("the order to promote can't be written: " + e, true);
        } catch (SQLException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            return new TaskResult.Failed(
                    "PostgreSQL doesn't answer while it is promoted: " + Sql.problem(e), true);
        }
    }

    /// Before PostgreSQL 13 a server whose replay somebody has paused doesn't look at the order.
    private static void resumeReplay(PostgresInstance site) {
        String resume = site.data.version().atLeast(100_000) ? "pg_wal" : "pg_xlog";
        try {
            site.sql.execute("SELECT " + resume + "_replay_resume()");
        } catch (SQLException e) {
            // It has ended recovery already.
        }
    }

    /// As `pg_ctl promote` does: a file that says so, and a signal to look for it.
    ///
    /// The server may come upon the file without the signal, so the lease is asked before it is
    /// made; and again after it, since a disk that hangs may have taken longer than the lease
    /// lasts.
    private TaskResult.@Nullable Failed order(PostgresInstance site, HeldLease lease)
            throws IOException {
        Path file = site.data.file("promote");
        boolean held = lease.isHeldNow();
        if (held) {
            memory.wasPrimary = true;
            Files.write(file, new byte[0]);
            held = lease.isHeldNow();
        }
        if (held && site.postmaster.signal(Signal.USR1)) {
            return null;
        }
        Files.deleteIfExists(file);
        return held
                ? new TaskResult.Failed("PostgreSQL is gone: not promoted", true)
                : new TaskResult.Failed("the lease is not held any more: not promoted", false);
    }

    /// The order can't be taken back. Where nobody wants it any more, the server is stopped before
    /// it accepts writes.
    private TaskResult awaitWritable(PostgresInstance site, Duration timeout)
            throws SQLException, InterruptedException {
        boolean wanted = false;
        try {
            configuration.changeRole(site, MemberRole.PROMOTED);
            ProgressMeter meter = ProgressMeter.ofWork(time, () -> ServerProcesses.startup(site));
            Deadline conflicts = Deadline.after(time, CONFLICT_WAIT);
            while (inRecovery(site)) {
                if (conflicts.hasPassed() && site.data.version().atLeast(100_000)) {
                    site.sql.execute(END_CONFLICTS);
                    conflicts = Deadline.after(time, CONFLICT_WAIT);
                }
                if (meter.hasStalledFor(timeout)) {
                    wanted = true;
                    return new TaskResult.Failed(
                            "PostgreSQL was told to promote and has not ended recovery in time",
                            true);
                }
                Thread.sleep(POLL);
            }
            wanted = true;
            return promoted(site);
        } catch (SQLException e) {
            wanted = !Thread.currentThread().isInterrupted();
            throw e;
        } finally {
            if (!wanted) {
                site.postmaster.signal(Signal.QUIT);
            }
        }
    }

    private TaskResult promoted(PostgresInstance site) {
        memory.wasPrimary = true;
        memory.upstream = null;
        configuration.changeRole(site, MemberRole.PRIMARY);
        changes.tell();
        // What belongs to the role follows; clients need not wait for it.
        Thread.ofVirtual()
                .name("configure-primary")
                .start(() -> {
                    try {
                        configuration.catchUp(site);
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                });
        return TaskResult.success();
    }

    private static boolean inRecovery(PostgresInstance site) throws SQLException {
        return !"f".equals(site.sql.one("SELECT pg_is_in_recovery()"));
    }

    private static TaskResult.@Nullable Failed prePromote(
            PostgresInstance site, TaskProgress progress) throws InterruptedException {
        String script = site.settings.prePromote;
        if (script == null || script.isBlank()) {
            return null;
        }
        progress.detail("pre_promote");
        CommandResult result =
                site.runner.run(Command.of(ShellWords.split(script)), site.settings.startTimeout);
        return result.succeeded()
                ? null
                : new TaskResult.Failed(result.problem("pre_promote") + ": not promoted", false);
    }
}
