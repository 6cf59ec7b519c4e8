package io.tamada.ha.policy.rules.upgrade;

import io.tamada.ha.OperatorRequest;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.policy.CoordinationStep;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Durations;
import io.tamada.ha.policy.LeaseMargins;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.StoreAnswer;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.policy.questions.DuplicateName;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.policy.rules.agent.AgentShutdownRules;
import io.tamada.ha.policy.rules.bootstrap.DuplicateNameRules;
import io.tamada.ha.policy.rules.leader.LeaderRules;
import io.tamada.ha.policy.rules.lease.Demotion;
import io.tamada.ha.policy.rules.lease.OutageRules;
import io.tamada.ha.policy.state.UpgradeState;
import io.tamada.ha.policy.state.UpgradeState.Activity.Kind;
import io.tamada.ha.upgrade.LocalState;
import io.tamada.ha.upgrade.Stage;
import io.tamada.ha.upgrade.UpgradeRecord;
import io.tamada.ha.upgrade.UpgradeRecord.Phase;
import io.tamada.ha.upgrade.UpgradeTask;
import io.tamada.ha.upgrade.UpgradeView;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Decides what a member does about a major upgrade.
///
/// The point of no return is the write of [Phase#OPENING] to the upgrade record. Before it, any
/// member may roll the upgrade back and nothing is lost. After it, a member with the old data
/// becomes the leader only in a takeover, which first stops the other version on all members.
public final class UpgradeRules {
    private final DecisionContext d;
    private final ClusterView view;
    private final UpgradeActions act;
    private final UpgradeView upgrade;

    private UpgradeRules(DecisionContext d, ClusterView view) {
        this.d = d;
        this.view = view;
        act = new UpgradeActions(d, view);
        upgrade = d.seen.upgrade();
    }

    /// Decides in place of the failover rules while the upgrade suspends them.
    ///
    /// @return null if the failover rules are not suspended
    public static @Nullable Decision decideWhileSuspended(DecisionContext d) {

        if (!d.memory.upgrade.suspended()) {
            return null;
        }
        Decision decision = new UpgradeRules(d, d.seen.viewOrEmpty()).suspended();
        return decision.rule() == Rule.MAJOR_UPGRADE
                ? d.withMessage(decision, d.memory.upgrade.activity().text())
                : decision;
    }

    /// Decides when the failover rules have nothing left to do.
    ///
    /// @return an action, or the given wait, possibly shortened
    public static Decision decideInBackground(DecisionContext d, Decision.Hold hold) {
        ClusterView view = d.seen.view();
        UpgradeView upgrade = d.seen.upgrade();
        if (view == null
                || d.seen.leaving()
                || DuplicateName.isTaken(d.seen)
                || (upgrade.record() == null && !upgrade.isLeftOver())) {
            return hold;
        }
        Decision own = new UpgradeRules(d, view).background(hold.rule() == Rule.LEADS);
        if (own == null) {
            d.memory.upgrade = d.memory.upgrade.withActivity(d.seen, Kind.WORKS, "");
            return hold;
        }
        return own instanceof Decision.Hold(_, Duration atMost)
                ? new Decision.Hold(hold.rule(), Durations.shorter(atMost, hold.atMost()))
                : own;
    }

    private @Nullable Decision background(boolean leads) {
        UpgradeRecord record = upgrade.record();
        return d.firstIfAny(
                this::abandon,
                () -> trackFencing(leads),
                this::superviseStep,
                this::leftover,
                () ->
                        record == null || upgrade.isLeftOver()
                                ? null
                                : new UpgradeBackgroundRules(d, act, record, leads).decide());
    }

    private Decision suspended() {
        if (!upgrade.suspendsFailover()) {
            return resume();
        }
        return d.first(
                () -> DuplicateNameRules.decide(d),
                this::leave,
                this::refuseRequest,
                this::outage,
                this::fence,
                this::abandon,
                () -> trackFencing(false),
                this::superviseStep,
                this::leftover,
                this::phase);
    }

    /// Hands control back to the failover rules. A lease that was acquired without an election is
    /// dropped, and must be reacquired as after a restart of the agent.
    private Decision resume() {
        if (d.seen.lease() != null
                && d.memory.lease.needsVerification()
                && !d.seen.postgres().mayAcceptWrites()) {
            return d.coordinate(Rule.UPGRADE_RELEASES, new CoordinationStep.Abandon());
        }
        d.memory.upgrade = d.memory.upgrade.resumed();
        d.memory.forgetData();
        return d.holdFor(UpgradeActions.AT_ONCE, Rule.UPGRADE_RESUMES_FAILOVER);
    }

    /// Shuts the agent down without publishing a WAL position, which may belong to the other major
    /// version.
    private @Nullable Decision leave() {
        if (!d.seen.leaving()) {
            return null;
        }
        Decision usual = new AgentShutdownRules(d, null).decide();
        return usual.rule() == Rule.LEAVE_RELEASES ? d.release(Rule.LEAVE_RELEASES, null) : usual;
    }

    private @Nullable Decision refuseRequest() {
        String why = "major upgrade already in progress";
        return d.seen.requests().isEmpty()
                ? null
                : d.withMessage(
                        new Decision.Answer(
                                Rule.REFUSE_REQUEST,
                                d.seen.requests().getFirst().id(),
                                new OperatorRequest.Outcome.Refused(
                                        OperatorRequest.Reason.BUSY, why)),
                        why);
    }

    /// Handles an unreachable DCS. A primary is kept running or stopped as usual, but no server is
    /// started to serve reads.
    private @Nullable Decision outage() {
        if (!(d.seen.store() instanceof StoreAnswer.Silent(String problem))) {
            d.memory.steppingDown = null;
            return null;
        }
        return d.seen.isWritable()
                ? new OutageRules(d, problem).decide()
                : act.blocked("the DCS is unreachable", UpgradeActions.SOON);
    }

    /// Ensures in every phase that a server accepts writes only while it holds the lease and
    /// fencing is active.
    private @Nullable Decision fence() {
        boolean mine = view.leader().isHeldBy(d.me());
        if (d.seen.lease() != null && !mine) {
            return d.coordinate(Rule.LEASE_GONE, new CoordinationStep.Abandon());
        }
        if (!d.seen.isWritable() || d.paused()) {
            return null;
        }
        if (d.seen.lease() != null) {
            return d.seen.task() instanceof TaskView.Running
                    ? null
                    : LeaderRules.activateFencing(d);
        }
        if (mine && d.hasNotFired(Rule.UPGRADE_ACQUIRES)) {
            return act.acquire();
        }
        return d.writeTimeLeft().compareTo(LeaseMargins.stop(d.effectiveTtl())) <= 0
                        && d.hasNotFired(Rule.FENCE_WITHOUT_LEASE)
                ? Demotion.fence(d, Rule.FENCE_WITHOUT_LEASE)
                : null;
    }

    /// Rolls back an upgrade that has not reached the point of no return, if its leader has lost
    /// the lease or the cluster is paused. In maintenance mode an operator may start a server
    /// manually, which would make the shutdown checkpoint outdated.
    private @Nullable Decision abandon() {
        UpgradeRecord record = upgrade.record();
        if (record == null || !record.phase().isTentative()) {
            return null;
        }
        MemberName leader = record.plan().leader();
        // Until it has reported its shutdown, the primary may still run under a lease whose key has
        // vanished.
        boolean mayRun =
                record.phase() == Phase.STOPPING
                        && !d.me().equals(leader)
                        && view.isLeaderless()
                        && !act.haveOtherLeasesExpired();
        if (!view.leader().isHeldBy(leader) && !mayRun) {
            return act.abandon(record, leader + " has lost the leader lease");
        }
        return d.paused() ? act.abandon(record, "the cluster was paused") : null;
    }

    /// Records in the upgrade record whether fencing is suspended, for as long as a takeover is
    /// possible. Maintenance mode disarms the lease guard, and an agent that is stopped then leaves
    /// its server running.
    private @Nullable Decision trackFencing(boolean leads) {
        UpgradeRecord record = upgrade.record();
        if (record == null || record.newId() == null || record.unfenced() == d.paused()) {
            return null;
        }
        boolean matters =
                !record.phase().isFinal()
                        || upgrade.suspendsFailover()
                        || act.local().systemId() == null;
        return (d.paused() ? matters : leads)
                ? act.write(
                        Rule.UPGRADE_REPORTS,
                        record.unfenced(d.paused()),
                        d.paused() ? "that fencing is paused" : "that the primary is fenced")
                : null;
    }

    /// Waits for the running step, and cancels a long one if the phase has changed, as in a
    /// rollback.
    private @Nullable Decision superviseStep() {
        UpgradeView.Run run = upgrade.running();
        if (run == null) {
            return null;
        }
        UpgradeTask task = run.step().task();
        boolean overtaken =
                switch (task) {
                    case PREPARE, CONVERT, LINK, ANNOUNCE, ANALYZE ->
                            !UpgradeState.phaseOf(run.step().record())
                                    .equals(d.memory.upgrade.phase());
                    default -> false;
                };
        return overtaken && !run.cancelled()
                ? d.withMessage(new Decision.CancelStep(Rule.UPGRADE_CANCELS), task.title())
                : UpgradeActions.nextCycleAfter(d.loopWait());
    }

    /// Handles the files of an upgrade that the record does not describe.
    private @Nullable Decision leftover() {
        UpgradeRecord record = upgrade.record();
        if (upgrade.orphaned()) {
            return act.run(UpgradeTask.FORGET);
        }
        if (!upgrade.isLeftOver()) {
            return null;
        }
        if (act.stage() == Stage.PREPARED || upgrade.isRolledBack()) {
            return undo();
        }
        return act.stage() == Stage.JOINED
                        && record != null
                        && record.plan().oldId().equals(act.local().systemId())
                ? act.run(UpgradeTask.CLEAN_UP)
                : null;
    }

    private Decision undo() {
        return act.run(
                act.local().work() != null && act.stage().isUnchanged()
                        ? UpgradeTask.DISCARD
                        : UpgradeTask.RESTORE);
    }

    private Decision phase() {
        UpgradeRecord record = upgrade.record();
        String error = act.local().error();
        if (record == null || upgrade.isLeftOver() || error != null) {
            return d.first(
                    act::stopAndReleaseLease,
                    () ->
                            act.blocked(
                                    Objects.requireNonNullElse(
                                            error,
                                            "the DCS has no record of this member's upgrade, so its data may be outdated"),
                                    UpgradeActions.SOON));
        }
        if (act.stage() == Stage.LEAVING
                || act.stage() == Stage.RESTORING
                || record.phase() == Phase.ROLLED_BACK) {
            return rolledBack(record);
        }
        boolean held =
                record.phase() == Phase.UPGRADED
                        && act.stage() == Stage.PARKED
                        && d.me().equals(record.plan().held());
        if (d.paused() && !(held && !view.isLeaderless())) {
            return act.paused();
        }
        UpgradeStandbyRules standby = new UpgradeStandbyRules(d, act, record);
        TakeoverRules takeover = new TakeoverRules(d, act, record);
        boolean leads = d.me().equals(record.plan().leader());
        return switch (record.phase()) {
            case STOPPING, CONVERTING ->
                    leads ? new ConversionRules(d, act, record).decide() : standby.awaitLeader();
            case OPENING -> leads ? takeover.open() : standby.awaitLeader();
            case UPGRADED, FINISHED -> standby.join();
            case REVERTING, RESUMING -> takeover.decide();
            case PREPARING, ROLLED_BACK -> act.await("the leader");
        };
    }

    /// Undoes the upgrade on this member. Upgraded data stays in place until there is a primary to
    /// clone. A member that gets its old data back keeps its lease.
    private Decision rolledBack(UpgradeRecord record) {
        boolean losesData = !record.isLossless() && upgrade.hasNewVersion();
        return d.first(
                () ->
                        losesData || act.failure(UpgradeTask.RESTORE) != null
                                ? act.stopAndReleaseLease()
                                : null,
                () ->
                        losesData && act.stage().isConsistent()
                                ? d.firstIfAny(
                                        () -> act.stop(Rule.UPGRADE_STOPS, UpgradeActions.STOP),
                                        () -> d.paused() ? act.paused() : null,
                                        () ->
                                                act.hasPrimary() || hasOldData()
                                                        ? null
                                                        : act.await(
                                                                "a primary with the old version"))
                                : null,
                this::undo);
    }

    private boolean hasOldData() {
        LocalState.Work work = act.local().work();
        return work != null && !work.hasConsumedOldData();
    }
}
