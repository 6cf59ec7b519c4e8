package io.tamada.ha.policy.election;

import io.tamada.ha.health.Objection.Reason;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.FailsafeMode;
import io.tamada.ha.model.LeaderKey;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.model.PeerAnswer.Answered;
import io.tamada.ha.model.StorageFault;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.DecisionContext;
import io.tamada.ha.policy.Outcome;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.Situation;
import io.tamada.ha.policy.agent.AgentState;
import io.tamada.ha.policy.agent.RequestState;
import io.tamada.ha.policy.leader.Handover;
import io.tamada.ha.policy.leader.SuccessionRules;
import io.tamada.ha.policy.leader.SwitchoverRules;
import io.tamada.ha.policy.lease.LeaseState;
import io.tamada.ha.policy.lease.VanishedLease;
import io.tamada.ha.policy.lease.Votes;
import io.tamada.ha.policy.recovery.ConnectionRules;
import io.tamada.ha.policy.recovery.StorageRules;
import io.tamada.ha.policy.standby.StandbyState;
import io.tamada.ha.port.PostgresOrder;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Rules for a cluster without a leader: acquire the lease, or leave it to a better candidate.
public final class ElectionRules {

    /// The polling interval while another member is expected to take over.
    private static final Duration SOON = Duration.ofMillis(500);

    /// The polling interval while WAL positions are about to become final.
    private static final Duration VERY_SOON = Duration.ofMillis(50);

    private static final Duration AT_ONCE = Duration.ofMillis(1);

    /// The minimum allowance for clock skew between members, however short `loop_wait` is.
    private static final Duration CLOCKS_DIFFER = Duration.ofSeconds(10);

    /// How long a race waits for the local and remote WAL receivers to stop.
    private static final Duration REVOKE_LIMIT = Duration.ofSeconds(1);

    public Decision decide(DecisionContext d, Situation.Leaderless s) {
        ElectionState.racesSince(d, d.since(d.memory.election.sinceNanos(), true));
        return switch (d.seen.postgres()) {
            case LocalPostgres.Primary _ -> primary(d, s.view());
            case LocalPostgres.Unresponsive u
                    when u.wasPrimary()
                            && u.control() != null
                            && ConnectionRules.mayBeServing(d.seen) ->
                    primary(d, s.view());
            case LocalPostgres.Standby standby -> standby(d, s.view(), standby);
            case LocalPostgres.Starting _, LocalPostgres.Stopping _, LocalPostgres.Unresponsive _ ->
                    notReady(d);
            case LocalPostgres.NoData _, LocalPostgres.Stopped _ -> d.hold(Rule.NOT_READY_FOR_RACE);
        };
    }

    /// Fences a server that cannot be queried and may accept writes, now or after startup, while
    /// there is no leader.
    private static Decision notReady(DecisionContext d) {
        return d.permits(Rule.FENCE_WITHOUT_LEASE) && d.seen.postgres().mayAcceptWrites()
                ? d.fence(Rule.FENCE_WITHOUT_LEASE)
                : d.holdFor(SOON, Rule.NOT_READY_FOR_RACE);
    }

    // ---- running primary

    private static Decision primary(DecisionContext d, ClusterView view) {
        Timeline known = d.seen.postgres().timeline();
        int timeline = known == null ? 0 : known.value();
        if (d.permits(Rule.FENCE_OLD_TIMELINE) && timeline < view.timeline()) {
            return d.fence(Rule.FENCE_OLD_TIMELINE, timeline, view.timeline());
        }
        SystemId cluster = view.systemId();
        boolean foreign = cluster != null && !cluster.equals(d.seen.postgres().systemId());
        Outcome tried = d.outcome(Rule.RETAKE_LEASE);
        Decision lease =
                tried == null && !foreign ? Votes.forLease(d, view, Rule.RETAKE_LEASE) : null;
        if (lease != null) {
            LeaseState.takes(d);
            return lease;
        }
        if (!d.permits(Rule.FENCE_WITHOUT_LEASE)) {
            return d.hold(Rule.PRIMARY_WITHOUT_LEASE_IN_PAUSE);
        }
        Decision again = foreign ? null : VanishedLease.tryAgain(d);
        if (again != null) {
            return again;
        }
        return d.fence(Rule.FENCE_WITHOUT_LEASE);
    }

    // ---- standby

    private Decision standby(DecisionContext d, ClusterView stored, LocalPostgres.Standby standby) {
        ClusterView view = OutdatedDcs.trusted(d, stored);
        FailoverRequest request = dueRequest(view, d);
        Decision out = outOfRace(d, view, request);
        if (out != null) {
            return out;
        }
        Decision vanished = VanishedLease.await(d, view, request);
        if (vanished != null) {
            return vanished;
        }
        Decision givenUp = giveUpRequest(d, view);
        if (givenUp != null) {
            return givenUp;
        }
        Decision waiting = backoff(d, standby, request);
        if (waiting != null) {
            return waiting;
        }
        boolean lossAccepted = request instanceof FailoverRequest.Failover;
        boolean appointed = request != null && d.me().equals(request.target());
        boolean hasAll =
                Handover.isComplete(d, view, request, standby.position())
                        && !d.memory.lease.isDoubted()
                        && !OutdatedDcs.isOutdated(d, stored)
                        && !Candidates.quorumActive(d, view);
        if (appointed && (lossAccepted || hasAll)) {
            return appointed(d, view, standby, lossAccepted);
        }
        Decision revoked = stopReceiver(d, standby);
        if (revoked != null) {
            return revoked;
        }
        if (Handover.isIncomplete(d, view, request, standby.position())
                && !handedOver(d, view, request)
                && !raceLasts(d, d.ttl())) {
            return notBest(d, "the last WAL of the former leader is missing");
        }
        if (request != null && !appointed) {
            return requested(d, view, standby, request);
        }
        Lsn mine = standby.position();
        String unfit = Candidates.unfit(d, view, mine, timeline(standby), true);
        if (unfit != null) {
            return notBest(d, unfit);
        }
        return race(d, view, standby, racePeers(d, view), formerLeader(d, view));
    }

    /// Checks the conditions that exclude this member regardless of the other members.
    private static @Nullable Decision outOfRace(
            DecisionContext d, ClusterView view, @Nullable FailoverRequest request) {
        boolean iAmAskedFor = request != null && d.me().equals(request.target());
        if (d.memory.election.staysOutAt(d.seen.now())) {
            return d.holdFor(SOON, Rule.RACE_AFTER_FAILED_PROMOTE);
        }
        Decision promised = forgottenPromise(d, view);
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
        if (Candidates.isOutOfFailsafe(d, view, d.me())) {
            return d.hold(Rule.NOT_IN_FAILSAFE);
        }
        boolean manual = request instanceof FailoverRequest.Failover && iAmAskedFor;
        if (Candidates.syncActive(d, view)
                && !Candidates.quorumActive(d, view)
                && !manual
                && !view.sync().value().includes(d.me())) {
            return d.holdFor(d.loopWait(), Rule.NOT_SYNCHRONOUS, view.sync().value().standbys());
        }
        return null;
    }

    /// Whether this member is the former leader and the requested successor has not taken over. In
    /// maintenance mode it is the only other eligible member, because it would still be the leader
    /// without that request.
    private static boolean handedOver(
            DecisionContext d, ClusterView view, @Nullable FailoverRequest request) {
        return request != null && d.me().equals(formerLeader(d, view));
    }

    /// Failsafe consent is lost when the agent restarts. For one ttl after startup it is therefore
    /// assumed to have been given, unless every member that could have requested it responds as a
    /// standby. In quorum failsafe mode the votes cover this case.
    private static @Nullable Decision forgottenPromise(DecisionContext d, ClusterView view) {

        if (d.seen.settings().failsafe() == FailsafeMode.OFF
                || view.failsafe().value().isEmpty()
                || view.failsafe().value().needsVotes()
                || AgentState.hasRunForTtl(d)) {
            return null;
        }
        Collection<Peer> peers = Candidates.allKnownPeers(d, view).values();
        Decision question = d.askMissing(Rule.ASK_PEERS, peers);
        if (question != null) {
            return question;
        }
        return Votes.allOthersFollow(d, view) ? null : d.holdFor(SOON, Rule.PROMISE_MAY_RUN);
    }

    /// Implements `primary_race_backoff`. If WAL still arrives, the primary is alive. WAL has one
    /// `loop_wait` to arrive.
    private static @Nullable Decision backoff(
            DecisionContext d, LocalPostgres.Standby standby, @Nullable FailoverRequest request) {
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
        if (left.isPositive() && moved) {
            return d.holdFor(SOON, Rule.RACE_BACKOFF, left.toSeconds());
        }
        return null;
    }

    /// Stops the WAL receiver before positions are compared, so that the local position is final.
    private static @Nullable Decision stopReceiver(
            DecisionContext d, LocalPostgres.Standby standby) {
        if (d.standbyCluster()) {
            return null;
        }
        String generation = generation(d);
        boolean published = Objects.equals(d.memory.election.generation(), generation);
        boolean waitedEnough = raceLasts(d, REVOKE_LIMIT);
        if (!published || (standby.isStreaming() && !waitedEnough)) {
            boolean attached = standby.isStreaming() || !Upstream.none().equals(standby.upstream());
            if (attached && d.notYet(Rule.STOP_RECEIVER)) {
                return d.operate(
                        Rule.STOP_RECEIVER, new PostgresOrder.Follow(Upstream.none(), false));
            }
            if (standby.isStreaming() && !waitedEnough) {
                return d.holdFor(VERY_SOON, Rule.RECEIVER_STOPS);
            }
            ElectionState.positionIsFinal(d, generation);
            // End the cycle here, so that the position is published as final before peers request
            // it.
            return d.holdFor(AT_ONCE, Rule.POSITION_IS_FINAL);
        }
        return null;
    }

    /// Returns an identifier of the ended lease that is the same on all members.
    static String generation(DecisionContext d) {
        ClusterView before = d.memory.cluster.lastHealthy();
        return before != null
                        && before.leader()
                                instanceof LeaderKey.HeldBy(MemberName name, _, String session)
                ? name + "@" + session
                : "none";
    }

    public static boolean raceLasts(DecisionContext d, Duration atLeast) {
        return d.hasLasted(d.memory.election.sinceNanos(), atLeast);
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
    private static boolean requestHasHadItsTurn(DecisionContext d) {
        RequestState.Pending pending = d.memory.requests.pending();
        return raceLasts(d, d.ttl())
                && (pending == null || d.hasElapsed(pending.sinceNanos(), d.ttl()));
    }

    /// The leader used its own clock, which may be ahead of the local one.
    private static boolean isForLater(DecisionContext d, Instant due) {
        boolean longTurns = d.loopWait().compareTo(CLOCKS_DIFFER) > 0;
        return due.isAfter(d.seen.wall().plus(longTurns ? d.loopWait() : CLOCKS_DIFFER));
    }

    /// Clears a current or scheduled request for this member if it could not take over for a whole
    /// ttl. Patroni members would otherwise wait for it indefinitely.
    private static @Nullable Decision giveUpRequest(DecisionContext d, ClusterView view) {
        Versioned<FailoverRequest> key = view.failover();
        return key != null
                        && d.me().equals(key.value().target())
                        && !d.paused()
                        && requestHasHadItsTurn(d)
                        && d.notYet(Rule.CLEAR_REQUEST)
                ? SwitchoverRules.clear(d, key, "this member cannot be promoted")
                : null;
    }

    /// This member is the requested candidate, so no comparison is needed. This does not apply to a
    /// switchover in quorum mode, where a single voter may lack commits that others confirmed.
    private static Decision appointed(
            DecisionContext d,
            ClusterView view,
            LocalPostgres.Standby standby,
            boolean lossAccepted) {
        String unfit =
                Candidates.unfit(d, view, standby.position(), timeline(standby), !lossAccepted);
        return unfit == null || lossAccepted ? acquire(d, view) : notBest(d, unfit);
    }

    private Decision requested(
            DecisionContext d,
            ClusterView view,
            LocalPostgres.Standby standby,
            FailoverRequest request) {
        Lsn mine = standby.position();
        MemberName target = request.target();
        MemberName from =
                request instanceof FailoverRequest.Switchover(MemberName leader, _, _, _)
                        ? leader
                        : null;
        if (target != null && !requestHasHadItsTurn(d)) {
            Decision waiting = waitForCandidate(d, view, target, mine);
            if (waiting != null) {
                return waiting;
            }
        }
        String unfit = Candidates.unfit(d, view, mine, timeline(standby), true);
        if (unfit != null) {
            return notBest(d, unfit);
        }
        if (d.paused()) {
            return acquire(d, view);
        }
        boolean quorum = Candidates.quorumActive(d, view);
        if (d.me().equals(from)) {
            Decision waiting = leaveItToOthers(d, view, mine, target);
            if (waiting != null) {
                return waiting;
            }
            if (!quorum) {
                return acquire(d, view);
            }
        }
        // The successor may have been the leader and then failed. In that case votes are needed to
        // find its acknowledged commits, and the former leader's vote counts.
        boolean all =
                (quorum && raceLasts(d, REVOKE_LIMIT))
                        || Handover.isIncomplete(d, view, request, mine);
        Collection<Peer> peers =
                racePeers(d, view).stream().filter(p -> all || !p.name().equals(from)).toList();
        return race(d, view, standby, peers, from);
    }

    /// A healthy requested candidate takes precedence for up to one ttl.
    private static @Nullable Decision waitForCandidate(
            DecisionContext d, ClusterView view, MemberName target, Lsn mine) {
        Peer peer = Candidates.allKnownPeers(d, view).get(target);
        if (peer == null) {
            d.because("the requested candidate " + target + " does not exist");
            return null;
        }
        Decision question = d.askMissing(Rule.ASK_CANDIDATE, java.util.List.of(peer));
        if (question != null) {
            return question;
        }
        if (d.answerOf(target) instanceof Answered a
                && Candidates.eligibility(d, view)
                                .first(target, a, Set.of(Reason.NOFAILOVER, Reason.OBSTACLE))
                        == null) {
            // A candidate that has received all WAL does not stop its receiver for a comparison.
            boolean compares =
                    a.leaseGeneration() != null
                            && a.leaseGeneration().equals(d.memory.election.generation());
            if (compares
                    && a.position().isBefore(mine)
                    && !(dueRequest(view, d) instanceof FailoverRequest.Failover)) {
                d.because("the requested candidate " + target + " has less WAL than this member");
                return null;
            }
            return d.holdFor(SOON, Rule.CANDIDATE_GOES_FIRST, target);
        }
        d.because("the requested candidate " + target + " is not healthy");
        return null;
    }

    /// The demoted leader takes over again only if no other member can, or none does within one
    /// ttl.
    private static @Nullable Decision leaveItToOthers(
            DecisionContext d, ClusterView view, Lsn mine, @Nullable MemberName sickCandidate) {
        return switch (SuccessionRules.ask(
                d,
                view,
                null,
                sickCandidate,
                false,
                mine,
                d.standbyCluster() ? null : view.status().optime())) {
            case SuccessionRules.Answer.Ask(Decision question) -> question;
            case SuccessionRules.Answer.Yes _ when !requestHasHadItsTurn(d) ->
                    d.holdFor(SOON, Rule.OTHERS_GO_FIRST);
            case SuccessionRules.Answer.Yes _, SuccessionRules.Answer.No _ -> null;
        };
    }

    // ---- leader race

    private static Collection<Peer> racePeers(DecisionContext d, ClusterView view) {
        boolean sync = Candidates.syncActive(d, view);
        SyncState state = view.sync().value();
        return Candidates.allKnownPeers(d, view).values().stream()
                .filter(p -> !sync || state.includes(p.name()))
                .toList();
    }

    private static @Nullable MemberName formerLeader(DecisionContext d, ClusterView view) {
        if (Candidates.syncActive(d, view)) {
            return view.sync().value().leader();
        }
        ClusterView before = d.memory.cluster.lastHealthy();
        return before == null ? null : before.leaderName();
    }

    private Decision race(
            DecisionContext d,
            ClusterView view,
            LocalPostgres.Standby standby,
            Collection<Peer> listed,
            @Nullable MemberName formerLeader) {
        Set<MemberName> rivals = OutdatedDcs.rivals(d, d.storedView(), timeline(standby));
        Collection<Peer> peers = withRivals(d, listed, rivals);
        Decision question = d.askMissing(Rule.ASK_PEERS, peers);
        if (question != null) {
            return question;
        }
        if (!raceLasts(d, REVOKE_LIMIT) && peers.stream().anyMatch(p -> positionMayGrow(d, p))) {
            return d.holdFor(VERY_SOON, Rule.POSITIONS_NOT_FINAL);
        }
        notCompared(d, view, peers);
        Comparison comparison =
                new Comparison(d, view, standby.position(), timeline(standby), formerLeader);
        return switch (comparison.with(peers)) {
            case Comparison.Verdict.Best() -> {
                Set<MemberName> unheard =
                        OutdatedDcs.unheard(d, d.storedView(), standby.server().timeline());
                if (!unheard.isEmpty()) {
                    yield d.holdFor(SOON, Rule.DCS_OUTDATED, unheard);
                }
                Set<MemberName> awaited =
                        LivePeers.awaitedInRace(d, view, peers, formerLeader, rivals);
                yield awaited.isEmpty()
                        ? acquire(d, view)
                        : d.holdFor(SOON, Rule.WAIT_FOR_LIVE_PEERS, awaited);
            }
            case Comparison.Verdict.NotBest(String reason) -> notBest(d, reason);
        };
    }

    /// Adds members on a later timeline regardless of the keys, and all members if the keys are in
    /// doubt.
    private static Collection<Peer> withRivals(
            DecisionContext d, Collection<Peer> listed, Set<MemberName> rivals) {
        boolean doubted = d.memory.lease.isDoubted() || OutdatedDcs.isOutdated(d, d.storedView());
        return Candidates.allKnownPeers(d, d.storedView()).values().stream()
                .filter(p -> doubted || listed.contains(p) || rivals.contains(p.name()))
                .toList();
    }

    /// Records the members that are not compared.
    private static void notCompared(DecisionContext d, ClusterView view, Collection<Peer> peers) {
        Set<MemberName> compared = peers.stream().map(Peer::name).collect(Collectors.toSet());
        for (MemberName name : view.members().keySet()) {
            if (!compared.contains(name) && !name.equals(d.me())) {
                d.because(
                        Candidates.allKnownPeers(d, view).containsKey(name)
                                ? name
                                        + " is not a candidate: it is not a synchronous standby, or it is the leader that stepped down"
                                : name + " cannot be queried: it has not published an API address");
            }
        }
    }

    /// Whether the peer reports a position that is final for a different lease.
    private static boolean positionMayGrow(DecisionContext d, Peer peer) {
        PeerAnswer answer = d.answerOf(peer.name());
        return answer instanceof Answered a
                && a.inRecovery()
                && a.leaseGeneration() != null
                && !a.leaseGeneration().equals(d.memory.election.generation());
    }

    private static Decision acquire(DecisionContext d, ClusterView view) {
        if (!d.notYet(Rule.WIN_RACE)) {
            return d.holdFor(VERY_SOON, Rule.LOST_RACE);
        }
        ElectionState.winsUnder(d, view.failover() == null ? null : view.failover().revision());
        Decision lease = Votes.forLease(d, d.storedView(), Rule.WIN_RACE);
        if (lease instanceof Decision.Coordinate) {
            LeaseState.trust(d);
        }
        return lease == null ? Votes.tooFew(d, d.storedView()) : lease;
    }

    private static Decision notBest(DecisionContext d, String reason) {
        return d.holdFor(SOON, Rule.NOT_THE_HEALTHIEST, reason);
    }

    private static int timeline(LocalPostgres.Standby standby) {
        return standby.server().timeline() == null ? 0 : standby.server().timeline().value();
    }
}
