package io.tamada.pg.health;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.ServerHealth;
import io.tamada.ha.model.ServerHealth.Cause;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.instance.PostgresInstance;
import io.tamada.pg.os.BackendRecord;
import io.tamada.pg.os.Background;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.server.Changes;
import io.tamada.pg.server.OpenWal;
import io.tamada.pg.server.Postmaster;
import io.tamada.pg.server.ProgressMeter;
import io.tamada.pg.server.ServerProcesses;
import io.tamada.pg.server.ServerRuntimeState;
import io.tamada.pg.server.Usage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Updates the [ServerHealth] after each probe.
public final class HealthWatch {

    private final TimeSource time;
    private final ServerRuntimeState memory;
    private final MissingWalDetector walDetector;
    private final Supplier<PostgresInstance> instance;
    private final ConnectionCheck connections;
    private final BackendRecord backend = new BackendRecord();
    private volatile @Nullable PostgresTask task;
    private volatile @Nullable ProgressMeter meter;
    private boolean starting;
    private volatile ServerHealth health = ServerHealth.UNKNOWN;

    public HealthWatch(
            Background background,
            ServerRuntimeState memory,
            MissingWalDetector walDetector,
            Changes changes,
            Supplier<PostgresInstance> instance) {
        time = background.time();
        this.memory = memory;
        this.walDetector = walDetector;
        this.instance = instance;
        connections = new ConnectionCheck(background, changes);
    }

    public ServerHealth health() {
        return health;
    }

    public void taskBegins(PostgresTask begun) {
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

    public void reloaded() {
        connections.reloaded();
    }

    public void taskEnds() {
        task = null;
    }

    public void update(LocalPostgres seen) {
        PostgresInstance now = instance.get();
        backend.update(now.data.root(), now.sql.backendPid());
        health =
                new ServerHealth(
                        connectionFailure(seen),
                        progress(seen),
                        walDetector.error(),
                        walDetector.isDelayed());
    }

    private ServerHealth.@Nullable ConnectionFailure connectionFailure(LocalPostgres seen) {
        PostgresInstance now = instance.get();
        boolean unresponsive = seen instanceof LocalPostgres.Unresponsive;
        Postmaster.Running server =
                unresponsive || seen.running() != null ? now.postmaster.find() : null;
        if (server == null || (memory.creation.isBootstrapping() && !unresponsive)) {
            connections.forget();
            return null;
        }
        if (server.fault() == null) {
            connections.check(
                    now,
                    server.process(),
                    memory.ordered.cluster(),
                    unresponsive || now.sql.usesWalSender());
        } else {
            connections.forget();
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
                starting
                        || (memory.creation.isBootstrapping()
                                && seen instanceof LocalPostgres.Standby);
        if (task == null && !stopping && !recovers) {
            meter = null;
            return null;
        }
        ProgressMeter current = meter;
        if (current == null) {
            RecoveryCourse course = new RecoveryCourse();
            current = ProgressMeter.ofWork(time, () -> workers(course));
            meter = current;
        }
        List<String> programs = List.copyOf(instance.get().runner.running().values());
        return new ServerHealth.Progress(
                programs.isEmpty() ? "PostgreSQL" : programs.getFirst(), current.stalled());
    }

    /// Sessions and WAL senders are excluded: they may be busy while the task is stalled.
    private List<OsProcess> workers(RecoveryCourse course) {
        PostgresInstance now = instance.get();
        List<OsProcess> workers =
                new ArrayList<>(
                        ServerProcesses.withDescendants(
                                List.copyOf(now.runner.running().keySet())));
        List<OsProcess> startup = ServerProcesses.startup(now.postmaster);
        if (starting && !startup.isEmpty()) {
            OsProcess process = startup.getFirst();
            course.sample(
                    process.pid(),
                    OpenWal.ofRecovery(process),
                    startup.size() == 1
                            && Usage.of(process).sleeps()
                            && now.data.hasStandbySignal());
        }
        if (starting && course.repeats()) {
            return workers;
        }
        workers.addAll(startup);
        // A promotion does not wait for a restart point.
        if (!(task instanceof PostgresTask.Promote)) {
            workers.addAll(ServerProcesses.checkpointer(now.postmaster));
        }
        return workers;
    }
}
