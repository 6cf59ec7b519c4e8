package io.tamada.ha.policy;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.model.Timeline;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A leader key with this member's name proves only that it led when the key was written: the DCS
/// may have been restored since. A lease that was taken without an election is checked against the
/// other members before anything accepts writes under it.
final class LeaseVerification {

    private static final Duration SOON = Duration.ofMillis(200);

    private LeaseVerification() {}

    /// Keeps track of whether this member has led without interruption.
    static void remember(Deliberation d, ClusterView view) {
        Memory.Draft m = d.memory;
        boolean leads =
                d.seen.lease() != null || d.seen.postgres() instanceof LocalPostgres.Primary;
        if (d.anotherLeads(view)) {
            m.leaseTrustedNanos = null;
            m.leaseDoubtedNanos = null;
        } else if (m.leaseDoubtedNanos == null
                && (d.seen.lease() != null || (leads && m.leaseTrustedNanos != null))) {
            m.leaseTrustedNanos = d.seen.now();
        }
    }

    /// This member is about to take a key without an election.
    static void takes(Deliberation d) {
        Long trusted = d.memory.leaseTrustedNanos;
        if (trusted == null || d.longAgo(trusted, d.ttl())) {
            d.memory.leaseTrustedNanos = null;
            d.memory.leaseDoubtedNanos = d.seen.now();
        }
    }

    /// It has been compared with the others.
    static void trust(Deliberation d) {
        d.memory.leaseTrustedNanos = d.seen.now();
        d.memory.leaseDoubtedNanos = null;
    }

    /// @return null when the lease may be used
    static @Nullable Decision decide(Deliberation d, ClusterView view) {
        Long since = d.memory.leaseDoubtedNanos;
        if (since == null || d.seen.lease() == null || d.memory.steppingDown != null) {
            return null;
        }
        LocalPostgres postgres = d.seen.postgres();
        boolean primary =
                postgres.mayAcceptWrites()
                        || (postgres instanceof LocalPostgres.Stopped s
                                && OutdatedDcs.isPrimaryData(s));
        if (d.standbyCluster() || d.paused()) {
            trust(d);
            return null;
        }
        if (!primary) {
            // An earlier agent may have ordered a promotion, which can't be taken back.
            return postgres.isUp()
                    ? LeaderRules.stepDown(
                            d, SteppingDown.Why.LEASE_LOST, Rule.RELEASE_FOR_ELECTION)
                    : d.release(Rule.RELEASE_FOR_ELECTION, null);
        }
        Collection<Peer> peers = Candidates.members(d, view).values();
        Decision question = d.askMissing(Rule.ASK_PEERS, peers);
        if (question != null) {
            return question;
        }
        String objection = objection(d, view, peers);
        if (objection != null) {
            return postgres.isUp()
                    ? LeaderRules.stepDown(
                            d, SteppingDown.Why.LEASE_LOST, Rule.SUPERSEDED, objection)
                    : d.release(Rule.SUPERSEDED, null, objection);
        }
        List<MemberName> slow =
                LivePeers.unanswered(d, view, peers)
                        .filter(MemberStatus::isRunning)
                        .map(MemberStatus::name)
                        .toList();
        if (!postgres.isUp() && !slow.isEmpty() && !d.longAgo(since, LivePeers.limit(d))) {
            return d.holdFor(SOON, Rule.WAIT_FOR_LIVE_PEERS, slow);
        }
        trust(d);
        return null;
    }

    private static @Nullable String objection(
            Deliberation d, ClusterView view, Collection<Peer> peers) {
        Timeline mine = d.seen.postgres().timeline();
        for (Peer peer : peers) {
            Timeline theirs = timeline(d, view, peer.name());
            if (mine != null && theirs != null && theirs.isAfter(mine)) {
                return peer.name() + " is on timeline " + theirs + ", mine is " + mine;
            }
            if (d.answerOf(peer.name()) instanceof PeerAnswer.Answered a
                    && !a.inRecovery()
                    && !d.seen.postgres().isUp()) {
                return peer.name() + " accepts writes";
            }
        }
        return null;
    }

    /// Null for a member that knows that it has diverged.
    private static @Nullable Timeline timeline(Deliberation d, ClusterView view, MemberName peer) {
        if (d.answerOf(peer) instanceof PeerAnswer.Answered a) {
            return a.watchdogFailed() ? null : a.timeline();
        }
        MemberStatus member = view.member(peer);
        return member == null ? null : member.dataTimeline();
    }
}
