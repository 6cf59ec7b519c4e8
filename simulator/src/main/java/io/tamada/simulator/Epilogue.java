package io.tamada.simulator;

import io.tamada.simulator.fault.Fault;
import io.tamada.simulator.fault.FaultInjector;
import io.tamada.simulator.fault.FaultPlan;
import io.tamada.simulator.invariant.Judgement;
import io.tamada.simulator.world.Clients;
import io.tamada.simulator.world.DataDirectory;
import io.tamada.simulator.world.Machine;
import io.tamada.simulator.world.World;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// What every cluster goes through at the end of its life: faults that hit at just the wrong
/// moment, for which chance would need years.
final class Epilogue {

    private static final long SECOND = 1_000_000_000L;

    private final World world;
    private final Judgement judgement;
    private final FaultInjector faults;
    private final Clients clients;
    private final long pause;
    private final List<String> members;
    private final long ttl;
    private final boolean guarded;

    /// @param pauseNanos between two writes of the clients at other times
    Epilogue(
            World world,
            Judgement judgement,
            FaultInjector faults,
            Clients clients,
            long pauseNanos,
            ClusterSetup setup) {
        this.world = world;
        this.judgement = judgement;
        this.faults = faults;
        this.clients = clients;
        this.pause = pauseNanos;
        this.members = setup.members();
        this.ttl = setup.ttlSeconds() * SECOND;
        this.guarded = setup.guarded();
    }

    /// One after the other; between them all is healed.
    List<Runnable> acts() {
        return List.of(
                this::removeAMemberForGood,
                this::loseTheLeaderWhenAStandbyIsBack,
                this::answerTheLeaderLateAndThenNever,
                this::freezeTheAgentWhileTheLeaderRecovers,
                this::cutTheLeaderOffWhileItRecovers,
                this::wakeTheAgentBeforeItsServer,
                this::holdUpTheWinner,
                this::loseTheLeaderKey,
                this::oneOperatorError,
                this::loseTwoLeadersInARow);
    }

    /// Some clusters go through the rest with one member less, who may have been the leader.
    private void removeAMemberForGood() {
        List<Machine> all = world.machinesInService();
        if (all.size() > 2 && random().nextInt(4) == 0) {
            // What is left of earlier faults ends first: its data may be all there is till then.
            pass(6 * ttl);
            if (all.stream().filter(m -> m.postgres().isStreaming()).count() == all.size() - 1) {
                begin(new Fault.RemoveMember(all.getLast().name()), 0, 90 * SECOND);
                pass(80 * SECOND);
                all.getLast().takeOutOfService();
            }
        }
    }

    /// The leader is without standbys for so long that it goes on alone, and is lost soon after one
    /// streams again: what was committed meanwhile is still on its way.
    private void loseTheLeaderWhenAStandbyIsBack() {
        Machine leader = await(m -> m.postgres().isWritable());
        if (leader == null) {
            return;
        }
        long alone = 15 * SECOND + random().nextLong(ttl);
        begin(new Fault.CutFromPeers(leader.name()), 0, alone);
        pass(alone);
        for (String other : members) {
            if (!other.equals(leader.name())) {
                begin(new Fault.SlowNetwork(other, Duration.ofSeconds(5)), 0, 10 * SECOND);
            }
        }
        if (await(m -> m.postgres().isStreaming()) != null) {
            begin(new Fault.PowerOff(leader.name()), random().nextLong(3 * SECOND), 6 * ttl);
            pass(3 * ttl);
        }
    }

    /// The lease counts from when it was asked for, however late the answer comes.
    private void answerTheLeaderLateAndThenNever() {
        Machine leader = await(m -> m.postgres().isWritable());
        if (leader != null) {
            faults.schedule(FaultPlan.lateAnswersThenNone(leader.name(), ttl, random()));
            pass(4 * ttl);
        }
    }

    /// Everything on the leader's machine dies and is back before the lease ends; what the new
    /// agent starts then is left alone.
    private void freezeTheAgentWhileTheLeaderRecovers() {
        Machine leader = guarded ? await(m -> m.postgres().isWritable()) : null;
        if (leader != null) {
            String name = leader.name();
            begin(new Fault.SlowPostgres(name, Duration.ofNanos(2 * ttl)), 0, 3 * ttl);
            begin(new Fault.KillAgent(name), 0, SECOND);
            begin(new Fault.CrashPostgres(name), 0, SECOND);
            begin(new Fault.FreezeAgent(name), SECOND + random().nextLong(ttl / 2), 3 * ttl);
            pass(3 * ttl);
        }
    }

    /// Its lease ends before its server is ready: a start can't be asked to stop in order.
    private void cutTheLeaderOffWhileItRecovers() {
        Machine leader = await(m -> m.postgres().isWritable());
        if (leader != null) {
            String name = leader.name();
            begin(new Fault.SlowPostgres(name, Duration.ofNanos(2 * ttl)), 0, ttl);
            begin(new Fault.CrashPostgres(name), 0, SECOND);
            begin(new Fault.Isolate(name, false), random().nextLong(SECOND), 3 * ttl);
            pass(3 * ttl);
        }
    }

    /// Without a guard a primary outlives its lease when it hangs while its agent is away. The
    /// agent is back first, and has to end it before it answers a client again.
    private void wakeTheAgentBeforeItsServer() {
        Machine leader = guarded ? null : await(m -> m.postgres().isWritable());
        if (leader != null) {
            String name = leader.name();
            long hangs = 2 * ttl + 15 * SECOND;
            Fault away =
                    random().nextBoolean()
                            ? new Fault.FreezeAgent(name)
                            : new Fault.KillAgent(name);
            begin(new Fault.HangPostgres(name), 0, hangs);
            begin(away, 0, 2 * ttl);
            pass(hangs + ttl);
        }
    }

    /// Whoever wins the race stands still until little is left of its lease, finds a slow network
    /// then, and soon none.
    private void holdUpTheWinner() {
        Machine first = await(m -> m.postgres().isWritable());
        if (first == null) {
            return;
        }
        begin(new Fault.PowerOff(first.name()), 0, 4 * ttl);
        Machine winner = await(m -> m != first && m.name().equals(world.store().value("leader")));
        if (winner != null) {
            String name = winner.name();
            long still = ttl / 2 + random().nextLong(ttl / 2);
            begin(new Fault.FreezeAgent(name), 0, still);
            begin(new Fault.SlowNetwork(name, Duration.ofNanos(ttl / 30)), still / 2, ttl);
            begin(new Fault.Isolate(name, false), still + random().nextLong(ttl / 10), 2 * ttl);
            pass(3 * ttl);
        }
    }

    /// Everybody sees a free lease beside a primary that is well.
    private void loseTheLeaderKey() {
        begin(new Fault.LoseLeaderKey(random().nextBoolean()), 0, 0);
        pass(ttl);
    }

    /// Whoever leads loses its power, and so does the next one when it has hardly begun to. When
    /// members can't talk to each other, the third knows nothing of its timeline, and may use the
    /// number again.
    private void loseTwoLeadersInARow() {
        if (random().nextBoolean()) {
            members.forEach(m -> begin(new Fault.CutFromPeers(m), 0, 10 * ttl));
        }
        Machine first = await(m -> m.postgres().isWritable());
        if (first == null) {
            return;
        }
        // There is always something to lose.
        clients.pauseBetweenWrites(SECOND / 500);
        begin(new Fault.PowerOff(first.name()), 0, 8 * ttl);
        Machine second = await(m -> m != first && m.postgres().isWritable());
        if (second != null) {
            // Before or after it has published its timeline.
            long atMost = random().nextBoolean() ? SECOND / 50 : 2 * SECOND;
            begin(new Fault.PowerOff(second.name()), random().nextLong(atMost), 6 * ttl);
            pass(atMost);
        }
        clients.pauseBetweenWrites(pause);
        pass(4 * ttl);
    }

    /// One for each cluster, so that its life does not get much longer.
    private void oneOperatorError() {
        Machine leader = await(m -> m.postgres().isWritable());
        Machine standby = await(m -> m.postgres().isStreaming());
        if (leader == null || standby == null) {
            return;
        }
        switch (random().nextInt(5)) {
            case 0 -> restoreTheStore(leader, standby);
            case 1 -> begin(new Fault.DuplicateMember(leader.name()), 0, 3 * ttl);
            case 2 -> switchOverToAStandbyThatStops(standby);
            case 3 -> overrideTheNames(leader);
            default -> interruptTheRepair(leader);
        }
        pass(3 * ttl + SECOND);
    }

    /// The backup is from before a switchover, and the old leader has fallen behind since.
    private void restoreTheStore(Machine old, Machine standby) {
        begin(new Fault.BackUpStore(), 0, 0);
        begin(new Fault.StopStreaming(old.name()), 0, 6 * ttl);
        begin(new Fault.Switchover(standby.name()), SECOND, 0);
        if (await(m -> m != old && m.postgres().isWritable()) != null) {
            pass(ttl + 5 * SECOND);
            begin(new Fault.RestoreStore(), 0, 0);
        }
    }

    private void switchOverToAStandbyThatStops(Machine standby) {
        begin(new Fault.StopStreaming(standby.name()), random().nextLong(SECOND), 3 * ttl);
        begin(new Fault.Switchover(standby.name()), 0, 0);
    }

    /// The standbys are away while commits do not wait for them, and then the primary is lost.
    private void overrideTheNames(Machine leader) {
        members.forEach(m -> begin(new Fault.StopStreaming(m), 0, 4 * ttl));
        begin(new Fault.OverrideSyncNames(leader.name()), 2 * SECOND, 0);
        pass(ttl + 2 * SECOND);
        begin(new Fault.PowerOff(leader.name()), 0, 3 * ttl);
    }

    /// The old primary loses its power again at some step of its rewind or clone.
    private void interruptTheRepair(Machine old) {
        begin(new Fault.Isolate(old.name(), false), 0, 3 * ttl);
        pass(3 * ttl);
        if (await(Epilogue::isHalfRepaired) != null) {
            begin(new Fault.PowerOff(old.name()), random().nextLong(SECOND), ttl);
        }
    }

    private static boolean isHalfRepaired(Machine machine) {
        DataDirectory data = machine.postgres().disk();
        return data != null && !data.isConsistent();
    }

    private RandomGenerator random() {
        return world.scheduler().random();
    }

    private void begin(Fault fault, long inNanos, long lastsNanos) {
        faults.schedule(List.of(new FaultPlan.Entry(inNanos, lastsNanos, fault)));
    }

    private void pass(long nanos) {
        long end = world.scheduler().nowNanos() + nanos;
        while (world.scheduler().nowNanos() < end && judgement.violations().isEmpty()) {
            world.scheduler().step();
        }
    }

    /// The first of which it is true, to the event; null when there is none for some ttls.
    private @Nullable Machine await(Predicate<Machine> condition) {
        long end = world.scheduler().nowNanos() + 4 * ttl;
        while (world.scheduler().nowNanos() < end && judgement.violations().isEmpty()) {
            for (Machine machine : world.machines()) {
                if (condition.test(machine)) {
                    return machine;
                }
            }
            world.scheduler().step();
        }
        return null;
    }
}
