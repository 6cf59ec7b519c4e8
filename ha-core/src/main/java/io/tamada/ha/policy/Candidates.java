package io.tamada.ha.policy;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailsafeList;
import io.tamada.ha.model.FailsafeMode;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.model.PeerAnswer.Answered;
import io.tamada.ha.model.PeerAnswer.Silent;
import io.tamada.ha.model.TimelineHistory;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Evaluates the eligibility of failover candidates from responses that were already received.
final class Candidates {

    /// The meaning of `watchdog_failed` in a peer's response.
    static final String CANNOT_LEAD =
            "cannot be promoted: it has no usable watchdog or storage, or its data has diverged";

    private Candidates() {}

    /// Returns all other members that have a REST API URL: current members, members at the time of
    /// the last leader, and failsafe members.
    static Map<MemberName, Peer> allKnownPeers(DecisionContext d, ClusterView view) {
        Map<MemberName, Peer> peers = new TreeMap<>();
        view.failsafe()
                .value()
                .members()
                .forEach((name, url) -> peers.put(name, new Peer(name, url)));
        ClusterView before = d.memory.lastHealthy;
        if (before != null) {
            addAll(peers, before.members().values());
        }
        addAll(peers, view.members().values());
        peers.remove(d.me());
        return peers;
    }

    /// Returns the other current members that have a REST API URL.
    static Map<MemberName, Peer> members(DecisionContext d, ClusterView view) {
        Map<MemberName, Peer> peers = new TreeMap<>();
        addAll(peers, view.members().values());
        peers.remove(d.me());
        return peers;
    }

    private static void addAll(Map<MemberName, Peer> peers, Collection<MemberStatus> members) {
        for (MemberStatus m : members) {
            String url = m.apiUrl();
            if (url != null) {
                peers.put(m.name(), new Peer(m.name(), url));
            }
        }
    }

    /// Whether synchronous replication is both configured and recorded in the DCS.
    static boolean syncActive(DecisionContext d, ClusterView view) {
        return d.seen.settings().replication().isSynchronous() && view.sync().value().isActive();
    }

    /// Also true just after quorum mode is turned off. Until the leader rewrites the key, a quorum
    /// is needed to find commits that a quorum acknowledged.
    static boolean quorumActive(DecisionContext d, ClusterView view) {
        return syncActive(d, view)
                && (d.seen.settings().replication().isQuorum() || view.sync().value().quorum() > 0);
    }

    /// In failsafe mode, only the members whose consent the primary needs may be promoted.
    static boolean isOutOfFailsafe(DecisionContext d, ClusterView view, MemberName name) {
        FailsafeList list = view.failsafe().value();
        return d.seen.settings().failsafe() != FailsafeMode.OFF
                && !list.isEmpty()
                && !list.includes(name);
    }

    static String unreachableReason(@Nullable PeerAnswer answer) {
        return answer instanceof Silent(String reason, _) ? reason : "not queried";
    }

    /// Checks the lag limit and the timeline, which need no response from a peer.
    static @Nullable String unfit(
            DecisionContext d, ClusterView view, Lsn mine, int timeline, boolean checkLag) {
        long lag = view.status().optime().minus(mine);
        if (checkLag && lag > d.seen.settings().maximumLagOnFailover()) {
            return "the local WAL position is "
                    + lag
                    + " bytes behind the last known position of the leader, which exceeds maximum_lag_on_failover";
        }
        if (d.standbyCluster()) {
            return null;
        }
        String branch = Alarm.ofOtherBranch(d.seen, d.memory.rewind, d.memory.lastHealthy);
        if (branch != null) {
            return branch;
        }
        if (view.status().lineage().conflictsWith(d.seen.data().lineage())) {
            return "the local data comes from another promotion than the last leader's timeline with the same number";
        }
        if (isOnOldTimeline(d, view.timeline(), timeline)) {
            return "the local timeline "
                    + timeline
                    + " is behind the cluster timeline "
                    + view.timeline();
        }
        return hasDiverged(view.history(), timeline, mine)
                ? "the local timeline "
                        + timeline
                        + " continues to "
                        + mine
                        + ", which is not part of the cluster history"
                : null;
    }

    static boolean hasDiverged(ClusterView view, Answered a) {
        return a.timeline() != null
                && hasDiverged(view.history(), a.timeline().value(), a.position());
    }

    /// Whether the position lies beyond the point at which the cluster left that timeline.
    static boolean hasDiverged(@Nullable TimelineHistory history, int timeline, Lsn position) {
        if (history == null || timeline == 0) {
            return false;
        }
        for (TimelineHistory.Switch end : history.switches()) {
            if (end.parent().value() >= timeline) {
                return end.parent().value() > timeline || position.isAfter(end.at());
            }
        }
        return false;
    }

    /// Returns the peers that can replace this leader, best first, and records why the others
    /// cannot.
    ///
    /// @param atLeast the required position; null to apply the lag limit relative to `mine`
    static List<MemberName> successors(
            DecisionContext d,
            ClusterView view,
            Collection<Peer> peers,
            Lsn mine,
            @Nullable Lsn atLeast) {
        Map<MemberName, Answered> good = new TreeMap<>();
        for (Peer peer : peers) {
            if (!(d.answerOf(peer.name()) instanceof Answered a)) {
                d.because(
                        peer.name()
                                + " is unreachable: "
                                + unreachableReason(d.answerOf(peer.name())));
                continue;
            }
            String reason = unfitSuccessor(d, view, a, mine, atLeast);
            if (reason == null) {
                good.put(peer.name(), a);
            } else {
                d.because(peer.name() + " " + reason);
            }
        }
        Comparator<Answered> best =
                Comparator.comparing(Answered::position)
                        .thenComparingInt(a -> a.tags().failoverPriority())
                        .reversed();
        return good.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(best))
                .map(Map.Entry::getKey)
                .toList();
    }

    private static @Nullable String unfitSuccessor(
            DecisionContext d, ClusterView view, Answered a, Lsn mine, @Nullable Lsn atLeast) {
        if (a.tags().noFailover()) {
            return "is not allowed to promote";
        }
        if (a.watchdogFailed()) {
            return CANNOT_LEAD;
        }
        if (a.lineage().conflictsWith(d.seen.data().lineage())) {
            return "has the same timeline number from another promotion";
        }
        if (atLeast != null ? a.position().isBefore(atLeast) : isTooFar(d, a.position(), mine)) {
            return "is behind at " + a.position();
        }
        // Only a primary maintains the history in the DCS, so it is outdated in a standby cluster.
        int newest = d.standbyCluster() ? 0 : Math.max(view.timeline(), ownTimeline(d));
        if (isOnOldTimeline(d, newest, a.timeline() == null ? 0 : a.timeline().value())) {
            return "is on timeline " + a.timeline() + " while the cluster is on " + newest;
        }
        return null;
    }

    /// Returns the timeline of this primary, which may not be published yet; 0 if unknown.
    private static int ownTimeline(DecisionContext d) {
        return d.seen.postgres() instanceof LocalPostgres.Primary p && p.server().timeline() != null
                ? p.server().timeline().value()
                : 0;
    }

    /// A server promoted from an old timeline may reuse a timeline number, after which a comparison
    /// by number would miss the divergence. Only an operator may therefore promote it.
    /// `check_timeline` also excludes servers whose timeline is unknown.
    private static boolean isOnOldTimeline(DecisionContext d, int newest, int timeline) {
        return timeline < newest && (timeline > 0 || d.seen.settings().checkTimeline());
    }

    static boolean isTooFar(DecisionContext d, Lsn theirs, Lsn mine) {
        return mine.minus(theirs) > d.seen.settings().maximumLagOnFailover();
    }
}
