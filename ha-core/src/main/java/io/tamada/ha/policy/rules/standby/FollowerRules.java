package io.tamada.ha.policy.rules.standby;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Outcome;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.questions.election.TimelineOrigins;
import io.tamada.ha.policy.questions.election.Timelines;
import io.tamada.ha.policy.questions.standby.CopiedData;
import io.tamada.ha.policy.questions.standby.SharedHistory;
import io.tamada.ha.policy.questions.standby.Upstreams;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.policy.rules.agent.CommonRules;
import io.tamada.ha.policy.rules.agent.RestartTurnRules;
import io.tamada.ha.policy.rules.election.LeaderProbeRules;
import io.tamada.ha.policy.rules.leader.SiteHandoverRules;
import io.tamada.ha.policy.rules.lease.Demotion;
import io.tamada.ha.policy.rules.recovery.RewindRules;
import io.tamada.ha.policy.rules.slots.LogicalSlots;
import io.tamada.ha.policy.state.RewindState;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Rules for when another member is the leader: accept no writes, follow the correct upstream and
/// detect divergence.
public record FollowerRules(DecisionContext d, ClusterView view, MemberName leader) {

    private static final Duration SOON = Duration.ofSeconds(1);
    private static final Duration VERY_SOON = Duration.ofMillis(200);
    private static final Duration FAST_POLLING_TIME = Duration.ofSeconds(5);

    /// Fences a second primary, before all other follower rules. A server that is shutting down may
    /// still have clients that write.
    public @Nullable Decision fence() {
        return d.seen.postgres().mayAcceptWrites() && d.permits(Rule.FENCE_STALE_PRIMARY)
                ? Demotion.fence(d, Rule.FENCE_STALE_PRIMARY, leader)
                : null;
    }

    public @Nullable Decision follow() {
        if (TimelineOrigins.isUnauthorized(d.seen) && !d.seen.postgres().mayAcceptWrites()) {
            return d.hold(Rule.UNAUTHORIZED_TIMELINE_KEPT);
        }
        return switch (d.seen.postgres()) {
            case LocalPostgres.Standby standby -> standby(standby);
            case LocalPostgres.Starting starting -> starting(starting);
            case LocalPostgres.NoData _,
                    LocalPostgres.Stopped _,
                    LocalPostgres.Stopping _,
                    LocalPostgres.Primary _,
                    LocalPostgres.Unresponsive _ ->
                    null;
        };
    }

    /// Changes the upstream of a standby that is still starting. If it needs more WAL to become
    /// consistent, it would wait forever for an upstream that is no longer the leader.
    private @Nullable Decision starting(LocalPostgres.Starting starting) {
        Upstream wanted = Upstreams.wanted(d, view, leader);
        boolean waitsElsewhere =
                starting.standby()
                        && starting.upstream() != null
                        && !wanted.isNone()
                        && !wanted.equals(starting.upstream());
        if (!waitsElsewhere) {
            return new MissingWalRules(d, view, leader).decide();
        }
        boolean awaitsPromotion = scheduleComparison(wanted);
        boolean pending = d.memory.rewind.isPending() && d.hasNotFired(Rule.FOLLOW);
        return d.firstIfAny(
                () -> pending ? RewindRules.decide(d, view, leader) : null,
                () ->
                        awaitsPromotion || SharedHistory.needsComparisonFirst(d, wanted)
                                ? null
                                : changeUpstream(d, wanted));
    }

    private @Nullable Decision standby(LocalPostgres.Standby standby) {
        d.memory.election = d.memory.election.withFinalPositionFor(null);
        d.memory.steppingDown = null;
        d.memory.election = d.memory.election.withWonRequest(null);
        StandbyWithoutWalRules.repair(d, view, leader);
        Upstream wanted = Upstreams.wanted(d, view, leader);
        if (d.paused() && wanted.isNone()) {
            return null;
        }
        scheduleComparisonIfNeeded(standby);
        boolean moves = !wanted.equals(standby.upstream());
        boolean awaitsPromotion = moves && scheduleComparison(wanted);
        Decision rewind =
                d.memory.rewind.isUnresolved() ? RewindRules.decide(d, view, leader) : null;
        if (rewind instanceof Decision.Compare
                || (rewind instanceof Decision.Begin && d.permits(rewind.rule()))) {
            return rewind;
        }
        if (SharedHistory.isKnownDiverged(d, view) && !Upstream.none().equals(standby.upstream())) {
            return d.firstIfAny(() -> changeUpstream(d, Upstream.none()), () -> rewind);
        }
        if (rewind != null || (d.memory.rewind.divergence() != null && !d.standbyCluster())) {
            return rewind;
        }
        return d.firstIfAny(
                () -> RecoveryConflicts.endForCommits(d),
                () -> resumeReplay(standby),
                () ->
                        moves && (awaitsPromotion || SharedHistory.needsComparisonFirst(d, wanted))
                                ? awaitComparison()
                                : null,
                () ->
                        moves
                                ? changeUpstream(d, wanted)
                                : new MissingWalRules(d, view, leader).decide());
    }

    /// Schedules a timeline comparison before the upstream is changed, because the last comparison
    /// was with an earlier leader.
    ///
    /// @return whether the comparison must wait for the leader's promotion
    private boolean scheduleComparison(Upstream wanted) {
        if (wanted.isNone()
                || !d.hasNotFired(Rule.FOLLOW)
                || d.memory.rewind.isUnresolved()
                || SharedHistory.leaderKeyShowsAllWal(d, view)) {
            return false;
        }
        boolean promoted =
                RewindRules.canBeCompared(view, Upstreams.comparisonSource(d, view, leader));
        if (promoted) {
            d.memory.rewind = d.memory.rewind.requireComparison();
        }
        return !promoted;
    }

    private Decision awaitComparison() {
        // Polling is fast at first because commits may wait for this standby, but slow once a
        // comparison has run, because each one opens a connection to the leader.
        Duration again =
                d.hasNotFired(Rule.COMPARE_WITH_LEADER)
                                && !d.hasLasted(d.memory.waits.waiting(), FAST_POLLING_TIME)
                        ? VERY_SOON
                        : SOON;
        return d.first(
                () -> LeaderProbeRules.decide(d, view),
                () ->
                        d.holdFor(
                                LeaderProbeRules.shortenWait(d, again),
                                Rule.DIVERGENCE_UNKNOWN,
                                "timelines must be compared before streaming starts"));
    }

    /// Resumes paused WAL replay. PostgreSQL 14 and later pauses replay when a parameter is lower
    /// than on the primary. A delayed standby stays paused, because an operator pauses it to rescue
    /// data.
    private @Nullable Decision resumeReplay(LocalPostgres.Standby standby) {
        if (standby.replayPaused()
                && !d.seen.facts().delaysReplay()
                && standby.server().version() >= 140_000
                && d.permits(Rule.RESUME_REPLAY)
                && d.hasNotFired(Rule.RESUME_REPLAY)) {
            return d.operate(Rule.RESUME_REPLAY, new PostgresOrder.ResumeReplay());
        }
        return null;
    }

    /// Schedules a timeline comparison if the leader is on a newer timeline or another branch, or
    /// streaming does not start.
    private void scheduleComparisonIfNeeded(LocalPostgres.Standby standby) {
        // The leader's member key shows another branch even before the promotion. An open stream
        // does not disprove that, because a diverged standby receives the rest of its timeline
        // again and again.
        boolean elsewhere =
                Timelines.relationToLeader(view, d.seen.data().lineage(), standby.position())
                        .isDiverged();
        if ((standby.isStreaming() && !elsewhere) || d.memory.rewind.isUnresolved()) {
            return;
        }
        MemberStatus leading = view.member(leader);
        boolean newer = isOnNewerTimeline(leading, standby);
        boolean unchecked = d.memory.rewind instanceof RewindState.Unsuspected;
        if (newer || elsewhere || (unchecked && leading != null && leading.isPrimary())) {
            d.memory.rewind = d.memory.rewind.requireComparison();
        }
    }

    public static @Nullable Decision changeUpstream(DecisionContext d, Upstream wanted) {
        String name = Upstreams.name(wanted);
        Outcome tried = d.outcome(Rule.FOLLOW);
        if (tried == null) {
            if (!d.memory.rewind.isUnresolved()) {
                d.memory.rewind = d.memory.rewind.requireComparison();
            }
            return d.operate(Rule.FOLLOW, new PostgresOrder.Follow(wanted, false), name);
        }
        if (tried instanceof Outcome.OfOrder(OrderResult.NeedsRestart(String why))) {
            d.because("a reload is not sufficient: " + why);
            Supplier<Decision> restart =
                    () ->
                            d.begin(
                                    Rule.FOLLOW_BY_RESTART,
                                    new PostgresTask.Restart(wanted, d.startTimeout()),
                                    name);
            return !wanted.isNone() && streamsFromPrimary(d)
                    ? RestartTurnRules.restartInTurn(d, d.storedView(), restart)
                    : restart.get();
        }
        String problem = d.failure(Rule.FOLLOW);
        if (problem != null) {
            d.because("changing the upstream to " + name + " failed: " + problem);
        }
        return null;
    }

    /// Whether this standby streams from the current primary, so that commits may depend on it.
    /// Right after a failover no standby does.
    private static boolean streamsFromPrimary(DecisionContext d) {
        MemberStatus leader = d.storedView().leaderMember();
        return leader != null
                && leader.isPrimary()
                && d.seen.postgres() instanceof LocalPostgres.Standby standby
                && standby.isStreaming()
                && Upstreams.ofMember(leader).equals(standby.upstream());
    }

    /// The routine work of a standby in every HA cycle, if no other rule applies.
    public Decision routine() {
        if (!(d.seen.postgres() instanceof LocalPostgres.Standby standby)) {
            return d.seen.postgres().mayAcceptWrites()
                    ? d.hold(Rule.PRIMARY_WITHOUT_LEASE_IN_PAUSE)
                    : d.holdFor(SOON, Rule.NOT_READY_TO_FOLLOW);
        }
        LogicalSlots slots = new LogicalSlots(d, view, standby);
        boolean ownKey = leader.equals(d.me()) && !d.paused();
        return d.first(
                () -> CommonRules.configureAndSyncSlots(d, view),
                () -> SiteHandoverRules.confirm(d, view),
                () ->
                        d.seen.facts().refusesQueries()
                                ? null
                                : d.firstIfAny(slots::copy, slots::verifyCopies),
                () -> ownKey ? d.hold(Rule.LEASE_NOT_REGAINED) : LeaderProbeRules.decide(d, view),
                this::waitForNextCycle);
    }

    private Decision waitForNextCycle() {
        Duration next = LeaderProbeRules.shortenWait(d, nextCycleDelay(isSettled()));
        String divergence = d.memory.rewind.divergence();
        if (divergence != null && !d.standbyCluster()) {
            return d.holdFor(next, Rule.DIVERGED_FOR_GOOD, divergence);
        }
        return d.holdFor(
                next, d.standbyCluster() ? Rule.FOLLOWS_STANDBY_LEADER : Rule.FOLLOWS, leader);
    }

    /// Returns the time until the next cycle. Cycles run more often after a change, so that other
    /// members see the result quickly.
    private Duration nextCycleDelay(boolean settled) {
        d.memory.waits = d.memory.waits.withSettled(d.seen, settled);
        return settled
                ? d.loopWait()
                : d.hasLasted(d.memory.waits.unsettled(), FAST_POLLING_TIME) ? SOON : VERY_SOON;
    }

    /// Whether the standby is in a steady state: it should have no upstream, or it streams on the
    /// leader's timeline and is not a copy that is still catching up.
    private boolean isSettled() {
        if (!(d.seen.postgres() instanceof LocalPostgres.Standby standby)
                || Upstreams.wanted(d, view, leader).isNone()) {
            return true;
        }
        MemberStatus leading = view.member(leader);
        boolean promoted = leading == null || leading.isPrimary() || d.standbyCluster();
        return standby.isStreaming()
                && promoted
                && !CopiedData.isBehind(d.seen)
                && d.memory.requests.restartTurn() == null
                && !isOnNewerTimeline(leading, standby);
    }

    private static boolean isOnNewerTimeline(@Nullable MemberStatus member, LocalPostgres local) {
        return member != null && Timelines.isLater(member.timeline(), local.timeline());
    }
}
