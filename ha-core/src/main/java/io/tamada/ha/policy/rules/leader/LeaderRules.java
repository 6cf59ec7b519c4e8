package io.tamada.ha.policy.rules.leader;

import static io.tamada.ha.policy.state.SteppingDown.Why.FAILED_POSTGRES;

import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.HeldLease;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.health.internal.Eligibility;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Revision;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Durations;
import io.tamada.ha.policy.LeaseMargins;
import io.tamada.ha.policy.Outcome;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.policy.questions.SiteHandover;
import io.tamada.ha.policy.questions.election.FailoverRequests;
import io.tamada.ha.policy.questions.election.Timelines;
import io.tamada.ha.policy.questions.recovery.ConnectionFailures;
import io.tamada.ha.policy.questions.standby.Upstreams;
import io.tamada.ha.policy.questions.sync.SyncStep;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.policy.rules.agent.CommonRules;
import io.tamada.ha.policy.rules.lease.Demotion;
import io.tamada.ha.policy.rules.recovery.ConnectionRules;
import io.tamada.ha.policy.rules.recovery.RewindRules;
import io.tamada.ha.policy.rules.recovery.StorageRules;
import io.tamada.ha.policy.rules.standby.StandbyWithoutWalRules;
import io.tamada.ha.policy.rules.sync.SyncGuarantee;
import io.tamada.ha.policy.rules.sync.SyncRules;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.PostgresTask.Stop;
import io.tamada.ha.port.TaskResult;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Rules for the lease holder with a running server: promote, maintain the cluster state, switch
/// over or step down.
public record LeaderRules(DecisionContext d, ClusterView view, HeldLease lease) {

    private static final Duration SOON = Duration.ofMillis(500);
    private static final Duration VERY_SOON = Duration.ofMillis(100);
    private static final Duration USUAL_CONFIRMATION_TIME = Duration.ofSeconds(2);
    private static final Duration PROMOTE_LIMIT = Duration.ofSeconds(60);

    /// After this many failed attempts the lease is released. The server is stopped first, because
    /// it may still complete a requested promotion.
    private static final int PROMOTIONS_MAX = 3;

    private static final Duration LOGIN_RETRY_INTERVAL = Duration.ofSeconds(2);

    public @Nullable Decision decide() {
        return switch (d.seen.postgres()) {
            case LocalPostgres.Primary p ->
                    d.standbyCluster() && d.permits(Rule.DEMOTE_CLUSTER)
                            ? demoteCluster()
                            : primary(p);
            case LocalPostgres.Standby standby -> standby(standby);
            case LocalPostgres.Starting starting -> starting(starting);
            case LocalPostgres.Unresponsive u -> unresponsive(u);
            case LocalPostgres.Stopping _ -> d.holdFor(Duration.ofMillis(200), Rule.LEADER_STOPS);
            case LocalPostgres.NoData _, LocalPostgres.Stopped _ ->
                    d.holdFor(SOON, Rule.LEADER_STOPS);
        };
    }

    // ---- primary

    private @Nullable Decision primary(LocalPostgres.Primary p) {
        d.memory.steppingDown = null;
        return d.firstIfAny(
                () -> activateFencing(d),
                () -> StorageRules.handOver(d, view),
                () -> SwitchoverRules.decide(d, view, p.position()));
    }

    /// Activates fencing before a server is promoted or started as a primary. If a watchdog is
    /// required, the server never runs as a primary without it.
    public static @Nullable Decision activateFencing(DecisionContext d) {
        if (!d.permits(Rule.GUARD)) {
            return d.hasNotFired(Rule.GUARD_OFF_IN_PAUSE)
                    ? d.withMessage(new Decision.Guard(Rule.GUARD_OFF_IN_PAUSE, false))
                    : null;
        }
        if (d.hasNotFired(Rule.GUARD)) {
            return d.withMessage(new Decision.Guard(Rule.GUARD, true));
        }
        if (!(d.outcome(Rule.GUARD) instanceof Outcome.OfGuard(boolean ok)) || ok) {
            return null;
        }
        if (d.seen.postgres().mayAcceptWrites()) {
            return Demotion.stepDown(d, FAILED_POSTGRES, Rule.DEMOTE_WITHOUT_WATCHDOG);
        }
        return d.release(Rule.NO_PROMOTION_WITHOUT_WATCHDOG, null);
    }

    /// Stops the primary, because the cluster was reconfigured as a standby cluster.
    private Decision demoteCluster() {
        Decision record = SiteHandoverRules.begin(d, view);
        if (record != null) {
            return record;
        }
        d.memory.rewind = d.memory.rewind.requireComparison();
        var stop = new Stop(Stop.Mode.FAST, true, null, Stop.Reason.DEMOTE_CLUSTER);
        return d.begin(Rule.DEMOTE_CLUSTER, stop);
    }

    // ---- standby

    private @Nullable Decision standby(LocalPostgres.Standby standby) {
        if (d.standbyCluster()) {
            return standbyLeader(standby);
        }
        if (d.paused()) {
            FailoverRequest request = FailoverRequests.dueRequest(d, view);
            boolean asked =
                    (request != null && d.me().equals(request.target()))
                            || d.memory.election.wonRequest() != null;
            if (!asked) {
                return d.first(
                        () -> TimelineRules.withdraw(d, view),
                        () -> d.release(Rule.RELEASE_NOT_PRIMARY_IN_PAUSE, null));
            }
        }
        if (d.seen.task() instanceof TaskView.Ended(PostgresTask.Promote _, var result)
                && result instanceof TaskResult.Failed(String problem, boolean retry)) {
            int failures = d.memory.leader.failedPromotions();
            if (failures >= PROMOTIONS_MAX) {
                d.memory.election = d.memory.election.withBackoff(d.seen, true);
                return Demotion.stepDown(
                        d, FAILED_POSTGRES, Rule.CANNOT_PROMOTE, failures, problem);
            }
            return retry ? d.holdFor(SOON, Rule.PROMOTE_FAILED, problem) : cancelPromotion(problem);
        }
        if (d.memory.election.isBackingOffAt(d.seen.now())) {
            return cancelPromotion("pre_promote");
        }
        Duration left = lease.remainingAt(d.seen.now());
        if (left.compareTo(LeaseMargins.promotion(d.effectiveTtl())) < 0) {
            return d.holdFor(SOON, Rule.LEASE_TOO_SHORT_TO_PROMOTE, left.toMillis());
        }
        return d.first(
                () -> activateFencing(d),
                () -> TimelineRules.reserve(d, view, standby),
                new SyncRules(d, view)::beforePromotion,
                () -> promote(Timelines.skipped(view, standby)));
    }

    private Decision promote(List<Timeline> skipped) {
        d.memory.rewind = d.memory.rewind.clearSuspicion();
        return d.begin(Rule.PROMOTE, new PostgresTask.Promote(lease, PROMOTE_LIMIT, skipped));
    }

    /// Cancels the promotion and releases the lease. `/sync` is restored only if this was the first
    /// attempt, because an earlier attempt may have left a pending promotion request.
    private Decision cancelPromotion(String problem) {
        return d.first(
                () ->
                        d.memory.leader.failedPromotions() == 1
                                ? StalledPromotion.restoreSyncKey(d, view)
                                : null,
                () -> TimelineRules.withdraw(d, view),
                () -> d.release(Rule.PRE_PROMOTE_FAILED, null, problem));
    }

    /// Leads a standby cluster by streaming from the remote source.
    private @Nullable Decision standbyLeader(LocalPostgres.Standby standby) {
        StandbyWithoutWalRules.repair(d, view, null);
        Upstream wanted = Upstreams.wanted(d, view, d.me());
        if (!wanted.equals(standby.upstream()) || !d.memory.leader.isStandbyLeader()) {
            Outcome tried = d.outcome(Rule.FOLLOW_REMOTE);
            d.memory.leader =
                    d.memory.leader.withStandbyLeader(
                            tried instanceof Outcome.OfOrder(OrderResult.Done _));
            if (tried == null) {
                d.memory.rewind = d.memory.rewind.requireComparison();
                return d.operate(Rule.FOLLOW_REMOTE, new PostgresOrder.Follow(wanted, true));
            }
            if (tried instanceof Outcome.OfOrder(OrderResult.NeedsRestart _)) {
                return d.begin(
                        Rule.FOLLOW_REMOTE_BY_RESTART,
                        new PostgresTask.Restart(wanted, d.startTimeout()));
            }
        }
        // Handle a switchover first: data that cannot be repaired here needs another leader.
        Decision request = SwitchoverRules.decide(d, view, standby.position());
        return request != null ? request : RewindRules.decide(d, view, null);
    }

    // ---- starting or unresponsive

    private Decision starting(LocalPostgres.Starting starting) {
        Decision handOver =
                d.firstIfAny(
                        () -> StorageRules.handOver(d, view),
                        () -> starting.standby() ? StalledPromotion.duringStart(d, view) : null);
        if (handOver != null) {
            return handOver;
        }
        // The timeout of a restart request is absolute. Otherwise only time without progress
        // counts.
        Duration requested = d.memory.start.timeout();
        Duration configured = d.seen.settings().primaryStartTimeout();
        Duration left =
                requested != null
                        ? requested.minus(starting.elapsed())
                        : configured.minus(d.timeWithoutProgress(starting.elapsed()));
        if (!d.permits(Rule.START_TOO_SLOW) || left.isPositive()) {
            Decision request = SwitchoverRules.decide(d, view, view.status().optime());
            return request != null
                    ? request
                    : d.holdFor(SOON, Rule.STILL_STARTING, left.toSeconds());
        }
        boolean stalled =
                d.seen.health().progress() != null
                        && d.timeWithoutProgress(starting.elapsed()).compareTo(d.startTimeout())
                                >= 0;
        boolean recovers =
                configured.isZero()
                        && requested == null
                        && d.timeWithoutProgress(starting.elapsed()).compareTo(d.startTimeout())
                                < 0;
        return ConnectionRules.failOver(
                d,
                recovers
                        ? SuccessionRules.findAbleToCommit(d, view)
                        : SuccessionRules.findWithinLagLimit(d, view),
                Rule.START_TOO_SLOW,
                stalled && !starting.standby());
    }

    private Decision unresponsive(LocalPostgres.Unresponsive u) {
        // Every probe is a login attempt, and the server logs each rejected one.
        Duration pause =
                ConnectionFailures.mayNeedOtherSettings(d.seen)
                        ? Durations.shorter(LOGIN_RETRY_INTERVAL, d.loopWait())
                        : SOON;
        boolean promotes = !u.wasPrimary() && !d.standbyCluster();
        return d.first(
                () -> StorageRules.handOver(d, view),
                () -> u.wasPrimary() ? activateFencing(d) : null,
                () -> promotes ? StalledPromotion.decide(d, view, u.elapsed()) : null,
                () -> SwitchoverRules.decide(d, view, view.status().optime()),
                () -> d.holdFor(pause, Rule.UNRESPONSIVE, u.problem()));
    }

    // ---- every cycle

    /// The routine work of a leader in every HA cycle, if no other rule applies.
    public Decision routine() {
        return d.first(
                () -> clearWonRequest(d, view),
                this::restoreConfig,
                () -> SiteHandoverRules.confirm(d, view),
                () -> CommonRules.configureAndSyncSlots(d, view),
                () ->
                        d.seen.postgres() instanceof LocalPostgres.Primary p
                                ? primaryRoutine(p)
                                : new LeaderPublishRules(d, view).decide(),
                () ->
                        d.holdFor(
                                SiteHandover.isOpen(d.seen)
                                        ? Durations.shorter(LOGIN_RETRY_INTERVAL, d.loopWait())
                                        : d.loopWait(),
                                Rule.LEADS_STANDBY_CLUSTER));
    }

    private @Nullable Decision restoreConfig() {
        boolean lost =
                view.config() == null
                        && view.unreadConfig() == null
                        && !d.seen.ownConfig().root().isEmpty();
        return lost && d.hasNotFired(Rule.RESTORE_CONFIG)
                ? d.overwrite(Rule.RESTORE_CONFIG, new DcsEntry.Config(d.seen.ownConfig()))
                : null;
    }

    private Decision primaryRoutine(LocalPostgres.Primary p) {
        Decision withdrawn = SyncGuarantee.withdraw(d, view, p);
        if (withdrawn != null) {
            return withdrawn;
        }
        SyncRules sync = new SyncRules(d, view);
        SyncStep next = sync.next(p);
        LeaderPublishRules publish = new LeaderPublishRules(d, view);
        // The failsafe list is published first, because a synchronous standby cannot be promoted
        // unless it is in that list.
        Eligibility rules = Eligibility.of(view, d.seen.settings());
        boolean unlisted =
                next instanceof SyncStep.WriteKey(SyncState state)
                        && state.standbys().stream().anyMatch(rules::isOutOfFailsafe);
        return d.first(
                () -> unlisted ? publish.decide() : null,
                () -> sync.decide(next),
                // The checkpoint starts after the synchronous standbys are set, because the
                // checkpointer does not apply a new setting during this checkpoint.
                () ->
                        !p.checkpointed() && d.hasNotFired(Rule.CHECKPOINT_AFTER_PROMOTE)
                                ? d.operate(
                                        Rule.CHECKPOINT_AFTER_PROMOTE,
                                        new PostgresOrder.StartCheckpoint())
                                : null,
                publish::decide,
                () -> d.holdFor(nextCycleDelay(p, next), Rule.LEADS));
    }

    /// Returns the time until the next cycle. It is short while a standby's confirmation is
    /// pending, because commits may be blocked until the agent has seen it.
    private Duration nextCycleDelay(LocalPostgres.Primary p, SyncStep next) {
        boolean awaits = next instanceof SyncStep.Await;
        d.memory.waits = d.memory.waits.withSettled(d.seen, !awaits);
        if (d.memory.requests.postponesSwitchover()
                || (awaits && !d.hasLasted(d.memory.waits.unsettled(), USUAL_CONFIRMATION_TIME))) {
            return VERY_SOON;
        }
        return p.checkpointed() && next instanceof SyncStep.Settled
                ? d.loopWait()
                : Duration.ofSeconds(1);
    }

    /// Clears the request under which this member acquired the lease, but not a newer one.
    public static @Nullable Decision clearWonRequest(DecisionContext d, ClusterView view) {
        Revision won = d.memory.election.wonRequest();
        if (won == null) {
            return null;
        }
        Versioned<FailoverRequest> key = view.failover();
        if (key == null || !key.revision().equals(won)) {
            d.memory.election = d.memory.election.withWonRequest(null);
            return null;
        }
        return d.hasNotFired(Rule.CLEAR_WON_REQUEST)
                ? d.write(Rule.CLEAR_WON_REQUEST, new DcsEntry.Failover(null), Precondition.at(won))
                : null;
    }
}
