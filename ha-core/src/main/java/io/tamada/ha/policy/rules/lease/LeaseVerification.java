package io.tamada.ha.policy.rules.lease;

import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.questions.election.Candidates;
import io.tamada.ha.policy.questions.election.ClusterRecordCheck;
import io.tamada.ha.policy.questions.election.LivePeers;
import io.tamada.ha.policy.questions.election.TimelineOrigins;
import io.tamada.ha.policy.questions.election.Timelines;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.policy.state.SteppingDown;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides whether a new lease may be used.
///
/// A standby is promoted only under the lease that it won in its own election, and only if no other
/// member has been the leader since that election read the DCS. If it holds the leader key for any
/// other reason, it releases the key and joins a new election.
///
/// A primary may continue or start again without an election, once the DCS and the other members
/// show no later leader. A leader key with this member's name proves little: the DCS may have been
/// restored, or may have applied a request long after it was sent.
public record LeaseVerification(DecisionContext d, ClusterView view) {

    private static final Duration SOON = Duration.ofMillis(200);

    /// @return null if the lease may be used
    public @Nullable Decision decide() {
        if (d.seen.lease() != null && hasAnotherLedSinceElection()) {
            return d.release(Rule.SUPERSEDED, null, "another member has led since the election");
        }
        Long since = d.memory.lease.doubtedNanos();
        if (since == null || d.seen.lease() == null || d.memory.steppingDown != null) {
            return null;
        }
        LocalPostgres postgres = d.seen.postgres();
        boolean primary = postgres.mayAcceptWrites() || d.seen.hasPrimaryData();
        if (d.standbyCluster() || (d.paused() && primary)) {
            d.memory.lease = d.memory.lease.markVerified(d.seen);
            return null;
        }
        if (!primary || TimelineOrigins.isUnauthorized(d.seen)) {
            return d.paused() || hasRequestedNoPromotion()
                    ? d.release(Rule.RELEASE_FOR_ELECTION, null)
                    : giveUp(Rule.RELEASE_FOR_ELECTION);
        }
        if (!postgres.isUp() && showsLaterLeader()) {
            return giveUp(Rule.SUPERSEDED, "another member has led since this server stopped");
        }
        Collection<Peer> peers = Candidates.members(d.me(), view).values();
        Decision question = d.queryRemainingPeers(Rule.ASK_PEERS, peers);
        if (question != null) {
            return question;
        }
        String objection = objection(peers);
        if (objection != null) {
            return giveUp(Rule.SUPERSEDED, objection);
        }
        if (!postgres.isUp() && d.hasNotFired(Rule.READ_WAL_END)) {
            return d.withMessage(new Decision.ReadWalEnd(Rule.READ_WAL_END));
        }
        Lsn lost = ClusterRecordCheck.lostFromDisk(d);
        if (lost != null) {
            return giveUp(
                    Rule.SUPERSEDED,
                    "the data directory lacks WAL that this member had written, up to " + lost);
        }
        List<MemberName> slow =
                LivePeers.unanswered(d, view, peers)
                        .filter(MemberStatus::isRunning)
                        .map(MemberStatus::name)
                        .toList();
        if (!postgres.isUp() && !slow.isEmpty() && !d.hasElapsed(since, LivePeers.maxWait(d))) {
            return d.holdFor(SOON, Rule.WAIT_FOR_LIVE_PEERS, slow);
        }
        d.memory.lease = d.memory.lease.markVerified(d.seen);
        return null;
    }

    /// Whether this standby certainly has no pending promotion request. That is so if this agent
    /// has seen the last lease end, and has reserved no timeline since. A promotion request cannot
    /// be cancelled, so a standby that may have one is stopped.
    private boolean hasRequestedNoPromotion() {
        ClusterStatus.Reservation last = view.status().reservation();
        return d.seen.postgres() instanceof LocalPostgres.Standby
                && d.memory.election.generation() != null
                && (last == null || !last.member().equals(d.me()));
    }

    /// Whether the DCS or the cluster record shows a leader after this member. `/sync` is checked
    /// because Patroni reserves no timeline, but writes its name to `/sync` before its promotion.
    private boolean showsLaterLeader() {
        Timeline mine = d.seen.postgres().timeline();
        SyncState sync = view.sync().value();
        return (mine != null
                        && (Timelines.isKnownToDcs(view, mine.value() + 1)
                                || d.memory.cluster.known().progress().timeline() > mine.value()))
                || (sync.isActive() && !sync.isLeader(d.me()));
    }

    private Decision giveUp(Rule rule, Object... details) {
        return d.seen.postgres().isUp()
                ? Demotion.stepDown(d, SteppingDown.Why.LEASE_LOST, rule, details)
                : d.release(rule, null, details);
    }

    private @Nullable String objection(Collection<Peer> peers) {
        Timeline mine = d.seen.postgres().timeline();
        for (Peer peer : peers) {
            Timeline theirs = timeline(peer.name());
            if (Timelines.isLater(theirs, mine)) {
                return "%s is on timeline %s, the local timeline is %s"
                        .formatted(peer.name(), theirs, mine);
            }
            if (d.answerOf(peer.name()) instanceof PeerAnswer.Answered a
                    && !a.hasDiverged()
                    && a.lineage().conflictsWith(d.seen.data().lineage())) {
                return peer.name()
                        + " has the same timeline number as the cluster, but from a different promotion";
            }
            if (d.answerOf(peer.name()) instanceof PeerAnswer.Answered a
                    && !a.inRecovery()
                    && !d.seen.postgres().isUp()) {
                return peer.name() + " accepts writes";
            }
        }
        return null;
    }

    /// Returns the peer's timeline; null if it is unknown or the peer reports that it has diverged.
    /// A peer with any other obstacle to its promotion still has valid commits.
    private @Nullable Timeline timeline(MemberName peer) {
        if (d.answerOf(peer) instanceof PeerAnswer.Answered a) {
            return a.hasDiverged() ? null : a.timeline();
        }
        MemberStatus member = view.member(peer);
        return member == null ? null : member.dataTimeline();
    }

    /// Whether another member has led between the race and the grant of the lease. Only the first
    /// view after the grant is compared, because this member then changes the keys itself.
    private boolean hasAnotherLedSinceElection() {
        if (d.memory.election.hasAnotherMemberLed(d.storedView())) {
            return true;
        }
        d.memory.election = d.memory.election.withWonAfter(null);
        return false;
    }
}
