package io.tamada.ha.policy;

import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.ScheduledRestart;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.policy.questions.Situation;
import io.tamada.ha.policy.questions.WaitAlarms;
import io.tamada.ha.policy.questions.recovery.LocalProblems;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.policy.rules.agent.AgentShutdownRules;
import io.tamada.ha.policy.rules.agent.CommonRules;
import io.tamada.ha.policy.rules.agent.RequestRules;
import io.tamada.ha.policy.rules.agent.RoutineWork;
import io.tamada.ha.policy.rules.agent.TaskRules;
import io.tamada.ha.policy.rules.bootstrap.BootstrapRules;
import io.tamada.ha.policy.rules.bootstrap.DuplicateNameRules;
import io.tamada.ha.policy.rules.bootstrap.IdentityRules;
import io.tamada.ha.policy.rules.bootstrap.InterruptedWorkRules;
import io.tamada.ha.policy.rules.election.ElectionRules;
import io.tamada.ha.policy.rules.leader.LeaderRules;
import io.tamada.ha.policy.rules.lease.LeaseRules;
import io.tamada.ha.policy.rules.lease.LeaseVerification;
import io.tamada.ha.policy.rules.lease.OutageRules;
import io.tamada.ha.policy.rules.recovery.ConnectionRules;
import io.tamada.ha.policy.rules.recovery.RecoveryRules;
import io.tamada.ha.policy.rules.standby.FollowerRules;
import io.tamada.ha.policy.rules.upgrade.UpgradeRules;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// The failover policy. It maps an observation to the next action.
///
/// This is a pure function without I/O, clock, randomness, logging or state. Every branch is a
/// [Rule].
public final class HaPolicy {

    /// Creates the policy. It has no settings; all input is in the observation.
    public HaPolicy() {
        // Stateless.
    }

    /// Decides the next action. The caller must pass the returned memory in the next observation.
    public Step decide(Observation seen) {
        DecisionContext d = new DecisionContext(seen);
        PolicyStateUpdater.update(d);
        Decision upgrade = UpgradeRules.decideWhileSuspended(d);
        if (upgrade != null) {
            return d.step(upgrade instanceof Decision.Hold hold ? shortenWait(d, hold) : upgrade);
        }
        Situation situation = Situation.of(seen);
        Decision decision = unlessPaused(d, decide(d, situation));
        if (!(decision instanceof Decision.Hold hold)) {
            return d.step(decision);
        }
        Decision routine = RoutineWork.whileWaiting(d, situation, hold);
        if (routine != null) {
            return d.step(unlessPaused(d, routine));
        }
        Decision upgradeDecision = UpgradeRules.decideInBackground(d, hold);
        if (!(upgradeDecision instanceof Decision.Hold upgradeWait)) {
            return d.step(upgradeDecision);
        }
        d.memory.waits = d.memory.waits.waits(seen, WaitAlarms.isWait(d, hold.rule()));
        Finding missingWalAlarm =
                LocalProblems.ofMissingWal(seen, d.memory.standby.clonedForWalNanos());
        if (missingWalAlarm != null) {
            d.alarm(missingWalAlarm);
        }
        return d.step(shortenWait(d, upgradeWait));
    }

    private static Decision decide(DecisionContext d, Situation situation) {
        Decision duplicate = DuplicateNameRules.decide(d);
        if (duplicate != null) {
            return duplicate;
        }
        LocalPostgres postgres = d.seen.postgres();
        return switch (situation) {
            case Situation.Leaving(var view) -> new AgentShutdownRules(d, view).decide();
            case Situation.DcsUnreachable(String problem) -> new OutageRules(d, problem).decide();
            case Situation.Busy(var view, var task, var elapsed) ->
                    d.first(
                            new LeaseRules(d, view)::decide,
                            new TaskRules(d, view, task, elapsed)::decide);
            case Situation.Bootstrapping(var view) -> new BootstrapRules(d, view).proceed();
            case Situation.NoData(var view, String problem) ->
                    d.first(
                            new LeaseRules(d, view)::decide,
                            () -> postgres.isUp() ? null : CommonRules.configure(d),
                            new RequestRules(d, view)::decide,
                            () -> InterruptedWorkRules.decide(d, view),
                            () -> new BootstrapRules(d, view).decide(problem));
            case Situation.Down(var view, var stopped) ->
                    d.first(
                            new LeaseRules(d, view)::decide,
                            () -> CommonRules.configure(d),
                            new RequestRules(d, view)::decide,
                            () -> InterruptedWorkRules.decide(d, view),
                            new IdentityRules(d, view)::decide,
                            new LeaseVerification(d, view)::decide,
                            new RecoveryRules(d, view, stopped)::decide);
            case Situation.Leading(var view, var lease) ->
                    d.first(
                            new LeaseRules(d, view)::decide,
                            new IdentityRules(d, view)::decide,
                            new LeaseVerification(d, view)::decide,
                            () -> ConnectionRules.decide(d, view),
                            () -> CommonRules.completeShutdown(d),
                            new LeaderRules(d, view, lease)::decide,
                            new RequestRules(d, view)::decide,
                            new LeaderRules(d, view, lease)::routine);
            case Situation.Following(var view, var leader) ->
                    d.first(
                            new LeaseRules(d, view)::decide,
                            new IdentityRules(d, view)::decide,
                            new FollowerRules(d, view, leader)::fence,
                            new RequestRules(d, view)::decide,
                            () -> ConnectionRules.decide(d, view),
                            () -> CommonRules.completeShutdown(d),
                            new FollowerRules(d, view, leader)::follow,
                            new FollowerRules(d, view, leader)::routine);
            case Situation.Leaderless(var view) ->
                    d.first(
                            new LeaseRules(d, view)::decide,
                            new IdentityRules(d, view)::decide,
                            new RequestRules(d, view)::decide,
                            () -> ConnectionRules.decide(d, view),
                            () ->
                                    postgres.mayAcceptWrites()
                                            ? null
                                            : CommonRules.completeShutdown(d),
                            new ElectionRules(d, view)::decide);
        };
    }

    /// Shortens a wait so that the member can act before its lease or failsafe consent expires, and
    /// before a scheduled action.
    private static Decision.Hold shortenWait(DecisionContext d, Decision.Hold hold) {
        Duration atMost = hold.atMost();
        Duration left = d.writeTimeLeft();
        if (!d.authority().isNone() && d.seen.isWritable()) {
            atMost = Durations.shorter(atMost, left.minus(LeaseMargins.stop(d.effectiveTtl())));
            // A loop_wait that is valid for the ttl may leave no time to request failsafe consent
            // once the watchdog's margin is subtracted.
            if (d.seen.watchdogMargin().isPositive()) {
                atMost = Durations.shorter(atMost, d.effectiveTtl().dividedBy(3));
            }
        }
        Instant planned = nextScheduledTime(d);
        if (planned != null && planned.isAfter(d.seen.wall())) {
            atMost = Durations.shorter(atMost, Duration.between(d.seen.wall(), planned));
        }
        return atMost.equals(hold.atMost())
                ? hold
                : new Decision.Hold(
                        hold.rule(), atMost.compareTo(MIN_WAIT) < 0 ? MIN_WAIT : atMost);
    }

    /// Returns the time of the next scheduled restart or switchover.
    private static @Nullable Instant nextScheduledTime(DecisionContext d) {
        if (d.paused()) {
            return null;
        }
        ScheduledRestart restart = d.memory.requests.scheduledRestart();
        Instant first = restart == null ? null : restart.at();
        if (d.seen.lease() != null
                && d.seen.viewOrEmpty().failover()
                        instanceof Versioned(FailoverRequest.Switchover request, _)
                && request.scheduledAt() instanceof FailoverRequest.Schedule(_, Instant at)
                && at != null
                && (first == null || at.isBefore(first))) {
            first = at;
        }
        return first;
    }

    private static final Duration MIN_WAIT = Duration.ofMillis(50);

    private static Decision unlessPaused(DecisionContext d, Decision decision) {
        boolean acts =
                decision instanceof Decision.Begin
                        || decision instanceof Decision.Fence
                        || decision instanceof Decision.Cancel;
        return !acts || d.permits(decision.rule())
                ? decision
                : d.hold(Rule.WAIT_FOR_RESUME, decision.rule().label());
    }
}
