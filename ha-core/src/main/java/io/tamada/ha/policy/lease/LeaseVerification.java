package io.tamada.ha.policy.lease;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.DecisionContext;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.election.Candidates;
import io.tamada.ha.policy.election.ElectionState;
import io.tamada.ha.policy.election.LivePeers;
import io.tamada.ha.policy.election.Origins;
import io.tamada.ha.policy.election.OutdatedDcs;
import io.tamada.ha.policy.leader.LeaderRules;
import io.tamada.ha.policy.leader.SteppingDown;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Verifies a lease that was acquired without an election against the other members, before the
/// server accepts writes under it. A leader key with this member's name proves only that it was the
/// leader when the key was written; the DCS may have been restored since.
///
/// A lease from an election is valid only if no other member has led since the race was decided.
public record LeaseVerification(DecisionContext d, ClusterView view) {

    private static final Duration SOON = Duration.ofMillis(200);

    /// @return null if the lease may be used
    public @Nullable Decision decide() {
        if (d.seen.lease() != null && ElectionState.wasOvertaken(d)) {
            return d.release(Rule.SUPERSEDED, null, "another member has led since the election");
        }
        Long since = d.memory.lease.doubtedNanos();
        if (since == null || d.seen.lease() == null || d.memory.steppingDown != null) {
            return null;
        }
        LocalPostgres postgres = d.seen.postgres();
        boolean primary = postgres.mayAcceptWrites() || OutdatedDcs.isPrimaryData(postgres);
        if (d.standbyCluster() || !d.permits(Rule.SUPERSEDED)) {
            LeaseState.trust(d);
            return null;
        }
        if (!primary || Origins.isUnauthorized(d.seen)) {
            // A previous agent may have requested a promotion, which cannot be cancelled.
            return giveUp(Rule.RELEASE_FOR_ELECTION);
        }
        Collection<Peer> peers = Candidates.members(d.me(), view).values();
        Decision question = d.askMissing(Rule.ASK_PEERS, peers);
        if (question != null) {
            return question;
        }
        String objection = objection(peers);
        if (objection != null) {
            return giveUp(Rule.SUPERSEDED, objection);
        }
        List<MemberName> slow =
                LivePeers.unanswered(d, view, peers)
                        .filter(MemberStatus::isRunning)
                        .map(MemberStatus::name)
                        .toList();
        if (!postgres.isUp() && !slow.isEmpty() && !d.hasElapsed(since, LivePeers.limit(d))) {
            return d.holdFor(SOON, Rule.WAIT_FOR_LIVE_PEERS, slow);
        }
        LeaseState.trust(d);
        return null;
    }

    private Decision giveUp(Rule rule, Object... details) {
        return d.seen.postgres().isUp()
                ? LeaderRules.stepDown(d, SteppingDown.Why.LEASE_LOST, rule, details)
                : d.release(rule, null, details);
    }

    private @Nullable String objection(Collection<Peer> peers) {
        Timeline mine = d.seen.postgres().timeline();
        for (Peer peer : peers) {
            Timeline theirs = timeline(peer.name());
            if (mine != null && theirs != null && theirs.isAfter(mine)) {
                return "%s is on timeline %s, the local timeline is %s"
                        .formatted(peer.name(), theirs, mine);
            }
            if (d.answerOf(peer.name()) instanceof PeerAnswer.Answered a
                    && !a.hasDiverged()
                    && a.lineage().conflictsWith(d.seen.data().lineage())) {
                return peer.name() + " has the same timeline number from another promotion";
            }
            if (d.answerOf(peer.name()) instanceof PeerAnswer.Answered a
                    && !a.inRecovery()
                    && !d.seen.postgres().isUp()) {
                return peer.name() + " accepts writes";
            }
        }
        return null;
    }

    /// Returns null for a member that reports that it has diverged. Any other obstacle to its
    /// promotion leaves its commits valid.
    private @Nullable Timeline timeline(MemberName peer) {
        if (d.answerOf(peer) instanceof PeerAnswer.Answered a) {
            return a.hasDiverged() ? null : a.timeline();
        }
        MemberStatus member = view.member(peer);
        return member == null ? null : member.dataTimeline();
    }
}
