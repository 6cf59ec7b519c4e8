package io.tamada.ha.policy.election;

import io.tamada.ha.health.Eligibility;
import io.tamada.ha.health.Objection.Reason;
import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.Lineage;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.model.PeerAnswer.Answered;
import io.tamada.ha.model.Sites;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.policy.DecisionContext;
import java.util.Collection;
import java.util.Comparator;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Determines from the peers' responses whether this member is the best candidate. Records a
/// finding for every peer, so that the journal covers all candidates.
final class Comparison {

    /// Orders promotions that took the same number. Clocks may differ, so this never counts as
    /// proof.
    private static final Comparator<Lineage.Promotion> BY_TIME =
            Comparator.comparingLong(Lineage.Promotion::id).thenComparing(Lineage.Promotion::at);

    private final DecisionContext d;
    private final ClusterView view;
    private final Eligibility rules;
    private final Lsn mine;
    private final int timeline;
    private final Lineage lineage;
    private final @Nullable MemberName formerLeader;
    private final boolean sync;
    private final boolean quorum;
    private final SyncState state;

    /// @param formerLeader the previous leader, whose priority is ignored at an equal position;
    ///   null if unknown
    Comparison(
            DecisionContext d,
            ClusterView view,
            LocalPostgres.Standby local,
            @Nullable MemberName formerLeader) {
        this.d = d;
        this.view = view;
        this.mine = local.position();
        this.timeline = Timelines.number(local.timeline());
        this.lineage = d.seen.data().lineage();
        this.formerLeader = formerLeader;
        this.rules = Candidates.eligibility(d, view);
        this.sync = rules.isSynchronous();
        this.quorum = rules.needsQuorum();
        this.state = view.sync().value();
    }

    /// How a peer affects this member's candidacy.
    private enum Standing {
        /// The peer takes precedence.
        GOES_FIRST,
        /// The peer is ahead, but this member must not wait for it.
        AHEAD,
        /// The peer has no WAL that this member lacks.
        CONFIRMS,
        /// The peer does not affect the result.
        OUT;

        Finding because(String sentence) {
            return new Finding(this, sentence);
        }
    }

    private record Finding(Standing standing, String sentence) {}

    /// Returns why this member is not the best of these; null if it is.
    @Nullable String objection(Collection<Peer> peers) {
        int required = state.quorum() + (state.includes(d.me()) ? 0 : 1);
        int votes = 0;
        boolean someoneAhead = false;
        String first = null;
        for (Peer peer : peers) {
            Finding finding = finding(peer.name());
            d.because(finding.sentence());
            switch (finding.standing()) {
                case GOES_FIRST -> first = first == null ? finding.sentence() : first;
                case AHEAD -> someoneAhead = true;
                case CONFIRMS -> votes += state.includes(peer.name()) ? 1 : 0;
                case OUT -> {}
            }
        }
        if (first != null) {
            return first;
        }
        boolean ledLast = state.isLeader(d.me()) && !anotherLedLast();
        if (!quorum || votes >= required || (!someoneAhead && ledLast)) {
            return null;
        }
        return "only " + votes + " of " + required + " required voters confirm";
    }

    /// Whether another member was the leader before it could rewrite `/sync`, which still names
    /// this member. That leader may have acknowledged commits.
    private boolean anotherLedLast() {
        ClusterView before = d.memory.cluster.lastHealthy();
        return before != null && !before.leader().isHeldBy(d.me());
    }

    private Finding finding(MemberName peer) {
        PeerAnswer answer = Candidates.answerOf(d, peer);
        if (!(answer instanceof Answered a)) {
            return Standing.OUT.because(
                    peer + " " + rules.objections(peer, answer).getFirst().sentence());
        }
        if (!a.inRecovery()) {
            return Standing.GOES_FIRST.because(peer + " still accepts writes");
        }
        if (has(peer, a, Reason.OTHER_PROMOTION)) {
            return Standing.OUT.because(peer + " is on a branch that the cluster has abandoned");
        }
        int on = Timelines.number(a.timeline());
        if (!mayLead(peer, a) && showsUnpublishedCommits(peer, a)) {
            return Standing.GOES_FIRST.because(
                    "%s is ahead by more than maximum_lag_on_failover, at %s of timeline %s"
                            .formatted(peer, a.position(), on));
        }

        // A member that the keys exclude may still prove that they are outdated.
        if ((sync || !a.tags().noFailover()) && timeline > 0 && on > timeline) {
            return onNewerTimeline(peer, a);
        }

        if (!(sync && state.includes(peer))
                && Eligibility.hasDiverged(view.history(), on, a.position())) {
            return Standing.OUT.because(
                    "%s has WAL on timeline %s that is not part of the cluster history"
                            .formatted(peer, on));
        }
        if (!Eligibility.vouches(a)) {
            return Standing.OUT.because(peer + " cannot be promoted: " + Eligibility.obstacles(a));
        }
        if (a.position().isZero()) {
            return Standing.OUT.because(peer + " has no WAL position");
        }
        if (lineage.excludes(a.lineage(), a.position()) && !a.replaying()) {
            return onOtherBranch(peer, a);
        }
        return a.position().isAfter(mine) ? ahead(peer, a) : notAhead(peer, a);
    }

    /// Whether the peer has more WAL than may be lost, from the last leader, which committed alone
    /// and never published its timeline. The published position then says nothing about this
    /// member's lag. Waiting makes sense only if that leader could win when it returns.
    private boolean showsUnpublishedCommits(MemberName peer, Answered a) {
        ClusterStatus.Reservation last = view.status().reservation();
        return !sync
                && last != null
                && last.timeline().equals(a.timeline())
                && !last.member().equals(peer)
                && !rules.isOutOfFailsafe(last.member())
                && timeline > 0
                && last.timeline().value() > timeline
                && a.position().minus(mine) > rules.lagMax();
    }

    /// Waiting for a member that does not take part in the race would block forever.
    private Finding onNewerTimeline(MemberName peer, Answered a) {
        String theirs =
                peer + " is on timeline " + a.timeline() + ", the local timeline is " + timeline;
        if (Timelines.isAnnounced(view, a.lineage().timeline())) {
            // The keys are current, so the members that they exclude acknowledged nothing alone.
            if (!isCandidate(peer, a) || has(peer, a, Reason.DIVERGED)) {
                return Standing.AHEAD.because(theirs + "; but it may not be promoted");
            }
        } else if (a.lineage().isKnown() && !a.hasDiverged() && wouldLoseTooMuch(a)) {
            return Standing.GOES_FIRST.because(theirs + "; the DCS may be older than its data");
        }
        if (a.watchdogFailed()) {
            return Standing.AHEAD.because(theirs + "; but " + Eligibility.obstacles(a));
        }
        return has(peer, a, Reason.LAG)
                ? Standing.AHEAD.because(theirs + "; but it is too far behind to be promoted")
                : Standing.GOES_FIRST.because(theirs);
    }

    /// Whether abandoning a later timeline may lose more commits than the replication mode allows.
    private boolean wouldLoseTooMuch(Answered a) {
        return d.seen.settings().replication().isSynchronous()
                || a.lineage().excludes(lineage, mine)
                || a.position().minus(mine) > rules.lagMax();
    }

    /// Positions on different branches say nothing about each other, so the later promotion wins.
    private Finding onOtherBranch(MemberName peer, Answered a) {
        String theirs =
                "%s is on another branch, at %s of timeline %s"
                        .formatted(peer, a.position(), a.lineage().timeline());
        if (a.lineage().timeline() < lineage.timeline()) {
            // The election that began the local timeline found every commit acknowledged until
            // then, and this peer has confirmed none since. A member outside `/sync` needs direct
            // proof.
            boolean superseded = state.includes(d.me()) && Timelines.isAnnounced(view, timeline);
            return (superseded ? Standing.CONFIRMS : Standing.AHEAD)
                    .because(theirs + ", which is older");
        }
        boolean later =
                BY_TIME.compare(a.lineage().promotions().getLast(), lineage.promotions().getLast())
                        > 0;
        return later && isCandidate(peer, a)
                ? Standing.GOES_FIRST.because(theirs + ", which began later")
                : Standing.AHEAD.because(theirs);
    }

    private boolean mayLead(MemberName peer, Answered a) {
        return !has(peer, a, Reason.NOFAILOVER, Reason.OBSTACLE, Reason.NOT_IN_FAILSAFE);
    }

    private boolean isCandidate(MemberName peer, Answered a) {
        return mayLead(peer, a) && !has(peer, a, Reason.NOT_SYNCHRONOUS);
    }

    private boolean has(MemberName peer, Answered a, Reason... reasons) {
        return rules.first(peer, a, Set.of(reasons)) != null;
    }

    private Finding ahead(MemberName peer, Answered a) {
        String ahead = peer + " is ahead at " + a.position();
        boolean voter = state.includes(peer);
        boolean mayLead = mayLead(peer, a);
        if (!mayLead && !(quorum && voter)) {
            return Standing.OUT.because(ahead + " but may not be promoted");
        }
        if (a.timeline() != null && a.timeline().value() < timeline) {
            // The local timeline starts before the peer's position, so the peer has WAL on an
            // abandoned branch. It waits for this member, so waiting for it would deadlock. The DCS
            // may not show the new timeline yet.
            return Standing.AHEAD.because(
                    "%s, but on timeline %s, past the point where the cluster left that timeline"
                            .formatted(ahead, a.timeline()));
        }
        if (has(peer, a, Reason.NOT_SYNCHRONOUS)) {
            return Standing.OUT.because(ahead + " but is not a synchronous standby");
        }
        if (sync && state.isLeader(peer)) {
            if (mayLead && a.position().minus(mine) > rules.lagMax()) {
                // Sessions may have committed without waiting for a standby.
                return Standing.GOES_FIRST.because(
                        "%s is the former leader and is ahead by more than maximum_lag_on_failover, at %s"
                                .formatted(peer, a.position()));
            }
            return Standing.AHEAD.because(
                    peer + " is the former leader and is ahead at " + a.position());
        }
        if (quorum && !mayLead) {
            return Standing.AHEAD.because(ahead + ", may not be promoted, and does not vote");
        }
        return Standing.GOES_FIRST.because(
                "Wal position of %s is ahead of my wal position: %s versus %s"
                        .formatted(peer, a.position(), mine));
    }

    private Finding notAhead(MemberName peer, Answered a) {
        if (a.replaying()) {
            return Standing.OUT.because(
                    peer + " is still replaying its local WAL and may be past " + a.position());
        }
        boolean equal = a.position().equals(mine);
        int myPriority = d.seen.me().tags().failoverPriority();
        int theirs = a.tags().failoverPriority();
        FailoverRequest request = ElectionRules.dueRequest(view, d);
        boolean appointed = request != null && d.me().equals(request.target());
        String wanted = request == null ? null : request.site();
        // A preference must not block an election, whatever keeps the other member from winning.
        int bySite =
                d.raceLasts(d.ttl())
                        ? 0
                        : Sites.rank(view, peer, wanted) - Sites.rank(view, d.me(), wanted);
        if (isCandidate(peer, a)
                && equal
                && bySite > 0
                && !appointed
                && !peer.equals(formerLeader)) {
            return Standing.GOES_FIRST.because(
                    peer + " is at the same position, and its site is preferred");
        }
        if (isCandidate(peer, a) && equal && bySite == 0 && theirs > myPriority && !appointed) {
            return peer.equals(formerLeader)
                    ? Standing.CONFIRMS.because(
                            peer + " has a higher priority but is the former leader")
                    : Standing.GOES_FIRST.because(
                            "%s has equally tolerable WAL position and priority %s, while this node has priority %s"
                                    .formatted(peer, theirs, myPriority));
        }
        String where =
                equal
                        ? " is at the same position: "
                        : " is behind: " + a.position() + ", the local position is ";
        return Standing.CONFIRMS.because(
                peer + where + mine + (mayLead(peer, a) ? "" : "; it may not be promoted"));
    }
}
