package io.tamada.ha.policy.rules.election;

import io.tamada.ha.health.internal.Eligibility;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.FailsafeMode;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.StandbyCluster;
import io.tamada.ha.model.StorageFault;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.questions.election.Candidates;
import io.tamada.ha.policy.questions.election.ClusterRecordCheck;
import io.tamada.ha.policy.questions.election.FailoverRequests;
import io.tamada.ha.policy.questions.election.FailsafeMembers;
import io.tamada.ha.policy.questions.election.TimelineOrigins;
import io.tamada.ha.policy.questions.election.Timelines;
import io.tamada.ha.policy.questions.recovery.ConnectionFailures;
import io.tamada.ha.policy.questions.recovery.StorageFaults;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.policy.rules.leader.SwitchoverRules;
import io.tamada.ha.policy.rules.lease.Demotion;
import io.tamada.ha.policy.rules.lease.FailsafeVotes;
import io.tamada.ha.policy.rules.lease.VanishedLease;
import io.tamada.ha.policy.state.StandbyState;
import java.time.Duration;
import java.util.Collection;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Rules for a cluster without a leader: acquire the lease, or leave it to a better candidate.
public record ElectionRules(DecisionContext d, ClusterView stored) {

    /// The polling interval while another member is expected to take over.
    private static final Duration SOON = Duration.ofMillis(500);

    public Decision decide() {
        d.memory.election =
                d.memory.election.withRaceStart(
                        d.seen.holdsSince(d.memory.election.sinceNanos(), true));
        return switch (d.seen.postgres()) {
            case LocalPostgres.Primary _ -> primary();
            case LocalPostgres.Unresponsive u
                    when u.wasPrimary()
                            && u.control() != null
                            && ConnectionFailures.mayBeServing(d.seen) ->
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
                ? Demotion.fence(d, Rule.FENCE_WITHOUT_LEASE)
                : d.holdFor(SOON, Rule.NOT_READY_FOR_RACE);
    }

    // ---- running primary

    private Decision primary() {
        int timeline = Timelines.number(d.seen.postgres().timeline());
        if (d.permits(Rule.FENCE_OLD_TIMELINE) && timeline < stored.timeline()) {
            return Demotion.fence(d, Rule.FENCE_OLD_TIMELINE, timeline, stored.timeline());
        }
        if (d.permits(Rule.FENCE_UNAUTHORIZED_PRIMARY) && TimelineOrigins.isUnauthorized(d.seen)) {
            return Demotion.fence(d, Rule.FENCE_UNAUTHORIZED_PRIMARY);
        }
        Decision lease = acquireWithoutElection();
        if (lease != null) {
            return lease;
        }
        if (!d.permits(Rule.FENCE_WITHOUT_LEASE)) {
            return d.hold(Rule.PRIMARY_WITHOUT_LEASE_IN_PAUSE);
        }
        Decision again = isForeign() ? null : VanishedLease.retryDuringGrace(d);
        return again != null ? again : Demotion.fence(d, Rule.FENCE_WITHOUT_LEASE);
    }

    /// Acquires the lease without an election, for a server that has the leader's role already.
    private @Nullable Decision acquireWithoutElection() {
        Decision lease =
                d.hasNotFired(Rule.RETAKE_LEASE) && !isForeign()
                        ? FailsafeVotes.acquireLease(d, stored, Rule.RETAKE_LEASE)
                        : null;
        if (lease != null) {
            d.memory.lease = d.memory.lease.beforeAcquireWithoutElection(d.seen);
        }
        return lease;
    }

    private boolean isForeign() {
        SystemId cluster = stored.systemId();
        return cluster != null && !cluster.equals(d.seen.postgres().systemId());
    }

    // ---- standby

    private Decision standby(LocalPostgres.Standby standby) {
        ClusterView view = ClusterRecordCheck.trustedView(d);
        FailoverRequest request = FailoverRequests.dueRequest(d, view);
        return d.first(
                () ->
                        d.paused() && request == null && mayHaveLed(view) && followsSource(standby)
                                ? acquireWithoutElection()
                                : null,
                () -> skipRaceIfIneligible(view, request),
                () -> VanishedLease.await(d, view, request),
                () -> clearTimedOutRequest(view),
                () -> backoff(standby, request),
                new LeaderRace(d, view, standby, request)::decide);
    }

    /// Whether this member may have been the standby leader. Its upstream alone does not show that,
    /// because members that cannot be the leader also follow the remote source while there is none.
    private boolean mayHaveLed(ClusterView view) {
        MemberName former = FailoverRequests.formerLeader(d, view);
        return !d.seen.me().tags().noFailover() && (former == null || former.equals(d.me()));
    }

    /// Whether the server is already configured as the leader of a standby cluster, so that
    /// acquiring the lease changes nothing in PostgreSQL. An agent that has just started knows only
    /// the upstream address in the recovery configuration.
    private boolean followsSource(LocalPostgres.Standby standby) {
        StandbyCluster source = d.seen.settings().standbyCluster();
        if (source == null || d.seen.me().tags().noStream()) {
            return false;
        }
        String address = source.host() + ":" + Objects.requireNonNullElse(source.ports(), "5432");
        return standby.upstream() == null
                ? d.seen.facts().lastUpstream() instanceof Upstream.Member last
                        && last.name().value().equals(address)
                : standby.upstream() instanceof Upstream.Remote;
    }

    /// Checks the conditions that exclude this member regardless of the other members.
    private @Nullable Decision skipRaceIfIneligible(
            ClusterView view, @Nullable FailoverRequest request) {
        boolean isRequestedCandidate = request != null && d.me().equals(request.target());
        if (d.memory.election.isBackingOffAt(d.seen.now())) {
            return d.holdFor(SOON, Rule.RACE_AFTER_FAILED_PROMOTE);
        }
        Decision consentWait = waitForConsentBeforeRestart(view);
        if (consentWait != null) {
            return consentWait;
        }
        if (d.paused()) {
            boolean mayLead =
                    isRequestedCandidate || FailoverRequests.hasHandedOver(d, view, request);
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
        if (ConnectionFailures.refusesClients(d.seen)) {
            return d.holdFor(SOON, Rule.NO_RACE_WHILE_HUNG);
        }
        StorageFault storage = StorageFaults.confirmedFault(d.seen);
        if (storage != null) {
            return d.hold(Rule.NO_RACE_WITHOUT_STORAGE, storage.problem());
        }
        Decision unlisted = waitIfNotInFailsafeList(view);
        if (unlisted != null) {
            return unlisted;
        }
        boolean manual = request instanceof FailoverRequest.Failover && isRequestedCandidate;
        if (Candidates.isSyncActive(d, view)
                && !Candidates.isQuorumActive(d, view)
                && !manual
                && !view.sync().value().includes(d.me())) {
            return d.hold(Rule.NOT_SYNCHRONOUS, view.sync().value().standbys());
        }
        return null;
    }

    /// Keeps a member outside the failsafe list out of the race, because it cannot know whether a
    /// primary is running by failsafe consent. It may be the only candidate, so it joins after the
    /// listed members have had one ttl to take over, provided that all of them respond as standbys.
    private @Nullable Decision waitIfNotInFailsafeList(ClusterView view) {
        Eligibility rules = Candidates.eligibility(d, view);
        if (!rules.isOutOfFailsafe(d.me())) {
            return null;
        }
        boolean overdue = d.raceHasLasted(d.ttl());
        return d.firstIfAny(
                () ->
                        FailsafeMembers.mayJoinUnlisted(rules, d.me(), overdue)
                                ? d.queryRemainingPeers(
                                        Rule.ASK_FAILSAFE_MEMBERS,
                                        Candidates.failsafePeers(view, d.me()))
                                : null,
                () ->
                        FailsafeMembers.joinsUnlisted(
                                        rules,
                                        d.me(),
                                        overdue,
                                        name -> Candidates.answerOf(d, name))
                                ? null
                                : d.hold(Rule.NOT_IN_FAILSAFE));
    }

    /// Keeps this member out of the race while consent that it gave before an agent restart may
    /// still be valid. The agent does not store failsafe consent, so for one ttl after startup it
    /// assumes that it gave some, unless every member that could have requested it responds as a
    /// standby. In quorum failsafe mode the votes cover this case.
    private @Nullable Decision waitForConsentBeforeRestart(ClusterView view) {

        if (d.seen.settings().failsafe() == FailsafeMode.OFF
                || view.failsafe().value().isEmpty()
                || view.failsafe().value().needsVotes()
                || d.memory.agent.hasRunForTtl(d.seen)) {
            return null;
        }
        Collection<Peer> peers = Candidates.allKnownPeers(d, view).values();
        return d.firstIfAny(
                () -> d.queryRemainingPeers(Rule.ASK_PEERS, peers),
                () ->
                        FailsafeVotes.allOthersAreStandbys(d, view)
                                ? null
                                : d.holdFor(SOON, Rule.PROMISE_MAY_RUN));
    }

    /// Implements `primary_race_backoff`: the race is postponed while WAL still arrives, because
    /// the primary is then alive. The standby waits one `loop_wait` for new WAL.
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

    /// Clears a current or scheduled request for this member if it could not take over for a whole
    /// ttl. Patroni members would otherwise wait for it indefinitely.
    private @Nullable Decision clearTimedOutRequest(ClusterView view) {
        Versioned<FailoverRequest> key = view.failover();
        return key != null
                        && d.me().equals(key.value().target())
                        && !d.paused()
                        && FailoverRequests.hasRequestTimedOut(d)
                        && d.hasNotFired(Rule.CLEAR_REQUEST)
                ? SwitchoverRules.clear(d, key, "this member cannot be promoted")
                : null;
    }
}
