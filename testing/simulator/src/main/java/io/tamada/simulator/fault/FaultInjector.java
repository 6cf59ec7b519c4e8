package io.tamada.simulator.fault;

import io.tamada.simulator.fault.Fault.Direction;
import io.tamada.simulator.world.AgentProcess;
import io.tamada.simulator.world.Machine;
import io.tamada.simulator.world.Network;
import io.tamada.simulator.world.Obstruction;
import io.tamada.simulator.world.StoreServer;
import io.tamada.simulator.world.World;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/// Injects and heals faults.
public final class FaultInjector {

    private static final String COPY = "-copy";
    private static final long REMOVED_OFF_NANOS = 60_000_000_000L;

    /// How long a host may still be recovering after a fault ends.
    private static final long AFTERMATH_NANOS = 60_000_000_000L;

    private final World world;
    private final Supervisor supervisor;
    private final Operators operators;
    private final Excuses excuses = new Excuses();
    private final Set<String> keptDown = new TreeSet<>();

    /// Removed members that are still powered on, each with the sequence number of its removal.
    private final Map<String, Long> removals = new HashMap<>();

    private long injected;
    private long heals;

    public FaultInjector(World world, Supervisor supervisor, Operators operators) {
        this.world = world;
        this.supervisor = supervisor;
        this.operators = operators;
    }

    /// The number of faults injected so far.
    public long injected() {
        return injected;
    }

    /// Schedules an episode, starting now.
    public void schedule(List<FaultPlan.Entry> plan) {
        for (FaultPlan.Entry entry : plan) {
            world.scheduler().in(entry.atNanos(), () -> begin(entry));
        }
    }

    /// Whether a fault or a slow network prevents this host's engine from acting in time.
    public boolean excuses(String machine) {
        return world.network().hasLatency()
                || excuses.excuse(machine, world.scheduler().nowNanos());
    }

    /// Whether there is no current or recent fault, other than an [Obstruction] that locks the
    /// agent out.
    public boolean isQuiet() {
        return excuses.isQuiet(world.scheduler().nowNanos());
    }

    private void begin(FaultPlan.Entry entry) {
        injected++;
        excuses.note(
                entry.fault(), world.scheduler().nowNanos() + entry.lastsNanos() + AFTERMATH_NANOS);
        world.note(
                "fault",
                "begins",
                () -> entry.fault() + " for " + entry.lastsNanos() / 1_000_000 + " ms");
        apply(entry.fault());
        long healedBefore = heals;
        world.scheduler()
                .in(
                        entry.lastsNanos(),
                        () -> {
                            // That host has returned already, and a later outage must last.
                            if (heals != healedBefore && entry.fault() instanceof Fault.PowerOff) {
                                return;
                            }
                            world.note("fault", "ends", () -> entry.fault().toString());
                            end(entry.fault());
                        });
    }

    private Machine machine(String name) {
        return Objects.requireNonNull(world.machine(name));
    }

    private void apply(Fault fault) {
        Network network = world.network();
        switch (fault) {
            case Fault.KillAgent(String name) -> {
                keptDown.add(name);
                supervisor.kill(machine(name));
            }
            case Fault.StopAgent(String name) -> {
                keptDown.add(name);
                supervisor.stop(machine(name));
            }
            case Fault.CrashPostgres(String name) -> {
                if (machine(name).isRunning()) {
                    machine(name).postgres().crash();
                }
            }
            case Fault.PowerOff(String name) -> machine(name).powerOff();
            case Fault.FreezeAgent(String name) -> {
                AgentProcess agent = machine(name).agent();
                if (agent != null) {
                    agent.process().freeze();
                }
            }
            case Fault.FreezeMachine(String name) -> machine(name).freeze();
            case Fault.HangPostgres(String name) -> machine(name).postgres().hang(true);
            case Fault.RefuseLogin _,
                    Fault.ExhaustConnections _,
                    Fault.Overload _,
                    Fault.DeleteSocket _,
                    Fault.HangPostmaster _,
                    Fault.BlockShutdown _,
                    Fault.HangPromotion _ ->
                    obstruct(fault, true);
            case Fault.SmartShutdown(String name) -> machine(name).postgres().stopSmart();
            case Fault.PromoteByHand(String name) -> machine(name).postgres().promoteByHand();
            case Fault.BulkWrite(String name) -> machine(name).postgres().writeBulk();
            case Fault.RemoveLog(String name) -> machine(name).postgres().removeLog();
            case Fault.CutFromStore(String name, Direction direction) ->
                    cut(name, Network.STORE, direction, true);
            case Fault.CutFromPeer(String name, String peer, Direction direction) ->
                    cut(name, peer, direction, true);
            case Fault.CutFromPeers(String name) -> cutFromPeers(name, true);
            case Fault.Isolate(String name, boolean fromClients) ->
                    isolate(name, fromClients, true);
            case Fault.SilentStore() -> world.store().silence(true);
            case Fault.LoseLeaderKey(boolean withSessions) ->
                    world.store().loseLeaderKey(withSessions);
            case Fault.BackUpStore() -> world.store().backUp();
            case Fault.RestoreStore() -> operators.restoreStore();
            case Fault.DuplicateMember(String name) ->
                    supervisor.start(world.addCopy(name + COPY, machine(name)));
            case Fault.StopStreaming(String name) -> machine(name).postgres().refuseStream(true);
            case Fault.StallWal(String name) -> machine(name).postgres().stallWal(true);
            case Fault.RunReport(String name) -> machine(name).postgres().runReport(true);
            case Fault.OverrideSyncNames(String name) ->
                    machine(name).postgres().overrideSyncNames("");
            case Fault.LateAnswers(String name, var by) ->
                    network.delay(Network.STORE, name, by.toNanos());
            case Fault.SlowNetwork(String address, var upTo) ->
                    network.slow(address, upTo.toNanos());
            case Fault.LossyNetwork(double lost, double doubled) -> network.disturb(lost, doubled);
            case Fault.SlowPostgres(String name, var upTo) ->
                    machine(name).postgres().slowDown(upTo.toNanos());
            case Fault.ClockRate(String name, double rate) -> machine(name).clock().runAt(rate);
            case Fault.WallJump(String name, var by) ->
                    machine(name).clock().jumpWall(by.toNanos());
            case Fault.Switchover(String candidate) -> operators.switchover(candidate, null);
            case Fault.ScheduleSwitchover(String candidate, var in) ->
                    operators.switchover(candidate, in);
            case Fault.Failover(String candidate) -> operators.failover(candidate);
            case Fault.Pause() -> operators.pause(true);
            case Fault.Restart(String name) -> operators.restart(machine(name));
            case Fault.ScheduleRestart(String name, var in) ->
                    operators.scheduleRestart(machine(name), in);
            case Fault.Reinitialize(String name) -> operators.reinitialize(machine(name));
            case Fault.Configure(String setting, Object value) ->
                    operators.configure(setting, value);
            case Fault.LateWrite(String name, String key, boolean stallsLink) ->
                    world.lateWrites().hold(name, key, stallsLink);
            case Fault.OtherStore(String name) ->
                    restart(machine(name), new StoreServer(world.scheduler()));
            case Fault.SnapshotDisk(String name) -> machine(name).postgres().takeSnapshot();
            case Fault.RollBackDisk(String name) -> {
                machine(name).powerOff();
                machine(name).postgres().rollBack();
            }
            case Fault.BackUpData(String name) -> machine(name).postgres().backUp();
            case Fault.RestoreData(String name, boolean labeled) -> restore(machine(name), labeled);
            case Fault.RemoveMember(String name) -> remove(name);
            case Fault.AddMember(String name) -> {
                machine(name).putIntoService();
                powerOn(name);
            }
        }
    }

    private void obstruct(Fault fault, boolean on) {
        switch (fault) {
            case Fault.RefuseLogin(String name) ->
                    machine(name).postgres().obstruct(Obstruction.LOGIN_REFUSED, on);
            case Fault.ExhaustConnections(String name) ->
                    machine(name).postgres().obstruct(Obstruction.NO_FREE_CONNECTION, on);
            case Fault.Overload(String name) ->
                    machine(name).postgres().obstruct(Obstruction.OVERLOADED, on);
            case Fault.DeleteSocket(String name) ->
                    machine(name).postgres().obstruct(Obstruction.SOCKET_DELETED, on);
            case Fault.HangPostmaster(String name) ->
                    machine(name).postgres().obstruct(Obstruction.POSTMASTER_HANGS, on);
            case Fault.BlockShutdown(String name) ->
                    machine(name).postgres().obstruct(Obstruction.SHUTDOWN_BLOCKED, on);
            case Fault.HangPromotion(String name) ->
                    machine(name).postgres().obstruct(Obstruction.PROMOTION_HANGS, on);
            default -> throw new IllegalArgumentException(fault.toString());
        }
    }

    private void restore(Machine standby, boolean labeled) {
        if (standby.postgres().isStreaming()) {
            standby.postgres().crash();
            standby.powerOff();
            standby.postgres().restoreBackup(labeled);
        }
    }

    private void restart(Machine machine, StoreServer store) {
        if (!machine.store().equals(store)) {
            machine.useStore(store);
            supervisor.kill(machine);
            if (!keptDown.contains(machine.name())) {
                supervisor.start(machine);
            }
        }
    }

    private void remove(String name) {
        keptDown.add(name);
        supervisor.stop(machine(name));
        // In pause mode the server keeps running, so the operator powers the removed host off.
        long removal = injected;
        removals.put(name, removal);
        world.scheduler()
                .in(
                        REMOVED_OFF_NANOS,
                        () -> {
                            if (removals.remove(name, removal)) {
                                machine(name).powerOff();
                            }
                        });
    }

    private void end(Fault fault) {
        Network network = world.network();
        switch (fault) {
            case Fault.KillAgent(String name) -> up(name);
            case Fault.StopAgent(String name) -> up(name);
            case Fault.RemoveMember(String name) -> {
                removals.remove(name);
                powerOn(name);
                up(name);
            }
            case Fault.PowerOff(String name) -> powerOn(name);
            case Fault.RollBackDisk(String name) -> powerOn(name);
            case Fault.OtherStore(String name) -> restart(machine(name), world.store());
            case Fault.RestoreData(String name, _) -> powerOn(name);
            case Fault.LateWrite(String name, String key, _) ->
                    world.lateWrites().deliver(name, key);
            case Fault.FreezeAgent(String name) -> {
                AgentProcess agent = machine(name).agent();
                if (agent != null && !machine(name).isFrozen()) {
                    agent.process().thaw();
                }
            }
            case Fault.FreezeMachine(String name) -> machine(name).thaw();
            case Fault.HangPostgres(String name) -> machine(name).postgres().hang(false);
            case Fault.RefuseLogin _,
                    Fault.ExhaustConnections _,
                    Fault.Overload _,
                    Fault.DeleteSocket _,
                    Fault.HangPostmaster _,
                    Fault.BlockShutdown _,
                    Fault.HangPromotion _ ->
                    obstruct(fault, false);
            case Fault.CutFromStore(String name, Direction direction) ->
                    cut(name, Network.STORE, direction, false);
            case Fault.CutFromPeer(String name, String peer, Direction direction) ->
                    cut(name, peer, direction, false);
            case Fault.CutFromPeers(String name) -> cutFromPeers(name, false);
            case Fault.Isolate(String name, boolean fromClients) ->
                    isolate(name, fromClients, false);
            case Fault.SilentStore() -> world.store().silence(false);
            case Fault.DuplicateMember(String name) -> machine(name + COPY).takeOutOfService();
            case Fault.StopStreaming(String name) -> machine(name).postgres().refuseStream(false);
            case Fault.StallWal(String name) -> machine(name).postgres().stallWal(false);
            case Fault.RunReport(String name) -> machine(name).postgres().runReport(false);
            case Fault.LateAnswers(String name, _) -> network.delay(Network.STORE, name, 0);
            case Fault.SlowNetwork(String address, _) -> network.slow(address, 0);
            case Fault.LossyNetwork _ -> network.disturb(0, 0);
            case Fault.SlowPostgres(String name, _) -> machine(name).postgres().slowDown(0);
            case Fault.ClockRate(String name, _) -> machine(name).clock().runAt(1);
            case Fault.WallJump(String name, var by) ->
                    machine(name).clock().jumpWall(-by.toNanos());
            case Fault.Pause() -> operators.pause(false);
            case Fault.Configure(String setting, _) -> operators.restore(setting);
            case Fault.CrashPostgres _,
                    Fault.SmartShutdown _,
                    Fault.BackUpStore _,
                    Fault.BackUpData _,
                    Fault.SnapshotDisk _,
                    Fault.RestoreStore _,
                    Fault.OverrideSyncNames _,
                    Fault.RemoveLog _,
                    Fault.BulkWrite _,
                    Fault.PromoteByHand _,
                    Fault.LoseLeaderKey _,
                    Fault.AddMember _,
                    Fault.Switchover _,
                    Fault.ScheduleSwitchover _,
                    Fault.ScheduleRestart _,
                    Fault.Failover _,
                    Fault.Restart _,
                    Fault.Reinitialize _ -> {
                // Instantaneous: nothing to undo.
            }
        }
    }

    private void cut(String name, String other, Direction direction, boolean block) {
        if (name.equals(other)) {
            return;
        }
        if (direction != Direction.IN) {
            route(name, other, block);
        }
        if (direction != Direction.OUT) {
            route(other, name, block);
        }
    }

    private void route(String from, String to, boolean block) {
        if (block) {
            world.network().block(from, to);
        } else {
            world.network().open(from, to);
        }
    }

    private void isolate(String name, boolean fromClients, boolean block) {
        cut(name, Network.STORE, Direction.BOTH, block);
        cutFromPeers(name, block);
        if (fromClients) {
            cut(name, Network.CLIENTS, Direction.BOTH, block);
        }
    }

    private void cutFromPeers(String name, boolean block) {
        for (Machine other : world.machines()) {
            cut(name, other.name(), Direction.BOTH, block);
        }
    }

    private void up(String name) {
        keptDown.remove(name);
        supervisor.start(machine(name));
    }

    private void powerOn(String name) {
        if (!machine(name).isPowered()) {
            machine(name).powerOn();
            if (!keptDown.contains(name)) {
                supervisor.start(machine(name));
            }
        }
    }

    /// Ends all active faults.
    public void heal() {
        heals++;
        world.note("fault", "healed", () -> "all faults");
        world.network().heal();
        world.store().silence(false);
        world.lateWrites().deliverAll();
        keptDown.clear();
        removals.clear();
        for (Machine m : world.machines()) {
            restart(m, world.store());
            m.clock().runAt(1);
            m.thaw();
            m.postgres().hang(false);
            m.postgres().refuseStream(false);
            m.postgres().stallWal(false);
            m.postgres().runReport(false);
            for (Obstruction obstruction : Obstruction.values()) {
                m.postgres().obstruct(obstruction, false);
            }
            m.postgres().slowDown(0);
            m.postgres().discardBackup();
            AgentProcess agent = m.agent();
            if (agent != null && agent.process().isFrozen()) {
                agent.process().thaw();
            }
            if (!m.isPowered()) {
                m.powerOn();
            }
            supervisor.start(m);
        }
        operators.restoreAll();
    }
}
