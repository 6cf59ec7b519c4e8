package io.tamada.simulator.fault;

import io.tamada.simulator.fault.Fault.Direction;
import io.tamada.simulator.world.LateWrites;
import io.tamada.simulator.world.Network;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/// The faults of one episode, with their start times and durations. They may overlap.
public final class FaultPlan {

    /// @param atNanos the offset from the start of the episode
    /// @param lastsNanos the time until the fault is healed
    public record Entry(long atNanos, long lastsNanos, Fault fault) {}

    private static final long SECOND = 1_000_000_000L;

    private static final List<String> WRITTEN_KEYS =
            List.of(
                    "leader",
                    "status",
                    "sync",
                    "history",
                    "failsafe",
                    "failover",
                    LateWrites.ANY_KEY);

    private final List<String> machines;
    private final SplittableRandom random;
    private final Scope scope;

    /// Limits the faults to those that the cluster's configuration is designed to tolerate.
    ///
    /// @param guarded without a lease guard, no agent is killed or frozen while PostgreSQL runs
    /// @param ttlSeconds the scale of the fault durations
    public record Scope(boolean guarded, boolean operators, int ttlSeconds) {}

    private FaultPlan(List<String> machines, Scope scope, SplittableRandom random) {
        this.machines = machines;
        this.random = random;
        this.scope = scope;
    }

    /// Draws an episode whose independent faults start within `seconds`.
    public static List<Entry> draw(
            List<String> machines, Scope scope, int seconds, SplittableRandom random) {
        FaultPlan plan = new FaultPlan(machines, scope, random);
        switch (random.nextInt(14)) {
            case 0, 1 -> {
                return plan.onlyTheLaggardIsLeft(seconds);
            }
            case 2 -> {
                return plan.storeFirstThenPeers();
            }
            case 3 -> {
                return plan.storeIsWithOne();
            }
            case 4 -> {
                return lateAnswersThenNone(plan.machine(), scope.ttlSeconds() * SECOND, random);
            }
            default -> {
                // Independent faults, drawn below.
            }
        }
        int count = 1 + random.nextInt(random.nextInt(4) == 0 ? 8 : 3);
        List<Entry> entries = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Fault fault = plan.fault();
            long at = random.nextLong(seconds * SECOND);
            entries.add(new Entry(at, plan.duration(), fault));
        }
        // A separate generator, so that obstructions do not change the other faults of a seed.
        SplittableRandom own = new SplittableRandom(entries.getFirst().atNanos());
        if (own.nextInt(3) == 0) {
            if (own.nextInt(4) == 0) {
                entries.clear();
            }
            entries.addAll(new FaultPlan(machines, scope, own).obstructions(seconds));
        }
        if (own.nextInt(3) == 0) {
            entries.add(
                    new Entry(
                            0,
                            seconds * SECOND,
                            new Fault.RunReport(machines.get(own.nextInt(machines.size())))));
        }
        if (own.nextInt(3) == 0) {
            FaultPlan late = new FaultPlan(machines, scope, own);
            for (String machine : machines) {
                entries.add(
                        new Entry(
                                entries.getFirst().atNanos(),
                                late.duration(),
                                late.lateWrite(machine)));
            }
        }
        entries.sort(Comparator.comparingLong(Entry::atNanos));
        return entries;
    }

    private Fault lateWrite(String machine) {
        String key = WRITTEN_KEYS.get(random.nextInt(WRITTEN_KEYS.size()));
        return new Fault.LateWrite(machine, key, random.nextBoolean());
    }

    private List<Entry> obstructions(int seconds) {
        String machine = machine();
        long at = random.nextLong(seconds * SECOND);
        long lasts = random.nextBoolean() ? duration() : seconds * SECOND;
        Fault handOver =
                scope.operators() ? new Fault.Switchover("") : new Fault.StopAgent(machine());
        return switch (random.nextInt(6)) {
            case 0 ->
                    List.of(
                            new Entry(
                                    at,
                                    lasts,
                                    at % 2 == 0
                                            ? new Fault.RefuseLogin(machine)
                                            : new Fault.DeleteSocket(machine)));
            case 1 ->
                    List.of(
                            new Entry(
                                    at,
                                    lasts,
                                    at % 2 == 0
                                            ? new Fault.ExhaustConnections(machine)
                                            : new Fault.Overload(machine)));
            case 2 -> List.of(new Entry(at, lasts, new Fault.HangPostmaster(machine)));
            case 3 -> List.of(new Entry(at, 0, new Fault.SmartShutdown(machine)));
            case 4 ->
                    List.of(
                            new Entry(at, lasts, new Fault.BlockShutdown(machine)),
                            new Entry(at, duration(), handOver));
            default ->
                    List.of(
                            new Entry(at, lasts, new Fault.HangPromotion(machine)),
                            new Entry(at, duration(), handOver));
        };
    }

    /// A member is lost at startup, possibly the one that has just begun the bootstrap.
    public static List<Entry> atBirth(List<String> machines, SplittableRandom random) {
        String lost = machines.get(random.nextInt(machines.size()));
        return List.of(new Entry(random.nextLong(SECOND), 3600 * SECOND, new Fault.PowerOff(lost)));
    }

    /// All hosts lose power, or all agents are stopped in good order. They start again at nearly
    /// the same time, knowing only what is on disk and in the DCS.
    public static List<Entry> restartOfAll(
            List<String> machines, long downNanos, RandomGenerator random) {
        boolean clean = random.nextBoolean();
        return machines.stream()
                .map(name ->
                        new Entry(
                                random.nextLong(SECOND),
                                downNanos + random.nextLong(2 * SECOND),
                                clean ? new Fault.StopAgent(name) : new Fault.PowerOff(name)))
                .toList();
    }

    /// One member falls behind because of a partition or a slow network. Then all others lose
    /// power, in quick succession or at once. Tests whether the lagging member may lead.
    private List<Entry> onlyTheLaggardIsLeft(int seconds) {
        String laggard = machine();
        long ttl = scope.ttlSeconds() * SECOND;
        long lost = random.nextLong(seconds * SECOND);
        boolean atOnce = random.nextBoolean();
        List<Entry> entries = new ArrayList<>();
        entries.add(
                atOnce
                        ? new Entry(0, lost + SECOND, new Fault.SlowNetwork(laggard, upTo(5000)))
                        : new Entry(
                                0,
                                lost + random.nextLong(4 * ttl),
                                new Fault.CutFromPeers(laggard)));
        for (String other : machines) {
            if (!other.equals(laggard)) {
                long apart = atOnce ? 0 : random.nextLong(ttl);
                long off = 2 * ttl + random.nextLong(4 * ttl);
                entries.add(new Entry(lost + apart, off, new Fault.PowerOff(other)));
            }
        }
        return entries;
    }

    /// A member loses the DCS, and later its peers, which may have given failsafe consent by then.
    private List<Entry> storeFirstThenPeers() {
        String alone = machine();
        long ttl = scope.ttlSeconds() * SECOND;
        long consented = ttl / 2 + random.nextLong(2 * ttl);
        return List.of(
                new Entry(0, 6 * ttl, new Fault.CutFromStore(alone, Direction.BOTH)),
                new Entry(consented, 4 * ttl, new Fault.CutFromPeers(alone)));
    }

    /// A partition leaves only one member with the DCS. It sees a free lease but cannot reach the
    /// others, which may keep a primary running in failsafe mode.
    private List<Entry> storeIsWithOne() {
        String one = machine();
        long lasts = 5L * scope.ttlSeconds() * SECOND;
        List<Entry> entries = new ArrayList<>();
        entries.add(new Entry(0, lasts, new Fault.CutFromPeers(one)));
        for (String other : machines) {
            if (!other.equals(one)) {
                entries.add(new Entry(0, lasts, new Fault.CutFromStore(other, Direction.BOTH)));
            }
        }
        return entries;
    }

    /// Responses to renewals are delayed within the timeout, and then stop. Tests that the lease is
    /// counted from when the request was sent.
    ///
    /// @param ttl in nanoseconds
    public static List<Entry> lateAnswersThenNone(String alone, long ttl, RandomGenerator random) {
        Duration late = Duration.ofNanos(ttl / 10 * 3);
        return List.of(
                new Entry(0, 4 * ttl, new Fault.LateAnswers(alone, late)),
                new Entry(ttl + random.nextLong(ttl), 3 * ttl, new Fault.Isolate(alone, false)));
    }

    /// Draws a duration: short, close to `ttl`, or long.
    private long duration() {
        long ttl = scope.ttlSeconds() * SECOND;
        return switch (random.nextInt(4)) {
            case 0 -> random.nextLong(2 * SECOND);
            case 1 -> random.nextLong(ttl);
            case 2 -> ttl + random.nextLong(ttl);
            default -> random.nextLong(6 * ttl);
        };
    }

    private String machine() {
        return machines.get(random.nextInt(machines.size()));
    }

    private Direction direction() {
        return switch (random.nextInt(3)) {
            case 0 -> Direction.IN;
            case 1 -> Direction.OUT;
            default -> Direction.BOTH;
        };
    }

    private Fault fault() {
        int choice = random.nextInt(scope.operators() ? 27 : 20);
        return switch (choice) {
            case 0, 1 ->
                    scope.guarded()
                            ? new Fault.KillAgent(machine())
                            : new Fault.StopAgent(machine());
            case 2, 3 -> new Fault.CrashPostgres(machine());
            case 4, 5, 6 -> new Fault.PowerOff(machine());
            case 7 ->
                    scope.guarded()
                            ? new Fault.FreezeAgent(machine())
                            : new Fault.CrashPostgres(machine());
            case 8 ->
                    scope.guarded()
                            ? new Fault.FreezeMachine(machine())
                            : new Fault.PowerOff(machine());
            case 9 ->
                    random.nextBoolean()
                            ? new Fault.HangPostgres(machine())
                            : new Fault.RemoveLog(machine());
            case 10, 11 -> new Fault.CutFromStore(machine(), direction());
            case 12 ->
                    random.nextBoolean()
                            ? new Fault.CutFromPeer(machine(), machine(), direction())
                            : random.nextBoolean()
                                    ? new Fault.StallWal(machine())
                                    : new Fault.StopStreaming(machine());
            case 13, 14 -> new Fault.Isolate(machine(), random.nextBoolean());
            case 15 -> new Fault.SilentStore();
            case 16 ->
                    new Fault.SlowNetwork(
                            random.nextBoolean() ? Network.STORE : machine(), upTo(5000));
            case 17 -> new Fault.LossyNetwork(random.nextDouble() * 0.3, random.nextDouble() * 0.3);
            case 18 -> new Fault.SlowPostgres(machine(), upTo(40_000));
            case 19 ->
                    random.nextBoolean()
                            ? new Fault.ClockRate(machine(), 1 + (random.nextDouble() - 0.5) / 1250)
                            : new Fault.WallJump(
                                    machine(),
                                    Duration.ofSeconds(random.nextInt(-100_000, 100_000)));
            case 20, 21 -> switchover(random.nextBoolean() ? machine() : "");
            case 22 -> new Fault.Failover(machine());
            case 23 ->
                    random.nextBoolean()
                            ? new Fault.Restart(machine())
                            : new Fault.ScheduleRestart(machine(), upTo(60_000));
            case 24 -> new Fault.Reinitialize(machine());
            case 25 -> configure();
            default ->
                    random.nextInt(3) == 0 ? new Fault.Pause() : new Fault.RemoveMember(machine());
        };
    }

    private Fault switchover(String candidate) {
        return random.nextInt(3) > 0
                ? new Fault.Switchover(candidate)
                : new Fault.ScheduleSwitchover(candidate, upTo(60_000));
    }

    private Duration upTo(long millis) {
        return Duration.ofMillis(1 + random.nextLong(millis));
    }

    private Fault configure() {
        return switch (random.nextInt(7)) {
            case 0 -> new Fault.Configure("synchronous_mode", "quorum");
            case 1 -> new Fault.Configure("synchronous_mode", true);
            case 2 -> new Fault.Configure("synchronous_mode", false);
            case 3 -> new Fault.Configure("synchronous_node_count", 1 + random.nextInt(3));
            case 4 -> new Fault.Configure("synchronous_mode_strict", random.nextBoolean());
            case 5 -> new Fault.Configure("ttl", scope.ttlSeconds() + random.nextInt(20));
            default -> new Fault.Configure("primary_start_timeout", random.nextInt(60));
        };
    }
}
