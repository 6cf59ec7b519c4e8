package io.tamada.ha.policy;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.Problem;
import io.tamada.ha.model.ScheduledRestart;
import io.tamada.ha.policy.agent.CommonRules;
import io.tamada.ha.policy.agent.LeavingRules;
import io.tamada.ha.policy.agent.Pause;
import io.tamada.ha.policy.agent.RequestRules;
import io.tamada.ha.policy.agent.RoutineWork;
import io.tamada.ha.policy.agent.TaskRules;
import io.tamada.ha.policy.agent.Waits;
import io.tamada.ha.policy.bootstrap.BootstrapRules;
import io.tamada.ha.policy.bootstrap.DuplicateName;
import io.tamada.ha.policy.bootstrap.IdentityRules;
import io.tamada.ha.policy.bootstrap.InterruptedWorkRules;
import io.tamada.ha.policy.election.ElectionRules;
import io.tamada.ha.policy.leader.LeaderRules;
import io.tamada.ha.policy.lease.LeaseRules;
import io.tamada.ha.policy.lease.LeaseVerification;
import io.tamada.ha.policy.lease.OutageRules;
import io.tamada.ha.policy.recovery.ConnectionRules;
import io.tamada.ha.policy.recovery.Problems;
import io.tamada.ha.policy.recovery.RecoveryRules;
import io.tamada.ha.policy.standby.FollowerRules;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// The failover policy. It maps an observation to the next action.
///
/// This is a pure function without I/O, clock, randomness, logging or state. Every branch is a
/// [Rule].
public final class HaPolicy {

    private final LeavingRules leaving = new LeavingRules();
    private final OutageRules outage = new OutageRules();
    private final TaskRules tasks = new TaskRules();
    private final BootstrapRules bootstrap = new BootstrapRules();
    private final IdentityRules identity = new IdentityRules();
    private final RecoveryRules recovery = new RecoveryRules();
    private final LeaderRules leader = new LeaderRules();
    private final FollowerRules follower = new FollowerRules();
    private final ElectionRules election = new ElectionRules();
    private final RequestRules requests = new RequestRules();
    private final LeaseRules lease = new LeaseRules();

    /// Creates the policy. It has no settings; all input is in the observation.
    public HaPolicy() {
        // Stateless.
    }

    /// Decides the next action. The caller must pass the returned memory in the next observation.
    public Step decide(Observation seen) {
        DecisionContext d = new DecisionContext(seen);
        PolicyStateUpdater.update(d);
        Situation situation = Situation.of(seen);
        Decision decision = Pause.enforced(d, decide(d, situation));
        if (!(decision instanceof Decision.Hold hold)) {
            return d.step(decision);
        }
        Decision routine = RoutineWork.during(d, situation, hold);
        if (routine != null) {
            return d.step(Pause.enforced(d, routine));
        }
        Waits.holds(d, hold.rule());
        Problem lacking = Problems.ofMissingWal(seen, d.memory.standby.clonedForWalNanos());
        if (lacking != null) {
            d.warn("ALARM: " + lacking.text());
        }
        return d.step(shortened(d, hold));
    }

    private Decision decide(DecisionContext d, Situation situation) {
        Decision duplicate = DuplicateName.decide(d);
        if (duplicate != null) {
            return duplicate;
        }

        return switch (situation) {
            case Situation.Leaving s -> leaving.decide(d, s);
            case Situation.StoreSilent s -> outage.decide(d, s);
            case Situation.Busy s ->
                    first(() -> lease.decide(d, s.view()), () -> tasks.decide(d, s));
            case Situation.Bootstrapping s -> bootstrap.proceed(d, s);
            case Situation.NoData s ->
                    first(
                            () -> lease.decide(d, s.view()),
                            () -> d.seen.postgres().isUp() ? null : CommonRules.configure(d),
                            () -> requests.decide(d, s.view()),
                            () -> InterruptedWorkRules.decide(d, s.view()),
                            () -> bootstrap.decide(d, s));
            case Situation.Down s ->
                    first(
                            () -> lease.decide(d, s.view()),
                            () -> CommonRules.configure(d),
                            () -> requests.decide(d, s.view()),
                            () -> InterruptedWorkRules.decide(d, s.view()),
                            () -> identity.decide(d, s.view()),
                            () -> LeaseVerification.decide(d, s.view()),
                            () -> recovery.decide(d, s));
            case Situation.Leading s ->
                    first(
                            () -> lease.decide(d, s.view()),
                            () -> identity.decide(d, s.view()),
                            () -> LeaseVerification.decide(d, s.view()),
                            () -> ConnectionRules.decide(d, s.view()),
                            () -> Waits.completeShutdown(d),
                            () -> leader.decide(d, s),
                            () -> requests.decide(d, s.view()),
                            () -> leader.routine(d, s));
            case Situation.Following s ->
                    first(
                            () -> lease.decide(d, s.view()),
                            () -> identity.decide(d, s.view()),
                            () -> follower.fence(d, s),
                            () -> requests.decide(d, s.view()),
                            () -> ConnectionRules.decide(d, s.view()),
                            () -> Waits.completeShutdown(d),
                            () -> follower.follow(d, s),
                            () -> follower.routine(d, s));
            case Situation.Leaderless s ->
                    first(
                            () -> lease.decide(d, s.view()),
                            () -> identity.decide(d, s.view()),
                            () -> requests.decide(d, s.view()),
                            () -> ConnectionRules.decide(d, s.view()),
                            () ->
                                    d.seen.postgres().mayAcceptWrites()
                                            ? null
                                            : Waits.completeShutdown(d),
                            () -> election.decide(d, s));
        };
    }

    /// Returns the first non-null decision. The last consideration must always return one.
    private static Decision first(Consideration... considerations) {
        for (Consideration consideration : considerations) {
            Decision decision = consideration.decide();
            if (decision != null) {
                return decision;
            }
        }
        throw new IllegalStateException("no rule produced a decision");
    }

    @FunctionalInterface
    private interface Consideration {
        @Nullable Decision decide();
    }

    /// Shortens a wait so that the member can act before its lease or failsafe consent expires, and
    /// before a scheduled action.
    private static Decision.Hold shortened(DecisionContext d, Decision.Hold hold) {
        Duration atMost = hold.atMost();
        Duration left = d.entitledFor();
        if (!d.authority().isNone() && d.seen.postgres().mayAcceptWrites()) {
            atMost = DecisionContext.shorter(atMost, left.minus(LeaseMargins.stop(d.ttl())));
        }
        Instant planned = planned(d);
        if (planned != null && planned.isAfter(d.seen.wall())) {
            atMost = DecisionContext.shorter(atMost, Duration.between(d.seen.wall(), planned));
        }
        return atMost.equals(hold.atMost())
                ? hold
                : new Decision.Hold(
                        hold.rule(), atMost.compareTo(SHORTEST) < 0 ? SHORTEST : atMost);
    }

    /// Returns the time of the next scheduled restart or switchover.
    private static @Nullable Instant planned(DecisionContext d) {
        if (d.paused()) {
            return null;
        }
        ScheduledRestart restart = d.memory.requests.scheduledRestart();
        Instant first = restart == null ? null : restart.at();
        if (d.seen.lease() != null
                && d.seen.store() instanceof StoreAnswer.Seen(ClusterView view)
                && view.failover() != null
                && view.failover().value()
                        instanceof
                        FailoverRequest.Switchover(_, _, FailoverRequest.Schedule(_, Instant at), _)
                && at != null
                && (first == null || at.isBefore(first))) {
            first = at;
        }
        return first;
    }

    private static final Duration SHORTEST = Duration.ofMillis(50);
}
