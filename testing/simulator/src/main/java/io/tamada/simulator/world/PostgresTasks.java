package io.tamada.simulator.world;

import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.PostgresTask.Stop.Mode;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.task.BlockerPlan;
import io.tamada.simulator.baton.Reply;
import io.tamada.simulator.world.PostgresServer.Phase;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Runs tasks on the simulated server, in the calling thread.
final class PostgresTasks {

    private static final long SEGMENT_BYTES = 16 << 20;
    private static final long MILLIS = 1_000_000L;
    private static final long SECONDS = 1000 * MILLIS;
    private static final String NO_ANSWER = "the source is unreachable";

    /// Late in a segment of 16 MB, so that sending it again takes time.
    private static final long FIRST_POSITION = 0x1D00000;

    private final World world;
    private final Machine machine;
    private final PostgresServer server;
    private final PostgresPort port;

    PostgresTasks(World world, Machine machine, PostgresPort port) {
        this.world = world;
        this.machine = machine;
        this.server = machine.postgres();
        this.port = port;
    }

    private void takeTime(long low, long high) throws InterruptedException {
        Reply.pause(world.scheduler(), low + world.scheduler().random().nextLong(high - low));
    }

    private static TaskResult failed(String problem) {
        return new TaskResult.Failed(problem, true);
    }

    /// Waits until the condition holds; false on timeout.
    private boolean awaitServer(BooleanSupplier condition, long untilNanos)
            throws InterruptedException {
        while (!condition.getAsBoolean()) {
            if (world.scheduler().nowNanos() >= untilNanos) {
                return false;
            }
            server.nextChange().await(untilNanos);
        }
        return true;
    }

    private long limit(Duration timeout) {
        return world.scheduler().nowNanos() + timeout.toNanos();
    }

    /// The upstream's server; null if it is unreachable from this host.
    @Nullable PostgresServer reachable(Upstream source) {
        PostgresServer there = world.server(source);
        if (there == null
                || !there.machine().isRunning()
                || !world.network().connects(machine.name(), there.machine().name())) {
            return null;
        }
        boolean serves = there.phase() == Phase.PRIMARY || there.phase() == Phase.STANDBY;
        return serves && !there.isHung() ? there : null;
    }

    TaskResult run(PostgresTask task, TaskProgress progress) throws InterruptedException {
        return switch (task) {
            case PostgresTask.Initialize() -> initialize(progress);
            case PostgresTask.FinishBootstrap() -> {
                takeTime(100 * MILLIS, SECONDS);
                if (server.phase() != Phase.PRIMARY) {
                    yield failed("the server is not running as a primary");
                }
                server.data().partial = null;
                yield TaskResult.success();
            }
            case PostgresTask.DiscardBootstrap() -> {
                halt();
                server.removeData("failed bootstrap");
                yield TaskResult.success();
            }
            case PostgresTask.Clone(Upstream source, _) -> clone(source, "clone", progress);
            case PostgresTask.StartPrimary(Duration timeout) -> start(false, timeout);
            case PostgresTask.StartStandby(Upstream upstream, _, Duration timeout) -> {
                if (server.hasData()) {
                    server.data().upstream = upstream;
                }
                yield start(true, timeout);
            }
            case PostgresTask.Stop stop -> stop(stop);
            case PostgresTask.Restart(@Nullable Upstream upstream, Duration timeout) ->
                    restart(upstream, timeout);
            case PostgresTask.Promote promote -> promote(promote);
            case PostgresTask.Rewind(Upstream source) -> rewind(source);
            case PostgresTask.CrashRecovery() -> crashRecovery();
            case PostgresTask.CopyLogicalSlots(Upstream leader, Set<String> names) ->
                    copySlots(leader, names);
            case PostgresTask.Reinitialize(Upstream source, _) -> {
                if (reachable(source) == null) {
                    yield failed(NO_ANSWER);
                }
                halt();
                yield clone(source, "reinitialize", progress);
            }
        };
    }

    private TaskResult initialize(TaskProgress progress) throws InterruptedException {
        if (server.hasData() && server.data().partial == DataDirectory.Partial.CLONE) {
            server.removeData("bootstrap");
        }
        if (server.hasData()) {
            return server.data().partial == DataDirectory.Partial.BOOTSTRAP
                    ? start(false, Duration.ofMinutes(1))
                    : new TaskResult.Failed("the data directory is not empty", false);
        }
        progress.state(PostgresState.INITIALIZING);
        takeTime(SECONDS, 4 * SECONDS);
        if (world.scheduler().random().nextInt(50) == 0) {
            return new TaskResult.Failed("initdb failed", true);
        }
        long id = 7_000_000_000_000L + world.scheduler().random().nextLong(1_000_000_000L);
        server.install(new DataDirectory(new SystemId(Long.toString(id)), FIRST_POSITION));
        server.data().partial = DataDirectory.Partial.BOOTSTRAP;
        return start(false, Duration.ofMinutes(1));
    }

    private TaskResult start(boolean standby, Duration timeout) throws InterruptedException {
        if (!server.hasData()) {
            return new TaskResult.Failed("there is no data", false);
        }
        if (server.phase() == Phase.DOWN) {
            port.stopIsAsked(false);
            if (server.data().backupLabel && !standby) {
                return new TaskResult.Failed(
                        "the data is a backup that must be recovered as a standby", false);
            }
            port.completeResentSegment();
            server.data().standbySignal = standby;
            return port.config()
                    .start(() -> {
                        if (port.isStopAsked()) {
                            return failed("the server was fenced between two attempts");
                        }
                        server.start(standby);
                        port.archive().launched();
                        return awaitStart(timeout);
                    });
        }
        return awaitStart(timeout);
    }

    private TaskResult awaitStart(Duration timeout) throws InterruptedException {
        awaitServer(() -> server.phase() != Phase.STARTING, limit(timeout));
        return switch (server.phase()) {
            case STARTING -> new TaskResult.StillStarting();
            case DOWN, STOPPING -> failed("the server did not start");
            case STANDBY, PROMOTING, PRIMARY -> TaskResult.success();
        };
    }

    private TaskResult stop(PostgresTask.Stop stop) throws InterruptedException {
        port.stopIsAsked(true);
        if (stop.mode() == Mode.IMMEDIATE) {
            shutDown(Mode.IMMEDIATE, stop.timeout(), false);
            return TaskResult.success();
        }
        if (stop.reason() == PostgresTask.Stop.Reason.SWITCHOVER
                || stop.reason() == PostgresTask.Stop.Reason.BOUNDED_SWITCHOVER) {
            server.stopsToHandOver();
        }
        if (stop.checkpoint()) {
            takeTime(10 * MILLIS, 2 * SECONDS);
            if (server.phase() == Phase.PRIMARY) {
                server.checkpointNow();
            }
        }
        shutDown(
                Mode.FAST,
                stop.timeout(),
                stop.reason() == PostgresTask.Stop.Reason.DEMOTE_CLUSTER);
        return TaskResult.success();
    }

    private void shutDown(Mode mode, @Nullable Duration timeout, boolean toAnotherSite)
            throws InterruptedException {
        port.stopIsAsked(true);
        port.shutdowns().run(mode, timeout, toAnotherSite);
    }

    private void halt() throws InterruptedException {
        shutDown(Mode.IMMEDIATE, null, false);
    }

    private TaskResult restart(@Nullable Upstream upstream, Duration timeout)
            throws InterruptedException {
        boolean standby = server.hasData() && server.data().standbySignal;
        shutDown(Mode.FAST, null, false);
        if (upstream != null && server.hasData()) {
            server.data().upstream = upstream;
        }
        if (upstream == null) {
            port.config().retryFallback();
        }
        return start(standby, timeout);
    }

    /// A copy is installed only when the standby has the WAL that its consumer has confirmed.
    private TaskResult copySlots(Upstream leader, Set<String> names) throws InterruptedException {
        Map<String, Slot> copies = port.slots().fetch(leader, names);
        takeTime(10 * MILLIS, 2 * SECONDS);
        if (copies.isEmpty()
                || server.phase() != Phase.STANDBY
                || copies.values().stream()
                        .anyMatch(slot -> slot.position() > server.data().position)) {
            return failed("the slots cannot be copied now");
        }
        shutDown(Mode.FAST, null, false);
        if (server.hasData()) {
            port.slots().install(copies);
        }
        return start(true, Duration.ofMinutes(5));
    }

    private TaskResult promote(PostgresTask.Promote promote) throws InterruptedException {
        takeTime(MILLIS, 20 * MILLIS);
        if (!promote.lease().isHeldNow()) {
            return failed("the lease is no longer held");
        }
        if (port.isLockedOut()) {
            return failed("the agent cannot log in");
        }
        if (server.phase() != Phase.STANDBY) {
            return failed("the server is not a standby");
        }
        DataDirectory data = server.data();
        promote.skipped()
                .forEach(t -> data.newestTimeline = Math.max(data.newestTimeline, t.value()));
        port.completeResentSegment();
        port.blockers().endAfter(BlockerPlan.PROMOTION_GRACE);
        port.archive().beginPromotion();
        server.promote();
        try {
            // The timeout applies only while the promotion makes no progress.
            boolean goesOn = true;
            while (goesOn) {
                goesOn =
                        !awaitServer(
                                        () -> server.phase() != Phase.PROMOTING,
                                        limit(promote.timeout()))
                                && !server.isHung()
                                && !server.has(Obstruction.PROMOTION_HANGS);
            }
        } catch (InterruptedException e) {
            // A promotion cannot be cancelled.
            server.stopImmediately();
            throw e;
        } finally {
            port.archive().endPromotion();
        }
        return server.phase() == Phase.PRIMARY
                ? TaskResult.success()
                : failed("the promotion timed out");
    }

    private TaskResult clone(Upstream source, String reason, TaskProgress progress)
            throws InterruptedException {
        if (reachable(source) == null) {
            return failed(NO_ANSWER);
        }
        if (server.phase() != Phase.DOWN) {
            return failed("the server is running");
        }
        progress.state(PostgresState.CREATING_REPLICA);
        server.removeData(reason);
        takeTime(SECONDS, 10 * SECONDS);
        if (server.restoreBackup(true)) {
            return TaskResult.success();
        }
        PostgresServer from = reachable(source);
        long walStart = 0;
        if (from != null) {
            if (from.phase() == Phase.PRIMARY) {
                from.checkpointNow();
            }
            DataDirectory half = new DataDirectory(from.data());
            walStart = half.oldest;
            half.partial = DataDirectory.Partial.CLONE;
            server.install(half);
            takeTime(SECONDS, 10 * SECONDS);
            server.removeData(reason);
            from = reachable(source);
        }
        if (from == null || world.scheduler().random().nextInt(30) == 0) {
            return failed("the base backup was interrupted");
        }
        // A base backup has the WAL from its start on.
        DataDirectory copy = new DataDirectory(from.data());
        copy.oldest = Math.min(copy.oldest, walStart);
        copy.redo = copy.oldest;
        server.install(copy);
        return TaskResult.success();
    }

    private TaskResult rewind(Upstream source) throws InterruptedException {
        if (server.phase() != Phase.DOWN) {
            shutDown(Mode.FAST, null, false);
        }
        PostgresServer from = reachable(source);
        if (from == null || from.phase() != Phase.PRIMARY) {
            return failed("the source is not a reachable primary");
        }
        DataDirectory data = server.data();
        if (!data.systemId.equals(from.data().systemId)) {
            return new TaskResult.Failed("the system identifiers differ", false);
        }
        if (from.data().branch.timeline() == data.branch.timeline()
                && !Divergences.sameHistory(from.data().branch, data.branch)) {
            return new TaskResult.Failed(
                    "pg_rewind does nothing: both servers are on the same timeline", false);
        }
        if (from.data().checkpointTimeline == data.branch.timeline()) {
            // pg_rewind finds the same timeline in both control files and does nothing.
            return TaskResult.success();
        }
        if (data.state == ControlData.State.SHUT_DOWN_IN_RECOVERY
                && from.data().contains(data.branch, data.recoveryPoint)) {
            // pg_rewind takes the minimum recovery point for the end of the WAL.
            return TaskResult.success();
        }
        // pg_rewind reads the WAL before it changes any file.
        takeTime(100 * MILLIS, 2 * SECONDS);
        from = reachable(source);
        if (from != null && from.phase() == Phase.PRIMARY) {
            world.oracle().rewinding(server, data, from.data());
            data.partial = DataDirectory.Partial.REWIND;
            takeTime(100 * MILLIS, 3 * SECONDS);
            from = reachable(source);
        }
        if (from == null
                || from.phase() != Phase.PRIMARY
                || (world.scheduler().random().nextInt(40) == 0 && world.rewindsFail())) {
            return new TaskResult.Failed(
                    "pg_rewind lost the connection to the source", data.isConsistent());
        }
        WalDisk there = from.walDisk();
        if (there != null && !there.canRewind(data)) {
            return new TaskResult.Failed(
                    "the WAL since the last shared checkpoint has been removed", false);
        }
        data.follow(from.data());
        data.standbySignal = true;
        return TaskResult.success();
    }

    private TaskResult crashRecovery() throws InterruptedException {
        if (server.phase() != Phase.DOWN || !server.hasData()) {
            return failed("there is nothing to recover");
        }
        long redo = server.crashRecoveryNanos();
        takeTime(redo + 200 * MILLIS, redo + 4 * SECONDS);
        DataDirectory data = server.data();
        // The shutdown switches to the next segment. That matters only if others have more WAL.
        long skipped =
                data.position < data.branch.end()
                        ? SEGMENT_BYTES - data.position % SEGMENT_BYTES
                        : 0;
        data.beginWriting();
        data.append(skipped + PostgresServer.CHECKPOINT_BYTES);
        data.checkpoint = data.position - PostgresServer.CHECKPOINT_BYTES;
        data.checkpointTimeline = data.branch.timeline();
        data.state = ControlData.State.SHUT_DOWN;
        return TaskResult.success();
    }
}
