package io.tamada.simulator;

import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Rule;
import io.tamada.simulator.fault.Fault;
import io.tamada.simulator.fault.FaultInjector;
import io.tamada.simulator.fault.FaultPlan;
import io.tamada.simulator.world.LateWrites;
import io.tamada.simulator.world.Machine;
import io.tamada.simulator.world.World;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Aims faults at the steps of a transition. Most steps last milliseconds, so faults at random
/// times almost never hit one, let alone two in a row.
///
/// An episode is a chain. Each link waits until some member takes a step, and then strikes that
/// member. The fault usually causes the next transition.
final class TransitionFaults {

    private static final long SECOND = 1_000_000_000L;

    /// The steps of an election and a promotion, which every change of leader has.
    private static final List<Rule> PROMOTION =
            List.of(
                    Rule.WIN_RACE,
                    Rule.RESERVE_TIMELINE,
                    Rule.SYNC_NAMES_BEFORE_PROMOTION,
                    Rule.PROMOTE,
                    Rule.PROMOTE,
                    Rule.CHECKPOINT_AFTER_PROMOTE,
                    Rule.PUBLISH_HISTORY);

    /// Effects that a stable cluster also has.
    private static final Set<Rule> ROUTINE =
            EnumSet.of(Rule.GUARD, Rule.SYNC_SLOTS, Rule.PUBLISH_STATUS, Rule.ASK_PEERS);

    private final World world;
    private final FaultInjector faults;
    private final ClusterSetup setup;
    private final long ttl;
    private Predicate<Rule> target = _ -> false;
    private int linksLeft;
    private @Nullable Fault previous;

    TransitionFaults(World world, FaultInjector faults, ClusterSetup setup) {
        this.world = world;
        this.faults = faults;
        this.setup = setup;
        this.ttl = setup.ttlSeconds() * SECOND;
    }

    /// Starts a chain by replacing this leader.
    void begin(Machine leader) {
        linksLeft = 1 + random().nextInt(3);
        previous = null;
        aim();
        if (setup.operators() && random().nextBoolean()) {
            inject(new Fault.Switchover(""), 0, 0);
        } else {
            inject(new Fault.PowerOff(leader.name()), 0, ttl + random().nextLong(2 * ttl));
        }
    }

    /// Whether every link has struck.
    boolean isOver() {
        return linksLeft == 0;
    }

    /// Disarms the links that have not struck.
    void end() {
        target = _ -> false;
    }

    /// Called before a member carries out a decision.
    void decided(Machine member, Decision decision) {
        if (!(decision instanceof Decision.Hold) && target.test(decision.rule())) {
            strike(member.name());
        }
    }

    private void aim() {
        if (linksLeft == 0) {
            end();
        } else if (random().nextInt(3) == 0) {
            // Any step, including those of a demotion, a rewind or a clone.
            target = rule -> !ROUTINE.contains(rule) && random().nextInt(12) == 0;
        } else {
            Rule step = PROMOTION.get(random().nextInt(PROMOTION.size()));
            target = step::equals;
        }
    }

    private void strike(String member) {
        linksLeft--;
        aim();
        // During the step, just after it, or once the member has served clients.
        long delay =
                random().nextLong(new long[] {SECOND / 200, SECOND / 20, ttl}[random().nextInt(3)]);
        Fault earlier = previous;
        if (earlier != null && random().nextBoolean()) {
            // The last victim returns just too late to meet this one. Faults do not nest, so the
            // end of a second occurrence ends the first.
            inject(earlier, delay + SECOND, 0);
        }
        if (random().nextInt(4) == 0) {
            // The write of this step, or of the next one that has any.
            Fault late = new Fault.LateWrite(member, LateWrites.ANY_KEY, random().nextBoolean());
            inject(late, 0, random().nextLong(4 * ttl));
        }
        Fault fault = fault(member);
        previous = fault;
        inject(fault, delay, 2 * ttl + random().nextLong(3 * ttl));
        if (random().nextBoolean()) {
            // Without it, a branch that was cut off is always the shorter one.
            inject(new Fault.BulkWrite(member), delay + SECOND, 0);
        }
        if (fault instanceof Fault.CutFromStore && random().nextBoolean()) {
            inject(new Fault.PowerOff(member), delay + ttl / 2, 3 * ttl);
        }
    }

    private Fault fault(String member) {
        return switch (random().nextInt(setup.guarded() ? 9 : 7)) {
            case 0, 1, 2 -> new Fault.Isolate(member, false);
            case 3 -> new Fault.CutFromStore(member, Fault.Direction.BOTH);
            case 4, 5 -> new Fault.PowerOff(member);
            case 6 -> new Fault.CrashPostgres(member);
            case 7 -> new Fault.KillAgent(member);
            default -> new Fault.FreezeAgent(member);
        };
    }

    private void inject(Fault fault, long inNanos, long lastsNanos) {
        faults.schedule(List.of(new FaultPlan.Entry(inNanos, lastsNanos, fault)));
    }

    private RandomGenerator random() {
        return world.scheduler().random();
    }
}
