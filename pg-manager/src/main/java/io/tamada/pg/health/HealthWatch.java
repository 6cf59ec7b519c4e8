package io.tamada.pg.health;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.ServerHealth;
import io.tamada.ha.model.ServerHealth.Cause;
import io.tamada.ha.port.PostgresTask;
import io.tamada.pg.data.DataCreation;
import io.tamada.pg.os.BackendRecord;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.server.OpenWal;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.server.Postmaster;
import io.tamada.pg.server.ProcessUsage;
import io.tamada.pg.server.ProgressMeter;
import io.tamada.pg.server.ServerProcesses;
import io.tamada.pg.sql.PersistentSession;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Updates the [ServerHealth] after each probe.
final class HealthWatch {

    private final BackendRecord backend = new BackendRecord();
    private final PgInstance instance;
    private final PersistentSession sql;
    private final CommandRunner runner;
    private final DataCreation creation;
    private final MissingWalDetector walDetector;
    private final ConnectionCheck connections;
    private volatile @Nullable PostgresTask task;
    private volatile @Nullable ProgressMeter meter;
    private boolean starting;
    private long flushedFiles;
    private volatile ServerHealth health = ServerHealth.UNKNOWN;

    HealthWatch(
            PgInstance instance,
            PersistentSession sql,
            CommandRunner runner,
            DataCreation creation,
            MissingWalDetector walDetector,
            ConnectionCheck connections) {
        this.instance = instance;
        this.sql = sql;
        this.runner = runner;
        this.creation = creation;
        this.walDetector = walDetector;
        this.connections = connections;
    }

    ServerHealth health() {
        return health;
    }

    void taskBegins(PostgresTask begun) {
        task = begun;
        meter = null;
        ServerHealth before = health;
        health =
                new ServerHealth(
                        before.connections(),
                        null,
                        before.replicationError(),
                        before.replayDelayed());
    }

    void reloaded() {
        connections.reloaded();
    }

    void maintain() {
        connections.maintain();
    }

    void taskEnds() {
        task = null;
    }

    void update(LocalPostgres seen) {
        backend.update(instance.data().root(), sql.backendPid());
        health =
                new ServerHealth(
                        connectionFailure(seen),
                        progress(seen),
                        walDetector.error(),
                        walDetector.isDelayed());
    }

    private ServerHealth.@Nullable ConnectionFailure connectionFailure(LocalPostgres seen) {
        boolean unresponsive = seen instanceof LocalPostgres.Unresponsive;
        Postmaster.Running server =
                unresponsive || seen.running() != null ? instance.postmaster().find() : null;
        if (server == null || (creation.isBootstrapping() && !unresponsive)) {
            connections.reset();
            return null;
        }
        if (server.fault() == null) {
            connections.update(
                    server.process(),
                    instance.clusterSettings(),
                    unresponsive || sql.usesWalSender());
        } else {
            connections.reset();
        }
        ServerHealth.ConnectionFailure failure = connections.failure();
        return failure == null && seen instanceof LocalPostgres.Unresponsive u
                ? new ServerHealth.ConnectionFailure(
                        Cause.MONITORING_FAILS, u.problem(), u.elapsed())
                : failure;
    }

    private ServerHealth.@Nullable Progress progress(LocalPostgres seen) {
        boolean stopping = seen instanceof LocalPostgres.Stopping;
        starting = seen instanceof LocalPostgres.Starting;
        boolean recovers =
                starting || (creation.isBootstrapping() && seen instanceof LocalPostgres.Standby);
        if (task == null && !stopping && !recovers) {
            meter = null;
            return null;
        }
        ProgressMeter current = meter;
        // Files that the agent flushes itself are progress too, although no child process does that
        // work.
        long flushed = creation.flushedFiles();
        if (current == null || flushed != flushedFiles) {
            flushedFiles = flushed;
            RecoveryLoopDetector loopDetector = new RecoveryLoopDetector();
            current = ProgressMeter.ofWork(instance.time(), () -> workers(loopDetector));
            meter = current;
        }
        List<String> programs = List.copyOf(runner.running().values());
        return new ServerHealth.Progress(
                programs.isEmpty() ? "PostgreSQL" : programs.getFirst(), current.stalled());
    }

    /// Returns the processes whose activity is progress of the task. Sessions and WAL senders are
    /// excluded: they may be busy while the task is stalled.
    private List<OsProcess> workers(RecoveryLoopDetector loopDetector) {
        List<OsProcess> workers =
                new ArrayList<>(
                        ServerProcesses.withDescendants(List.copyOf(runner.running().keySet())));
        List<OsProcess> startup = ServerProcesses.startup(instance.postmaster());
        if (starting && !startup.isEmpty()) {
            OsProcess process = startup.getFirst();
            loopDetector.sample(
                    process.pid(),
                    OpenWal.ofRecovery(process),
                    startup.size() == 1
                            && ProcessUsage.of(process).isSleeping()
                            && instance.data().hasStandbySignal());
        }
        if (starting && loopDetector.isLooping()) {
            return workers;
        }
        workers.addAll(startup);
        // A promotion does not wait for a restart point.
        if (!(task instanceof PostgresTask.Promote)) {
            workers.addAll(ServerProcesses.checkpointer(instance.postmaster()));
        }
        return workers;
    }
}
