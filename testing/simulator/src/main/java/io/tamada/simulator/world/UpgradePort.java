package io.tamada.simulator.world;

import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.port.PostgresControl;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.port.internal.ForwardingPostgresControl;
import io.tamada.ha.upgrade.LocalState;
import io.tamada.ha.upgrade.Stage;
import io.tamada.ha.upgrade.UpgradeControl;
import io.tamada.ha.upgrade.UpgradeRecord;
import io.tamada.ha.upgrade.UpgradeRecord.Checkpoint;
import io.tamada.ha.upgrade.UpgradeStep;
import io.tamada.ha.upgrade.UpgradeTask;
import io.tamada.simulator.baton.Reply;
import java.net.URI;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Runs the steps of a major upgrade on a simulated host. Each can be killed between its stages,
/// and some fail. A step that would corrupt real data leaves data that the invariants refuse to
/// start.
public final class UpgradePort extends ForwardingPostgresControl implements UpgradeControl {
    private static final int FAILS_ONE_IN = 25;

    /// `pg_upgrade` continues in a later WAL segment.
    private static final long WAL_GAP = 32 << 20;

    private final World world;
    private final Machine machine;
    private final PostgresServer server;
    private final UpgradeFiles files;

    public UpgradePort(PostgresControl control, World world, Machine machine) {
        super(control);
        this.world = world;
        this.machine = machine;
        server = machine.postgres();
        files = machine.upgradeFiles();
    }

    @Override
    public LocalState upgradeState(@Nullable UpgradeRecord record) {
        DataDirectory data = server.disk();
        return data == null || data.partial == DataDirectory.Partial.CLONE
                ? new LocalState(files.work(server), null, files.programs, null, null)
                : LocalState.of(files.work(server), data.systemId);
    }

    @Override
    public TaskResult run(UpgradeStep step) {
        try {
            takeTime(step.task() == UpgradeTask.ANALYZE ? 20_000 : 200);
            if (step.task().replacesData() && server.phase() != PostgresServer.Phase.DOWN) {
                world.oracle().corrupted(server, server);
            }
            TaskResult result =
                    world.scheduler().random().nextInt(FAILS_ONE_IN) == 0
                            ? new TaskResult.Failed("simulated", false)
                            : attempt(step);
            takeTime(50);
            world.note(machine, "step", () -> step.task() + " finished: " + result);
            return result;
        } catch (InterruptedException e) {
            return new TaskResult.Cancelled();
        }
    }

    private void takeTime(long millis) throws InterruptedException {
        Reply.pause(
                world.scheduler(),
                1 + world.scheduler().random().nextLong(millis * PostgresServer.MILLIS));
    }

    private TaskResult attempt(UpgradeStep step) throws InterruptedException {
        UpgradeRecord record = step.upgrade();
        switch (step.task()) {
            case PREPARE -> enter(record, Stage.PREPARED);
            case PARK -> park(record);
            case CONVERT -> convert();
            case LINK -> {
                return link(step);
            }
            case SET_ASIDE -> built(null, record.newId(), false);
            case SWAP -> swap();
            case JOIN -> files.stage = Stage.JOINED;
            case COMMIT -> {
                if (!server.isWritable()) {
                    return new TaskResult.Failed("the server is not a primary", true);
                }
                server.commit(PostgresServer.CHECKPOINT_BYTES, _ -> {});
                return new TaskResult.Succeeded(Lsn.of(server.data().position).toString());
            }
            case RESTORE -> restore(record);
            case RECOVER -> {
                enter(record, Stage.RECOVERING);
                takeTime(200);
                built(Objects.requireNonNull(files.kept), record.newId(), false);
                files.kept = null;
            }
            case CLEAN_UP, DISCARD, FORGET -> files.clear();
            case ANNOUNCE, FREE, ANALYZE -> {
                // No effect in the simulation.
            }
        }
        return TaskResult.success();
    }

    private void enter(UpgradeRecord record, Stage stage) {
        files.plan = Objects.requireNonNullElse(files.plan, record.plan());
        files.stage = stage;
    }

    /// The last record of a standby stands for its last restart point.
    private void park(UpgradeRecord record) {
        DataDirectory data = server.disk();
        boolean leads = machine.member().equals(record.plan().leader());
        boolean clean =
                data != null
                        && data.partial == null
                        && data.systemId.equals(record.plan().oldId())
                        && data.state
                                == (leads
                                        ? ControlData.State.SHUT_DOWN
                                        : ControlData.State.SHUT_DOWN_IN_RECOVERY);
        files.checkpoint =
                data != null && clean
                        ? new Checkpoint(
                                data.branch.timeline(),
                                Lsn.of(data.position - PostgresServer.CHECKPOINT_BYTES))
                        : null;
        enter(record, Stage.PARKED);
    }

    private void convert() throws InterruptedException {
        files.stage = Stage.BUILDING;
        takeTime(8000);
        DataDirectory old = server.data();
        DataDirectory next =
                new DataDirectory(
                        new SystemId(
                                Long.toString(8_000_000_000_000L + world.scheduler().nowNanos())),
                        old.position + WAL_GAP);
        next.branch = old.branch.converted(old.position, next);
        next.append(WAL_GAP);
        next.synchronousStandbyNames = old.synchronousStandbyNames;
        built(next, next.systemId, true);
    }

    private TaskResult link(UpgradeStep step) throws InterruptedException {
        files.stage = Stage.BUILDING;
        takeTime(3000);
        Machine leader =
                step.leaderUrl() == null
                        ? null
                        : world.machine(URI.create(step.leaderUrl()).getHost());
        if (leader == null
                || !leader.postgres().isWritable()
                || !world.network().connects(machine.name(), leader.name())) {
            return new TaskResult.Failed("the primary is unreachable", true);
        }
        DataDirectory source = leader.postgres().data();
        Branch first = source.branch.lineage().getLast();
        DataDirectory old = server.data();
        DataDirectory next = new DataDirectory(source.systemId, first.forkAt() + WAL_GAP);
        if (next.lacksLogOf(source) || !source.systemId.equals(step.upgrade().newId())) {
            return new TaskResult.Failed("the primary no longer has the WAL", false);
        }
        next.branch = first;
        next.standbySignal = true;
        next.partial =
                old.position == first.forkAt() && next.contains(old.branch, old.position)
                        ? old.partial
                        : DataDirectory.Partial.UPGRADE;
        built(next, next.systemId, true);
        return TaskResult.success();
    }

    private void built(@Nullable DataDirectory next, @Nullable SystemId id, boolean linked) {
        files.next = next;
        files.newId = id;
        files.linked = linked;
        files.stage = Stage.SWAPPING;
    }

    private void swap() {
        files.old = server.disk();
        server.install(files.next);
        files.next = null;
        files.programs = Objects.requireNonNull(files.plan).to().version();
        files.startsAtSwap = server.starts();
        files.stage = Stage.SWAPPED;
    }

    private void restore(UpgradeRecord record) throws InterruptedException {
        if (files.stage == Stage.NONE) {
            enter(record, Stage.JOINED);
        } else if (files.stage == Stage.SWAPPING) {
            swap();
        }
        if (files.stage == Stage.SWAPPED || files.stage == Stage.JOINED) {
            boolean consumed = Objects.requireNonNull(files.work(server)).hasConsumedOldData();
            files.kept = consumed || !files.linked ? server.disk() : files.kept;
            server.install(consumed ? null : files.old);
            files.old = null;
        }
        files.stage = Stage.RESTORING;
        takeTime(1000);
        files.programs = Objects.requireNonNull(files.plan).from().version();
        files.clear();
    }
}
