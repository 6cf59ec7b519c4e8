package io.tamada.simulator;

import io.tamada.ha.model.MemberName;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.upgrade.DataOffer;
import io.tamada.ha.upgrade.UpgradeCommands;
import io.tamada.ha.upgrade.UpgradeRecord.Phase;
import io.tamada.ha.upgrade.UpgradeRecord.Role;
import io.tamada.simulator.fault.Fault;
import io.tamada.simulator.fault.FaultInjector;
import io.tamada.simulator.fault.FaultPlan;
import io.tamada.simulator.fault.Operators;
import io.tamada.simulator.fault.UpgradeOperator;
import io.tamada.simulator.invariant.Judgement;
import io.tamada.simulator.world.Machine;
import io.tamada.simulator.world.World;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/// Takes a healthy cluster through a major upgrade, with faults aimed at its steps. It must end
/// finished or rolled back. After the loss of any one host, intact data must serve again, by itself
/// or after the one command that `--status` names.
final class UpgradePeriod {
    private static final long SECOND = 1_000_000_000L;
    private final World world;
    private final Judgement judgement;
    private final FaultInjector faults;
    private final UpgradeOperator operator;
    private final Liveness liveness;
    private final ClusterSetup setup;
    private final SplittableRandom random;
    private final long ttl;
    private int decisions;

    UpgradePeriod(
            World world,
            Judgement judgement,
            FaultInjector faults,
            Operators operators,
            Liveness liveness,
            ClusterSetup setup) {
        this.world = world;
        this.judgement = judgement;
        this.faults = faults;
        this.liveness = liveness;
        this.setup = setup;
        operator = new UpgradeOperator(world, judgement, operators);
        random = world.scheduler().random();
        ttl = setup.ttlSeconds();
    }

    /// Counts the actions of the upgrade, by which faults are timed.
    void decided(Decision decision) {
        if (decision.rule().name().startsWith("UPGRADE_")) {
            decisions++;
        }
    }

    void run(Machine leader) {
        operator.start(roles(leader));
        if (random.nextInt(3) == 0) {
            loseAHost();
        } else {
            disturb();
        }
        faults.heal();
        liveness.begin();
        if (!until(900 + 12 * ttl, this::isOver)) {
            violated("UpgradeEnds");
        }
    }

    private Map<MemberName, Role> roles(Machine leader) {
        Map<MemberName, Role> roles = new TreeMap<>(Map.of(leader.member(), Role.LEADER));
        boolean holds = random.nextInt(4) > 0;
        for (Machine machine : world.machinesInService()) {
            if (machine != leader) {
                roles.put(
                        machine.member(),
                        holds ? Role.HOLD : random.nextInt(5) == 0 ? Role.CLONE : Role.LINK);
                holds = false;
            }
        }
        return roles;
    }

    private void command() {
        if (random.nextInt(3) > 0) {
            operator.rollBack();
        } else {
            operator.finish();
        }
    }

    /// Stops at a random action of the upgrade, or of a command that follows it.
    private void advance() {
        if (random.nextBoolean()) {
            awaitActions(100);
            command();
        }
        awaitActions(random.nextInt(45));
    }

    private void awaitActions(int count) {
        int wanted = decisions + count;
        long end = world.scheduler().nowNanos() + 30 * SECOND;
        while (decisions < wanted
                && world.scheduler().nowNanos() < end
                && judgement.violations().isEmpty()) {
            world.scheduler().step();
        }
    }

    private void disturb() {
        List<String> members = world.machinesInService().stream().map(Machine::name).toList();
        for (int round = random.nextInt(3); round >= 0; round--) {
            advance();
            faults.schedule(
                    switch (random.nextInt(8)) {
                        case 0 ->
                                FaultPlan.restartOfAll(
                                        members, random.nextLong(2 * ttl * SECOND), random);
                        case 1 ->
                                List.of(
                                        new FaultPlan.Entry(
                                                0,
                                                random.nextLong(4 * ttl * SECOND),
                                                new Fault.Pause()));
                        default ->
                                FaultPlan.draw(
                                        members,
                                        new FaultPlan.Scope(
                                                setup.guarded(), true, setup.ttlSeconds()),
                                        2,
                                        random);
                    });
            until(random.nextLong(3 * ttl), () -> false);
            if (random.nextInt(3) == 0) {
                command();
            }
            until(7 * ttl, () -> false);
            faults.heal();
        }
    }

    private void loseAHost() {
        advance();
        List<Machine> all = world.machinesInService();
        Machine holder = liveness.leaseHolder();
        Machine lost =
                holder != null && random.nextBoolean()
                        ? holder
                        : all.get(random.nextInt(all.size()));
        world.note(lost, "fault", () -> "is lost");
        lost.takeOutOfService();
        until(150 + 4 * ttl, () -> false);
        operator.followAdvice();
        if (!until(180 + 6 * ttl, liveness::hasLeader) && hasCandidate()) {
            violated("IntactDataServes");
        }
        lost.putIntoService();
    }

    /// No command overrides a member's `nofailover` tag in an election.
    private boolean hasCandidate() {
        UpgradeCommands commands = operator.commands();
        UpgradeCommands.Remedy remedy = commands.remedy();
        return commands.offers().values().stream().anyMatch(offer -> !offer.equals(DataOffer.NONE))
                && !(remedy != null
                        && remedy.kind() == UpgradeCommands.Remedy.Kind.FAIL_OVER
                        && setup.tagsOf(String.valueOf(remedy.member())).noFailover());
    }

    private boolean isOver() {
        boolean well = liveness.isWell();
        Phase phase = operator.record().phase();
        if (phase == Phase.UPGRADED) {
            operator.finish();
        }
        return well
                && phase.isFinal()
                && world.machinesInService().stream()
                        .allMatch(machine -> machine.upgradeFiles().isClean());
    }

    private void violated(String name) {
        if (judgement.violations().isEmpty()) {
            judgement.violated(name, operator.record() + "; " + liveness.whatIsMissing());
        }
    }

    private boolean until(long seconds, BooleanSupplier condition) {
        for (long i = 0; i < seconds && judgement.violations().isEmpty(); i++) {
            if (condition.getAsBoolean()) {
                return true;
            }
            world.scheduler().runUntil(world.scheduler().nowNanos() + SECOND);
        }
        return false;
    }
}
