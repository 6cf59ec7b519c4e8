package io.tamada.ha.policy.rules.election;

import io.tamada.ha.health.Objection.Reason;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.LeaderKey;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.PeerAnswer.Answered;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.internal.Sites;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.ElectionJournalKeys;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.questions.Handover;
import io.tamada.ha.policy.questions.election.Ballot;
import io.tamada.ha.policy.questions.election.Candidates;
import io.tamada.ha.policy.questions.election.ClusterRecordCheck;
import io.tamada.ha.policy.questions.election.Contender;
import io.tamada.ha.policy.questions.election.ElectionConditions;
import io.tamada.ha.policy.questions.election.FailoverRequests;
import io.tamada.ha.policy.questions.election.LivePeers;
import io.tamada.ha.policy.questions.election.TimelineBranches;
import io.tamada.ha.policy.questions.election.Timelines;
import io.tamada.ha.policy.questions.election.Veto;
import io.tamada.ha.policy.questions.recovery.LocalProblems;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.policy.rules.leader.SuccessionRules;
import io.tamada.ha.policy.rules.lease.FailsafeVotes;
import io.tamada.ha.policy.state.AbandonedWal;
import io.tamada.ha.policy.state.Heartbeat;
import io.tamada.ha.policy.state.LeaderTraces;
import io.tamada.ha.port.PostgresOrder;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The race of a standby that may be promoted: it makes its WAL position final, compares it with
/// the other members, and acquires the lease if it is the best or the requested candidate.
///
/// @param view the state of the DCS, without the keys that may be outdated
/// @param request the switchover or failover that is due; null for none
record LeaderRace(
        DecisionContext d,
        ClusterView view,
        LocalPostgres.Standby standby,
        @Nullable FailoverRequest request) {
    /// The polling interval while WAL positions are about to become final.
    private static final Duration SOON = Duration.ofMillis(500);

    private static final Duration VERY_SOON = Duration.ofMillis(50);

    private static final Duration AT_ONCE = Duration.ofMillis(1);

    /// How long a race waits for the local and remote WAL receivers to stop.
    private static final Duration RECEIVER_STOP_TIMEOUT = Duration.ofSeconds(1);

    Decision decide() {
        boolean lossAccepted = request instanceof FailoverRequest.Failover;
        boolean isRequestedCandidate = request != null && d.me().equals(request.target());
        boolean hasAll =
                Handover.isComplete(d, view, request, standby.position())
                        && !mayDcsBeOutdated()
                        && !Candidates.isQuorumActive(d, view);
        if (isRequestedCandidate && (lossAccepted || hasAll)) {
            // No comparison is needed, except in a switchover in quorum mode, where a single
            // voter may lack commits that others confirmed.
            String unfit = lossAccepted ? null : whyNotPromotable();
            return unfit == null ? acquire() : notBest(unfit);
        }
        Decision receiverStop = stopReceiver();
        if (receiverStop != null) {
            return receiverStop;
        }
        if (Handover.isIncomplete(d, view, request, standby.position())
                && !FailoverRequests.hasHandedOver(d, view, request)
                && !d.raceHasLasted(d.ttl())) {
            return notBest("the last WAL of the former leader is missing");
        }
        if (request != null && !isRequestedCandidate) {
            return raceUnderRequest(request.target());
        }
        String unfit = whyNotPromotable();
        return unfit != null
                ? notBest(unfit)
                : race(racePeers(), FailoverRequests.formerLeader(d, view));
    }

    /// Stops the WAL receiver before positions are compared, so that the local position is final.
    private @Nullable Decision stopReceiver() {
        if (d.standbyCluster()) {
            return null;
        }
        String generation = generation();
        boolean published = Objects.equals(d.memory.election.generation(), generation);
        boolean waitedEnough = d.raceHasLasted(RECEIVER_STOP_TIMEOUT);
        if (published && (!standby.isStreaming() || waitedEnough)) {
            return null;
        }
        boolean attached = standby.isStreaming() || !Upstream.none().equals(standby.upstream());
        if (attached && d.hasNotFired(Rule.STOP_RECEIVER)) {
            return d.operate(Rule.STOP_RECEIVER, new PostgresOrder.Follow(Upstream.none(), false));
        }
        if (standby.isStreaming() && !waitedEnough) {
            return d.holdFor(VERY_SOON, Rule.RECEIVER_STOPS);
        }
        d.memory.election = d.memory.election.withFinalPositionFor(generation);
        // End the cycle here, so that the position is published as final before peers request it.
        return d.holdFor(AT_ONCE, Rule.POSITION_IS_FINAL);
    }

    /// Returns an identifier of the ended lease that is the same on all members.
    private String generation() {
        ClusterView before = d.memory.cluster.lastHealthy();
        return before != null
                        && before.leader()
                                instanceof LeaderKey.HeldBy(MemberName name, _, String session)
                ? name + "@" + session
                : "none";
    }

    private Decision raceUnderRequest(@Nullable MemberName target) {
        Lsn mine = standby.position();
        MemberName from =
                request instanceof FailoverRequest.Switchover(MemberName leader, _, _, _)
                        ? leader
                        : null;
        Decision waiting =
                FailoverRequests.hasRequestTimedOut(d)
                        ? null
                        : target != null ? waitForCandidate(target) : waitForSite(from);
        if (waiting != null) {
            return waiting;
        }
        String unfit = whyNotPromotable();
        if (unfit != null) {
            return notBest(unfit);
        }
        if (d.paused()) {
            return acquire();
        }
        boolean quorum = Candidates.isQuorumActive(d, view);
        if (d.me().equals(from)) {
            Decision others = waitForAnotherMember(mine, target);
            if (others != null) {
                return others;
            }
            if (!quorum && !LivePeers.mayHaveLostWal(d, view)) {
                return acquire();
            }
        }
        // The successor may have been the leader and then failed. In that case votes are needed to
        // find its acknowledged commits, and the former leader's vote counts.
        boolean all =
                (quorum && d.raceHasLasted(RECEIVER_STOP_TIMEOUT))
                        || Handover.isIncomplete(d, view, request, mine);
        Collection<Peer> peers =
                racePeers().stream().filter(p -> all || !p.name().equals(from)).toList();
        return race(peers, from);
    }

    /// Waits for the members of the requested site, for as long as one of them can take over.
    private @Nullable Decision waitForSite(@Nullable MemberName formerLeader) {
        String site = request == null ? null : request.site();
        if (site == null || site.equals(d.seen.site())) {
            return null;
        }
        List<Peer> members =
                racePeers().stream()
                        .filter(peer ->
                                site.equals(Sites.of(view, peer.name()))
                                        && !peer.name().equals(formerLeader))
                        .toList();
        Decision waiting = d.queryRemainingPeers(Rule.ASK_CANDIDATE, members);
        for (int i = 0; waiting == null && i < members.size(); i++) {
            waiting = waitForCandidate(members.get(i).name());
        }
        return waiting;
    }

    /// Waits for the requested candidate if it is healthy. It takes precedence for up to one ttl.
    private @Nullable Decision waitForCandidate(MemberName target) {
        Peer peer = Candidates.allKnownPeers(d, view).get(target);
        if (peer == null) {
            return d.skipBecause("the requested candidate " + target + " does not exist");
        }
        // The leader was lost before it had made the candidate synchronous.
        if (request instanceof FailoverRequest.Switchover && !racePeers().contains(peer)) {
            return d.skipBecause(
                    "the requested candidate " + target + " is not a synchronous standby");
        }
        // A candidate without a member key has probably failed, so all peers are queried with it.
        // If their timeouts ran one after another, this member's own key could expire.
        Set<Peer> asked = new LinkedHashSet<>(List.of(peer));
        if (view.member(target) == null) {
            asked.addAll(racePeers());
        }
        Decision question = d.queryRemainingPeers(Rule.ASK_CANDIDATE, asked);
        if (question != null) {
            return question;
        }
        if (d.answerOf(target) instanceof Answered a
                && request != null
                && Candidates.eligibility(d, view).acceptsAsCandidate(request, a)) {
            // A candidate that has received all WAL does not stop its receiver for a comparison.
            boolean compares =
                    a.leaseGeneration() != null
                            && a.leaseGeneration().equals(d.memory.election.generation());
            if (compares
                    && a.position().isBefore(standby.position())
                    && !(request instanceof FailoverRequest.Failover)) {
                return d.skipBecause(
                        "the requested candidate " + target + " has less WAL than this member");
            }
            return d.holdFor(SOON, Rule.CANDIDATE_GOES_FIRST, target);
        }
        return d.skipBecause("the requested candidate " + target + " is not healthy");
    }

    /// Makes the demoted leader wait for another member. It takes over again only if no other
    /// member can, or none does within one ttl.
    private @Nullable Decision waitForAnotherMember(
            Lsn mine, @Nullable MemberName unhealthyCandidate) {
        Lsn atLeast = d.standbyCluster() ? null : view.status().optime();
        return switch (SuccessionRules.findSuccessors(
                d, view, null, unhealthyCandidate, false, mine, atLeast)) {
            case SuccessionRules.SuccessorSearch.Ask(Decision question) -> question;
            case SuccessionRules.SuccessorSearch.Yes _
                    when !FailoverRequests.hasRequestTimedOut(d) ->
                    d.holdFor(SOON, Rule.OTHERS_GO_FIRST);
            case SuccessionRules.SuccessorSearch.Yes _, SuccessionRules.SuccessorSearch.No _ ->
                    null;
        };
    }

    private Collection<Peer> racePeers() {
        boolean sync = Candidates.isSyncActive(d, view);
        SyncState state = view.sync().value();
        return Candidates.allKnownPeers(d, view).values().stream()
                .filter(p -> !sync || state.includes(p.name()))
                .toList();
    }

    private Decision race(Collection<Peer> listed, @Nullable MemberName formerLeader) {
        Set<MemberName> unknownTimelineMembers =
                LivePeers.onUnknownTimeline(
                        d, Timelines.number(standby.timeline()), ClusterRecordCheck.isOutdated(d));
        Collection<Peer> peers = peersToCompare(listed, unknownTimelineMembers);
        Decision question = d.queryRemainingPeers(Rule.ASK_PEERS, peers);
        if (question != null) {
            return question;
        }
        if (!d.raceHasLasted(RECEIVER_STOP_TIMEOUT)
                && peers.stream().anyMatch(this::positionMayGrow)) {
            return d.holdFor(VERY_SOON, Rule.POSITIONS_NOT_FINAL);
        }
        MemberName shutDown = shutDown(formerLeader);
        if (shutDown != null) {
            d.because(shutDown + " was the leader and has shut down");
        }
        explainUncomparedMembers(peers, shutDown);
        Ballot ballot = ballot(peers);
        peers.stream()
                .filter(peer -> !peer.name().equals(shutDown))
                .forEach(peer -> d.because(ballot.describe(peer.name(), d.me())));
        String reason = ballot.whyNotWinner(d.me());
        if (reason != null) {
            return isNotReady(ballot) && ballot.farAhead() != null
                    ? d.holdFor(SOON, Rule.WAIT_FOR_MEMBER_AHEAD, reason)
                    : notBest(reason);
        }
        Set<MemberName> withoutPosition = ClusterRecordCheck.missingPositions(d);
        if (!withoutPosition.isEmpty()) {
            return d.holdFor(SOON, Rule.DCS_OUTDATED, withoutPosition, standby.position());
        }
        Set<MemberName> starting = ClusterRecordCheck.stillStarting(d);
        if (!starting.isEmpty()) {
            return d.holdFor(SOON, Rule.WAIT_FOR_MEMBERS, starting);
        }
        Set<MemberName> awaited =
                LivePeers.awaitedInRace(d, view, peers, formerLeader, unknownTimelineMembers);
        return awaited.isEmpty()
                ? acquire(ballot.farAhead())
                : d.holdFor(SOON, Rule.WAIT_FOR_LIVE_PEERS, awaited);
    }

    /// Returns the ballot of this election. The DCS does not become reachable for all members at
    /// the same instant, so waits are measured only while this member has reached it. For a member
    /// that is not ready, the wait for the old lease to expire is included in the ttl that it is
    /// given.
    private Ballot ballot(Collection<Peer> peers) {
        Ballot ballot = ballot(peers, hasWaited(d.ttl()) && d.raceHasLasted(d.ttl()));
        return hasWaited(d.ttl()) && isNotReady(ballot) ? ballot(peers, true) : ballot;
    }

    private static boolean isNotReady(Ballot ballot) {
        return ballot.result() instanceof Ballot.Blocked b && b.veto() == Veto.NOT_READY;
    }

    private boolean hasWaited(Duration time) {
        Heartbeat last = d.memory.cluster.heartbeat();
        return d.hasLasted(d.memory.agent.dcsSinceNanos(), time)
                && (d.raceHasLasted(time)
                        || (last != null && d.hasLasted(last.vanishedNanos(), time)));
    }

    private Ballot ballot(Collection<Peer> peers, boolean overdue) {
        ClusterView before = d.memory.cluster.lastHealthy();
        MemberName lastLeader = before == null ? null : before.leaderName();
        return Ballot.election(
                Candidates.eligibility(d, view),
                Stream.concat(Stream.of(d.me()), peers.stream().map(Peer::name)).toList(),
                name -> Candidates.answerOf(d, name),
                new ElectionConditions(
                        overdue, hasWaited(AbandonedWal.WAIT_MIN), lastLeader, request));
    }

    /// Returns why this member may not be promoted, regardless of the peers; null if it may. The
    /// failsafe list and `/sync` are checked by other rules, because maintenance mode and a request
    /// can override them.
    private @Nullable String whyNotPromotable() {
        String branch =
                d.standbyCluster()
                        ? null
                        : LocalProblems.ofOtherBranch(
                                d.seen, d.memory.rewind, d.memory.cluster.lastHealthy());
        return branch != null
                ? branch
                : ballot(List.of(), false).objections(d.me()).stream()
                        .filter(o ->
                                o.reason() != Reason.NOT_IN_FAILSAFE
                                        && o.reason() != Reason.NOT_SYNCHRONOUS)
                        .map(o -> "this member " + o.sentence())
                        .findFirst()
                        .orElse(null);
    }

    private boolean mayDcsBeOutdated() {
        return d.memory.lease.needsVerification() || ClusterRecordCheck.isOutdated(d);
    }

    /// Returns the peers to compare with: the listed ones and those on a later timeline, or all
    /// members if the DCS may be outdated.
    private Collection<Peer> peersToCompare(
            Collection<Peer> listed, Set<MemberName> unknownTimelineMembers) {
        boolean doubted = mayDcsBeOutdated();
        return Candidates.allKnownPeers(d, d.storedView()).values().stream()
                .filter(p ->
                        doubted || listed.contains(p) || unknownTimelineMembers.contains(p.name()))
                .toList();
    }

    /// Returns the former leader if it has reported a clean shutdown without a switchover request,
    /// and has not returned as a standby; otherwise null. The member key of a failed leader has
    /// expired, or shows another state.
    private @Nullable MemberName shutDown(@Nullable MemberName formerLeader) {
        MemberStatus member = formerLeader == null ? null : view.member(formerLeader);
        if (member == null || request != null || member.name().equals(d.me())) {
            return null;
        }
        PostgresState state = member.knownState().orElse(null);
        return (state == PostgresState.STOPPING || state == PostgresState.STOPPED)
                        && !(d.answerOf(member.name()) instanceof Answered)
                ? formerLeader
                : null;
    }

    /// Records in the journal why the remaining members are not compared.
    private void explainUncomparedMembers(Collection<Peer> peers, @Nullable MemberName shutDown) {
        Set<MemberName> compared = peers.stream().map(Peer::name).collect(Collectors.toSet());
        for (MemberName name : view.members().keySet()) {
            if (!compared.contains(name) && !name.equals(d.me()) && !name.equals(shutDown)) {
                String why =
                        Candidates.allKnownPeers(d, view).containsKey(name)
                                ? " is not a candidate: it is not a synchronous standby, or it is the leader that stepped down"
                                : " cannot be queried: it has not published an API address";
                d.because(name + why);
            }
        }
    }

    /// Whether the peer's position may still grow, because it last stopped its WAL receiver for a
    /// different lease.
    private boolean positionMayGrow(Peer peer) {
        return d.answerOf(peer.name()) instanceof Answered a
                && a.inRecovery()
                && a.leaseGeneration() != null
                && !a.leaseGeneration().equals(d.memory.election.generation());
    }

    private Decision acquire() {
        return acquire(null);
    }

    /// @param farAhead the member whose additional WAL is lost by this promotion; null for none
    private Decision acquire(@Nullable Contender farAhead) {
        boolean chosen =
                request instanceof FailoverRequest.Failover && d.me().equals(request.target());
        String other = chosen ? null : TimelineBranches.otherBranchHolder(d);
        if (other != null) {
            return d.holdFor(SOON, Rule.TWO_BRANCHES, other);
        }
        if (!d.hasNotFired(Rule.WIN_RACE)) {
            return d.holdFor(VERY_SOON, Rule.LOST_RACE);
        }
        Decision question = FailsafeVotes.queryFailsafeMembers(d, d.storedView());
        if (question != null) {
            return question;
        }
        d.memory.election =
                d.memory.election.withWonRequest(
                        view.failover() == null ? null : view.failover().revision());
        recordFacts();
        Decision lease = FailsafeVotes.acquireLease(d, d.storedView(), Rule.WIN_RACE);
        if (lease instanceof Decision.Coordinate) {
            d.memory.lease = d.memory.lease.markVerified(d.seen);
            d.memory.election = d.memory.election.withWonAfter(LeaderTraces.of(d.storedView()));
            d.memory.election =
                    d.memory.election.withAbandonedWal(farAhead == null ? null : abandon(farAhead));
        }
        return lease == null ? FailsafeVotes.waitForVotes(d, d.storedView()) : lease;
    }

    private void recordFacts() {
        MemberName former = FailoverRequests.formerLeader(d, view);
        FailoverRequest due = FailoverRequests.dueRequest(d, view);
        // A request that an earlier winner has not cleared is not the cause of this election.
        if (due instanceof FailoverRequest.Switchover(MemberName from, _, _, _)
                && (former == null || former.equals(from))) {
            former = from;
            d.because("a switchover was requested");
            d.addJournalFact(ElectionJournalKeys.CAUSE, ElectionJournalKeys.SWITCHOVER);
        } else if (due instanceof FailoverRequest.Failover(MemberName to) && to.equals(d.me())) {
            d.addJournalFact(ElectionJournalKeys.CAUSE, ElectionJournalKeys.MANUAL_FAILOVER);
        } else if (shutDown(former) != null) {
            d.addJournalFact(ElectionJournalKeys.CAUSE, ElectionJournalKeys.SHUTDOWN);
        }
        if (former != null) {
            d.addJournalFact(ElectionJournalKeys.FORMER_LEADER, former.value());
        }
        Heartbeat last = d.memory.cluster.heartbeat();
        if (last != null
                && last.holder().equals(former)
                && last.vanishedNanos() != null
                && last.vanishedNanos() - last.firstSeenNanos() > last.ttl().toNanos() / 2) {
            d.addJournalFact(
                    ElectionJournalKeys.FORMER_SEEN,
                    d.seen.wall().minusNanos(d.seen.now() - last.firstSeenNanos()).toString());
        }
    }

    private Decision notBest(String reason) {
        return d.holdFor(SOON, Rule.NOT_THE_HEALTHIEST, reason);
    }

    private AbandonedWal abandon(Contender holder) {
        var wal =
                new AbandonedWal(
                        holder.name(), standby.position(), holder.position(), d.seen.now());
        d.warn("giving up " + wal.text());
        return wal;
    }
}
