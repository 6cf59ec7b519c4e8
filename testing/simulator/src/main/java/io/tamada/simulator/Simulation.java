package io.tamada.simulator;

import io.tamada.ha.model.MemberName;
import io.tamada.simulator.baton.BatonScheduler;
import io.tamada.simulator.fault.Fault;
import io.tamada.simulator.fault.FaultInjector;
import io.tamada.simulator.fault.FaultPlan;
import io.tamada.simulator.fault.Operators;
import io.tamada.simulator.invariant.Judgement;
import io.tamada.simulator.world.Archive;
import io.tamada.simulator.world.Clients;
import io.tamada.simulator.world.Machine;
import io.tamada.simulator.world.PostgresServer;
import io.tamada.simulator.world.Story;
import io.tamada.simulator.world.Subscriber;
import io.tamada.simulator.world.Weight;
import io.tamada.simulator.world.World;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.logging.Level;
import java.util.logging.Logger;

/// One cluster under one seed: a bootstrap, then repeated episodes of faults and recovery. The
/// invariants are checked at every event.
public final class Simulation {

    private static final long SECOND = 1_000_000_000L;
    private static final long HOUR = 3600 * SECOND;

    /// The mean interval between client writes.
    private static final long PAUSE = SECOND / 2;

    /// The time allowed for recovery after all faults are healed, plus a multiple of `ttl`.
    private static final long RECOVERY_SECONDS = 180;

    /// One in this many clusters is created as a standby cluster, and one more is demoted.
    private static final int STANDBY_ONE_IN = 10;

    private static final int RESTART_ONE_IN = 8;

    /// Two clusters in ten have major upgrades among their episodes.
    private static final Set<Long> UPGRADED = Set.of(4L, 8L);

    /// Three clusters in ten read an archive.
    private static final Set<Long> ARCHIVED = Set.of(3L, 7L, 9L);

    /// Three in ten are busy: a checkpoint every few minutes, and seconds to replay the largest
    /// commits.
    private static final Set<Long> BUSY = Set.of(1L, 4L, 9L);

    /// Two in ten have a logical consumer, and checkpoints that hold back commits.
    private static final Set<Long> SUBSCRIBED = Set.of(1L, 6L);

    private static final Weight WEIGHT = new Weight(2000, 1 << 20, 1L << 30);

    /// How long the holder of the lease may take to accept writes while the archive is silent. One
    /// request takes twice as long.
    private static final long PROMOTION_SECONDS = 30;

    /// A strong reference, so that the logger stays disabled. The trace shows the engines'
    /// decisions.
    private static final Logger ENGINE_LOG = silenced();

    private final long seed;
    private final long lengthNanos;
    private final ClusterSetup setup;
    private final BatonScheduler scheduler;
    private final World world;
    private final Judgement judgement;
    private final Agents agents;
    private final FaultInjector faults;
    private final Operators operators;
    private final Clients clients;
    private final Liveness liveness;
    private final Epilogue epilogue;
    private final TransitionFaults transitions;
    private final StandbyPeriod standby;
    private final UpgradePeriod upgrade;

    /// @param members the number of members; 0 lets the seed choose
    public Simulation(long seed, int members, double hours, Variant variant, Story story) {
        this(seed, Wishes.members(members), hours, variant, story);
    }

    /// @param hours the run length, unless an invariant is violated first; 0 lets the seed choose
    /// @param variant the production engine or a mutant
    public Simulation(long seed, Wishes wishes, double hours, Variant variant, Story story) {
        this.seed = seed;
        SplittableRandom random = new SplittableRandom(seed * 0x9E3779B97F4A7C15L + 1);
        boolean subscribed = SUBSCRIBED.contains(seed % STANDBY_ONE_IN);
        Wishes all = subscribed ? wishes.with("slots", Subscriber.SETTING) : wishes;
        this.setup =
                ClusterSetup.draw(
                        random, seed % STANDBY_ONE_IN == 0 ? all.asStandbyCluster() : all);
        this.lengthNanos = (long) ((hours == 0 ? setup.hours() : hours) * HOUR);
        this.scheduler = new BatonScheduler(random.nextLong());
        this.world = new World(scheduler, setup.guarded(), story);
        this.judgement = new Judgement(world);
        this.agents = new Agents(world, setup, variant);
        this.operators = new Operators(world, judgement);
        this.faults = new FaultInjector(world, agents, operators);
        this.clients = new Clients(world, PAUSE);
        setup.members().forEach(world::addMachine);
        if (ARCHIVED.contains(seed % STANDBY_ONE_IN)) {
            world.useArchive(random.nextLong(3 * SECOND / 2), random.nextBoolean());
        }
        if (BUSY.contains(seed % STANDBY_ONE_IN)) {
            world.useWeight(WEIGHT);
        }
        if (subscribed) {
            world.useSubscriber();
            world.useSlowCheckpointer();
        }
        Invariants.watch(world, judgement, faults, setup);
        this.liveness = new Liveness(world, clients, judgement, operators, setup);
        this.epilogue = new Epilogue(world, judgement, faults, clients, PAUSE, setup);
        this.transitions = new TransitionFaults(world, faults, setup);
        this.standby = new StandbyPeriod(world, judgement, faults, setup);
        this.upgrade = new UpgradePeriod(world, judgement, faults, operators, liveness, setup);
        agents.onDecision((machine, decision) -> {
            transitions.decided(machine, decision);
            upgrade.decided(decision);
        });
    }

    /// Disables the engine's log. The caller must keep the result, or it is enabled again.
    public static Logger silenced() {
        Logger log = Logger.getLogger("io.tamada.ha");
        log.setLevel(Level.OFF);
        return log;
    }

    /// Runs the simulation until it ends or an invariant is violated.
    public Verdict run() {
        if (ENGINE_LOG.isLoggable(Level.SEVERE)) {
            world.note("seed " + seed, "setup", () -> "engine logging is enabled");
        }
        world.note("seed " + seed, "setup", setup::toString);
        try {
            live();
        } catch (RuntimeException e) {
            judgement.violated("NoEngineFailure", stackOf(e));
        }
        return new Verdict(
                seed,
                setup,
                scheduler.nowNanos() / (double) HOUR,
                scheduler.steps(),
                faults.injected(),
                judgement.failovers(),
                clients.acknowledged(),
                scheduler.fingerprint(),
                judgement.violations());
    }

    private static String stackOf(Throwable problem) {
        Throwable cause = problem.getCause() == null ? problem : problem.getCause();
        StringBuilder text = new StringBuilder(cause.toString());
        for (int i = 0; i < Math.min(6, cause.getStackTrace().length); i++) {
            text.append(" < ").append(cause.getStackTrace()[i]);
        }
        return text.toString();
    }

    private void live() {
        if (setup.config().at("standby_cluster") != null) {
            world.source().create();
        }
        world.machines().stream().skip(founders()).forEach(Machine::takeOutOfService);
        world.machines().forEach(agents::start);
        if (members().size() > 1 && scheduler.random().nextInt(4) == 0) {
            faults.schedule(FaultPlan.atBirth(members(), scheduler.random()));
        }
        if (!until(RECOVERY_SECONDS + 4L * setup.ttlSeconds(), liveness::hasLeader)) {
            judgement.violated("LeaderReturns", "the cluster was not bootstrapped");
            return;
        }
        clients.start();
        faults.heal();
        if (!recovered()) {
            return;
        }
        boolean demotes = seed % STANDBY_ONE_IN == STANDBY_ONE_IN / 2;
        while (scheduler.nowNanos() < lengthNanos || standby.isOn()) {
            Machine leader = liveness.leader();
            Archive archive = world.archive();
            if (standby.isOn() && scheduler.nowNanos() > lengthNanos / 4 * 3) {
                promoteCluster();
            } else if (demotes && scheduler.nowNanos() > lengthNanos / 4) {
                demotes = false;
                demoteCluster();
            } else if (UPGRADED.contains(seed % STANDBY_ONE_IN)
                    && !standby.isOn()
                    && members().size() == setup.members().size()
                    && scheduler.random().nextInt(5) > 0) {
                upgradeCluster();
            } else if (archive != null && scheduler.random().nextInt(4) == 0) {
                loseSite(archive);
            } else if (leader != null && !standby.isOn() && scheduler.random().nextInt(3) == 0) {
                transition(leader);
            } else {
                episode();
            }
            sometimesRestartAll();
            faults.heal();
            if (!recovered()) {
                return;
            }
            pass(scheduler.random().nextInt(30));
        }
        for (Runnable act : epilogue.acts()) {
            act.run();
            sometimesRestartAll();
            faults.heal();
            if (!recovered()) {
                return;
            }
        }
    }

    /// Restarts the whole cluster before it has recovered from the last faults.
    private void sometimesRestartAll() {
        if (scheduler.random().nextInt(RESTART_ONE_IN) == 0) {
            long seconds = 5L + scheduler.random().nextInt(2 * setup.ttlSeconds());
            faults.heal();
            faults.schedule(
                    FaultPlan.restartOfAll(members(), seconds * SECOND, scheduler.random()));
            pass(seconds + 3);
        }
    }

    /// Waits until the faults of earlier episodes have begun and ended, before a planned operation.
    private boolean settle() {
        pass(120 + 10L * setup.ttlSeconds());
        faults.heal();
        return recovered();
    }

    private void upgradeCluster() {
        pass(7L * setup.ttlSeconds());
        faults.heal();
        Machine primary = recovered() ? liveness.leader() : null;
        if (primary != null) {
            upgrade.run(primary);
        }
    }

    private void demoteCluster() {
        Machine primary = settle() ? liveness.leader() : null;
        if (primary == null) {
            return;
        }
        operators.followSource(true);
        if (until(
                RECOVERY_SECONDS,
                () -> primary.postgres().phase() == PostgresServer.Phase.STANDBY)) {
            standby.handOver(primary);
            pass(3L * setup.ttlSeconds());
            standby.checkWalIsKept(primary);
            operators.acceptLossOfSite();
        } else {
            judgement.violated("ClusterChangesRole", "not demoted: " + liveness.whatIsMissing());
        }
    }

    /// The leader is lost together with the archive, or in a power cut from which only the standbys
    /// return.
    private void loseSite(Archive archive) {
        Machine leader = settle() ? liveness.leader() : null;
        if (leader == null) {
            return;
        }
        long starts = 3L * setup.ttlSeconds() + RECOVERY_SECONDS;
        boolean powerCut = scheduler.random().nextBoolean();
        archive.silence(!powerCut);
        for (String member : members()) {
            boolean stays = member.equals(leader.name());
            if (stays || powerCut) {
                faults.schedule(
                        List.of(
                                new FaultPlan.Entry(
                                        0,
                                        (stays ? starts + PROMOTION_SECONDS : 5) * SECOND,
                                        new Fault.PowerOff(member))));
            }
        }
        BooleanSupplier elected =
                () -> {
                    Machine next = liveness.leaseHolder();
                    return next != null && !next.equals(leader);
                };
        if (until(starts, elected) && !until(PROMOTION_SECONDS, liveness::hasLeader)) {
            judgement.violated("PromotionIgnoresArchive", liveness.whatIsMissing());
        }
        archive.silence(false);
        // Faults do not nest, so this ends the loss of the leader's host.
        faults.schedule(List.of(new FaultPlan.Entry(0, 0, new Fault.PowerOff(leader.name()))));
        pass(1);
    }

    /// The source is shut down first, so the promoted cluster must have all of its WAL.
    private void promoteCluster() {
        if (!settle()) {
            return;
        }
        world.source().stop();
        pass(setup.ttlSeconds() + 10);
        operators.followSource(false);
        BooleanSupplier promoted =
                () -> {
                    Machine leader = liveness.leaseHolder();
                    return standby.hasCaughtUp(leader)
                            && leader != null
                            && leader.postgres().isWritable();
                };
        if (!until(RECOVERY_SECONDS, promoted)) {
            judgement.violated(
                    "ClusterChangesRole",
                    "not promoted with all WAL of the source: " + liveness.whatIsMissing());
        }
        world.source().remove();
    }

    /// The number of initial members. One cluster in three grows later. Strict synchronous mode
    /// needs at least two.
    private int founders() {
        int all = setup.members().size();
        int least = Boolean.TRUE.equals(setup.config().at("synchronous_mode_strict")) ? 2 : 1;
        return all > least && scheduler.random().nextInt(3) == 0
                ? scheduler.random().nextInt(least, all)
                : all;
    }

    private List<String> members() {
        return world.machinesInService().stream().map(Machine::name).toList();
    }

    /// Runs one episode of faults, during which the remaining members may join.
    private void episode() {
        SplittableRandom random = scheduler.random();
        int seconds = 20 + random.nextInt(10 * setup.ttlSeconds());
        FaultPlan.Scope scope =
                new FaultPlan.Scope(setup.guarded(), setup.operators(), setup.ttlSeconds());
        faults.schedule(FaultPlan.draw(members(), scope, seconds, random));
        if (standby.isOn()) {
            standby.disturb(seconds);
        }
        for (Machine machine : world.machines()) {
            if (!machine.isInService() && random.nextBoolean()) {
                Fault joins = new Fault.AddMember(machine.name());
                faults.schedule(
                        List.of(new FaultPlan.Entry(random.nextLong(seconds * SECOND), 0, joins)));
            }
        }
        pass(seconds + random.nextInt(3 * setup.ttlSeconds()));
    }

    /// Runs an episode of faults aimed at a change of leader. Afterwards the leader that `/sync`
    /// names sometimes stays away, so that an election without it is checked for safety.
    private void transition(Machine leader) {
        transitions.begin(leader);
        until(6L * setup.ttlSeconds(), transitions::isOver);
        transitions.end();
        pass(2L * setup.ttlSeconds() + 10);
        MemberName last = judgement.view().sync().value().leader();
        Machine lost = last == null ? null : world.machine(last.value());
        if (lost != null && !lost.isPowered()) {
            faults.heal();
            lost.takeOutOfService();
            until(RECOVERY_SECONDS + 6L * setup.ttlSeconds(), liveness::hasLeader);
            lost.putIntoService();
        }
    }

    private boolean recovered() {
        liveness.begin();
        boolean well = until(RECOVERY_SECONDS + 6L * setup.ttlSeconds(), liveness::isWell);
        if (!well && judgement.violations().isEmpty()) {
            judgement.violated(liveness.broken(), liveness.whatIsMissing());
        }
        return judgement.violations().isEmpty();
    }

    private boolean until(long seconds, BooleanSupplier condition) {
        for (long i = 0; i < seconds && judgement.violations().isEmpty(); i++) {
            if (condition.getAsBoolean()) {
                return true;
            }
            pass(1);
        }
        return condition.getAsBoolean();
    }

    private void pass(long seconds) {
        long end = scheduler.nowNanos() + seconds * SECOND;
        while (scheduler.nowNanos() < end && judgement.violations().isEmpty()) {
            scheduler.step();
        }
    }

    World world() {
        return world;
    }

    /// The hosts, for inspection.
    Iterable<Machine> machines() {
        return world.machines();
    }
}
