package io.tamada.ha.policy.election;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.FailsafeMode;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.StorageFault;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.DecisionContext;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.agent.AgentState;
import io.tamada.ha.policy.agent.RequestState;
import io.tamada.ha.policy.leader.SwitchoverRules;
import io.tamada.ha.policy.lease.LeaseState;
import io.tamada.ha.policy.lease.VanishedLease;
import io.tamada.ha.policy.lease.Votes;
import io.tamada.ha.policy.recovery.ConnectionRules;
import io.tamada.ha.policy.recovery.StorageRules;
import io.tamada.ha.policy.standby.StandbyState;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/// Rules for a cluster without a leader: acquire the lease, or leave it to a better candidate.
public record ElectionRules(DecisionContext d, ClusterView stored) {

    /// The polling interval while another member is expected to take over.
    static final Duration SOON = Duration.ofMillis(500);

    /// The minimum allowance for clock skew between members, however short `loop_wait` is.
    private static final Duration CLOCKS_DIFFER = Duration.ofSeconds(10);

    public Decision decide() {
        ElectionState.racesSince(d, d.since(d.memory.election.sinceNanos(), true));
        return switch (d.seen.postgres()) {
            case LocalPostgres.Primary _ -> primary();
            case LocalPostgres.Unresponsive u
                    when u.wasPrimary()
                            && u.control() != null
                            && ConnectionRules.mayBeServing(d.seen) ->
                    primary();
            case LocalPostgres.Standby standby -> standby(standby);
            case LocalPostgres.Starting _, LocalPostgres.Stopping _, LocalPostgres.Unresponsive _ ->
                    notReady();
            case LocalPostgres.NoData _, LocalPostgres.Stopped _ -> d.hold(Rule.NOT_READY_FOR_RACE);
        };
    }

    /// Fences a server that cannot be queried and may accept writes, now or after startup, while
    /// there is no leader.
    private Decision notReady() {
        return d.permits(Rule.FENCE_WITHOUT_LEASE) && d.seen.postgres().mayAcceptWrites()
                ? d.fence(Rule.FENCE_WITHOUT_LEASE)
                : d.holdFor(SOON, Rule.NOT_READY_FOR_RACE);
    }

    // ---- running primary

    private Decision primary() {
        int timeline = Timelines.number(d.seen.postgres().timeline());
        if (d.permits(Rule.FENCE_OLD_TIMELINE) && timeline < stored.timeline()) {
            return d.fence(Rule.FENCE_OLD_TIMELINE, timeline, stored.timeline());
        }
        if (d.permits(Rule.FENCE_UNAUTHORIZED_PRIMARY) && Origins.isUnauthorized(d.seen)) {
            return d.fence(Rule.FENCE_UNAUTHORIZED_PRIMARY);
        }
        SystemId cluster = stored.systemId();
        boolean foreign = cluster != null && !cluster.equals(d.seen.postgres().systemId());
        Decision lease =
                d.notYet(Rule.RETAKE_LEASE) && !foreign
                        ? Votes.forLease(d, stored, Rule.RETAKE_LEASE)
                        : null;
        if (lease != null) {
            LeaseState.takes(d);
            return lease;
        }
        if (!d.permits(Rule.FENCE_WITHOUT_LEASE)) {
            return d.hold(Rule.PRIMARY_WITHOUT_LEASE_IN_PAUSE);
        }
        Decision again = foreign ? null : VanishedLease.tryAgain(d);
        return again != null ? again : d.fence(Rule.FENCE_WITHOUT_LEASE);
    }

    // ---- standby

    private Decision standby(LocalPostgres.Standby standby) {
        ClusterView view = OutdatedDcs.trusted(d, stored);
        FailoverRequest request = dueRequest(view, d);
        return d.first(
                () -> outOfRace(view, request),
                () -> VanishedLease.await(d, view, request),
                () -> giveUpRequest(view),
                () -> backoff(standby, request),
                new LeaderRace(d, view, standby, request)::decide);
    }

    /// Checks the conditions that exclude this member regardless of the other members.
    private @Nullable Decision outOfRace(ClusterView view, @Nullable FailoverRequest request) {
        boolean iAmAskedFor = request != null && d.me().equals(request.target());
        if (d.memory.election.staysOutAt(d.seen.now())) {
            return d.holdFor(SOON, Rule.RACE_AFTER_FAILED_PROMOTE);
        }
        Decision promised = forgottenPromise(view);
        if (promised != null) {
            return promised;
        }
        if (d.paused()) {
            boolean mayLead = iAmAskedFor || handedOver(d, view, request);
            return mayLead && !d.seen.me().tags().noFailover()
                    ? null
                    : d.hold(Rule.NO_RACE_IN_PAUSE);
        }
        if (d.seen.me().tags().noFailover()) {
            return d.hold(Rule.NOT_ALLOWED_TO_PROMOTE);
        }
        if (!d.seen.watchdogHealthy()) {
            return d.hold(Rule.NO_RACE_WITHOUT_WATCHDOG);
        }
        if (ConnectionRules.refusesClients(d.seen)) {
            return d.holdFor(SOON, Rule.NO_RACE_WHILE_HUNG);
        }
        StorageFault storage = StorageRules.fault(d);
        if (storage != null) {
            return d.hold(Rule.NO_RACE_WITHOUT_STORAGE, storage.problem());
        }
        Decision unlisted = unlisted(view);
        if (unlisted != null) {
            return unlisted;
        }
        boolean manual = request instanceof FailoverRequest.Failover && iAmAskedFor;
        if (Candidates.syncActive(d, view)
                && !Candidates.quorumActive(d, view)
                && !manual
                && !view.sync().value().includes(d.me())) {
            return d.hold(Rule.NOT_SYNCHRONOUS, view.sync().value().standbys());
        }
        return null;
    }

    /// A member outside the failsafe list cannot know whether a primary runs by consent. But it may
    /// be the only candidate, so it races once the listed members have had one ttl, if all of them
    /// respond as standbys.
    private @Nullable Decision unlisted(ClusterView view) {
        if (!Candidates.eligibility(d, view).isOutOfFailsafe(d.me())) {
            return null;
        }
        if (!Ballot.mayNeedUnlisted(Candidates.eligibility(d, view), d.me())
                || !d.raceLasts(d.ttl())) {
            return d.hold(Rule.NOT_IN_FAILSAFE);
        }
        return d.firstIfAny(
                () ->
                        d.askMissing(
                                Rule.ASK_FAILSAFE_MEMBERS, Candidates.failsafePeers(view, d.me())),
                () -> Votes.allOthersFollow(d, view) ? null : d.hold(Rule.NOT_IN_FAILSAFE));
    }

    /// Whether this member is the former leader and the requested successor has not taken over. In
    /// maintenance mode it is the only other eligible member, because it would still be the leader
    /// without that request.
    static boolean handedOver(
            DecisionContext d, ClusterView view, @Nullable FailoverRequest request) {
        return request != null && d.me().equals(formerLeader(d, view));
    }

    /// Failsafe consent is lost when the agent restarts. For one ttl after startup it is therefore
    /// assumed to have been given, unless every member that could have requested it responds as a
    /// standby. In quorum failsafe mode the votes cover this case.
    private @Nullable Decision forgottenPromise(ClusterView view) {

        if (d.seen.settings().failsafe() == FailsafeMode.OFF
                || view.failsafe().value().isEmpty()
                || view.failsafe().value().needsVotes()
                || AgentState.hasRunForTtl(d)) {
            return null;
        }
        Collection<Peer> peers = Candidates.allKnownPeers(d, view).values();
        return d.firstIfAny(
                () -> d.askMissing(Rule.ASK_PEERS, peers),
                () ->
                        Votes.allOthersFollow(d, view)
                                ? null
                                : d.holdFor(SOON, Rule.PROMISE_MAY_RUN));
    }

    /// Implements `primary_race_backoff`. If WAL still arrives, the primary is alive. WAL has one
    /// `loop_wait` to arrive.
    private @Nullable Decision backoff(
            LocalPostgres.Standby standby, @Nullable FailoverRequest request) {
        Duration backoff = d.seen.settings().primaryRaceBackoff();
        Long since = d.memory.election.sinceNanos();
        StandbyState.WalProgress wal = d.memory.standby.wal();
        if (backoff.isZero()
                || since == null
                || request != null
                || d.standbyCluster()
                || wal == null
                || !wal.compared()) {
            return null;
        }
        Long movedAt = wal.movedNanos();
        boolean moved =
                !d.hasElapsed(since, d.loopWait())
                        || (standby.isStreaming()
                                && movedAt != null
                                && !d.hasElapsed(movedAt, d.loopWait()));
        Duration left = backoff.minusNanos(d.seen.now() - since);
        return left.isPositive() && moved
                ? d.holdFor(SOON, Rule.RACE_BACKOFF, left.toSeconds())
                : null;
    }

    // ---- requested switchover or failover

    /// Returns the request if it is due. A request scheduled for later does not affect an unplanned
    /// race.
    public static @Nullable FailoverRequest dueRequest(ClusterView view, DecisionContext d) {
        if (view.failover() == null) {
            return null;
        }
        FailoverRequest request = view.failover().value();
        if (request instanceof FailoverRequest.Switchover(_, _, FailoverRequest.Schedule at, _)
                && at != null
                && (d.paused() || at.instant() == null || isForLater(d, at.instant()))) {
            return null;
        }
        return request;
    }

    /// A request has one ttl without a leader. An operator may make it long after the race began.
    static boolean requestHasHadItsTurn(DecisionContext d) {
        RequestState.Pending pending = d.memory.requests.pending();
        return d.raceLasts(d.ttl())
                && (pending == null || d.hasElapsed(pending.sinceNanos(), d.ttl()));
    }

    /// Patroni and earlier releases leave the time in a request that they carry out, and their
    /// clock may be ahead of the local one.
    private static boolean isForLater(DecisionContext d, Instant due) {
        boolean longTurns = d.loopWait().compareTo(CLOCKS_DIFFER) > 0;
        return due.isAfter(d.seen.wall().plus(longTurns ? d.loopWait() : CLOCKS_DIFFER));
    }

    /// Clears a current or scheduled request for this member if it could not take over for a whole
    /// ttl. Patroni members would otherwise wait for it indefinitely.
    private @Nullable Decision giveUpRequest(ClusterView view) {
        Versioned<FailoverRequest> key = view.failover();
        return key != null
                        && d.me().equals(key.value().target())
                        && !d.paused()
                        && requestHasHadItsTurn(d)
                        && d.notYet(Rule.CLEAR_REQUEST)
                ? SwitchoverRules.clear(d, key, "this member cannot be promoted")
                : null;
    }

    static @Nullable MemberName formerLeader(DecisionContext d, ClusterView view) {
        if (Candidates.syncActive(d, view)) {
            return view.sync().value().leader();
        }
        ClusterView before = d.memory.cluster.lastHealthy();
        return before == null ? null : before.leaderName();
    }
}
