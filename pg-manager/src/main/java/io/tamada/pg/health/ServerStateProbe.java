package io.tamada.pg.health;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.time.Deadline;
import io.tamada.pg.data.DataCreation;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.server.ChangeNotifier;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.server.Postmaster;
import io.tamada.pg.server.ServerLifecycle;
import io.tamada.pg.server.ServerRole;
import io.tamada.pg.sql.PersistentSession;
import io.tamada.pg.sql.SqlProbe;
import java.time.Duration;

/// Determines the state of the server. A probe normally costs one small file read and one query.
final class ServerStateProbe {

    /// The maximum duration of a probe, regardless of the caller's deadline. A server that has not
    /// responded by then is unresponsive.
    private static final Duration PROBE_MAX = Duration.ofMillis(1500);

    /// Lets a healthy server respond even if the caller's deadline has passed.
    private static final Duration PROBE_MIN = Duration.ofMillis(100);

    private final SqlProbe probe = new SqlProbe();
    private final PgInstance instance;
    private final PersistentSession sql;
    private final DataCreation creation;
    private final ServerLifecycle run;
    private final ServerRole role;
    private final ChangeNotifier changes;
    private final StoppedProbe stopped;
    private final RunningStateReader stateReader;
    private final MissingWalDetector walDetector;
    // What the probe in progress has found.
    private boolean passwordRejected;
    private boolean orphans;

    /// @param passwordRejected whether the server rejected the user name or password
    /// @param orphans whether children of a dead postmaster are left
    record Result(LocalPostgres seen, boolean passwordRejected, boolean orphans) {}

    ServerStateProbe(
            PgInstance instance,
            PersistentSession sql,
            DataCreation creation,
            ServerLifecycle run,
            ServerRole role,
            ChangeNotifier changes,
            StoppedProbe stopped,
            RunningStateReader stateReader,
            MissingWalDetector walDetector) {
        this.instance = instance;
        this.sql = sql;
        this.creation = creation;
        this.run = run;
        this.role = role;
        this.changes = changes;
        this.stopped = stopped;
        this.stateReader = stateReader;
        this.walDetector = walDetector;
    }

    /// Called by one thread at a time.
    Result look(Deadline by) throws InterruptedException {
        passwordRejected = false;
        orphans = false;
        LocalPostgres seen = probe(by.within(PROBE_MAX));
        if (!(seen instanceof LocalPostgres.Stopped)) {
            stopped.clearFaults();
        }
        return new Result(seen, passwordRejected, orphans);
    }

    private LocalPostgres probe(Deadline within) throws InterruptedException {
        if (creation.isFilling()) {
            walDetector.reset();
            return new LocalPostgres.NoData(null);
        }
        Postmaster.Running running = instance.postmaster().search();
        if (running == null) {
            return down(within);
        }
        run.seenUp(running.process());
        changes.watchPostmaster(running.process());
        LocalPostgres seen = look(running, within);
        walDetector.watch(running.process(), seen);
        return seen;
    }

    private LocalPostgres look(Postmaster.Running running, Deadline within)
            throws InterruptedException {
        if (running.fault() != null) {
            // The files at the path may be those of another server.
            DataDirectory own = new DataDirectory(running.process().directory());
            return unknownState(role.wasPrimary() || !own.hasStandbySignal(), running.fault());
        }
        return switch (running.file().status()) {
            case "stopping" -> stopping(within);
            case "starting", "standby" -> starting(within);
            default -> queryServer(within);
        };
    }

    private boolean wasPrimary() {
        return role.wasPrimary() || !instance.data().hasStandbySignal();
    }

    private LocalPostgres down(Deadline within) throws InterruptedException {
        boolean crashed = run.hasCrashed();
        sql.disconnect();
        walDetector.reset();
        // Children of a dead postmaster could still acknowledge a commit, so the server is reported
        // as stopped only after they are killed.
        orphans = instance.postmaster().hasOrphans();
        if (orphans) {
            return unknownState(
                    true, "the postmaster has exited, but its children are still running");
        }
        run.delayEnded();
        return stopped.probe(crashed, within);
    }

    private LocalPostgres stopping(Deadline within) throws InterruptedException {
        sql.disconnect();
        return new LocalPostgres.Stopping(
                instance.control().ifKnown(within.remaining()), wasPrimary());
    }

    private LocalPostgres starting(Deadline within) throws InterruptedException {
        Duration elapsed = run.seenStarting(instance.time().nanos());
        boolean standby = instance.data().hasRecoverySignal();
        return new LocalPostgres.Starting(
                instance.control().ifKnown(within.remaining()), standby, role.upstream(), elapsed);
    }

    private LocalPostgres queryServer(Deadline within) throws InterruptedException {
        SqlProbe.Result result = probe.probe(sql, within.remaining().plus(PROBE_MIN));
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        passwordRejected =
                result instanceof SqlProbe.Result.Failed failed && failed.passwordRejected();
        return switch (result) {
            // Before PostgreSQL 10 the PID file does not distinguish starting from stopping.
            case SqlProbe.Result.NotAcceptingConnections() ->
                    run.isStopRequested() ? stopping(within) : starting(within);

            case SqlProbe.Result.Failed(String problem, _) -> unresponsive(within, problem);
            // Sessions briefly outlive a killed postmaster and report that its standbys are gone.
            case SqlProbe.Result.Answered _ when instance.postmaster().find() == null ->
                    down(within);
            case SqlProbe.Result.Answered(SqlProbe.Facts facts) -> {
                run.delayEnded();
                yield stateReader.read(facts);
            }
        };
    }

    private LocalPostgres unresponsive(Deadline within, String problem)
            throws InterruptedException {
        if (instance.postmaster().find() == null) {
            return down(within);
        }
        Duration elapsed = run.seenUnresponsive(instance.time().nanos());
        ControlFile.ControlFileContent read = instance.control().recent(within.remaining());
        return new LocalPostgres.Unresponsive(
                read == null ? null : read.control(), wasPrimary(), elapsed, problem);
    }

    /// Returns the state for a server whose processes are running, but cannot be examined through
    /// the data directory.
    private LocalPostgres unknownState(boolean wasPrimary, String problem) {
        return new LocalPostgres.Unresponsive(
                null, wasPrimary, run.seenUnresponsive(instance.time().nanos()), problem);
    }
}
