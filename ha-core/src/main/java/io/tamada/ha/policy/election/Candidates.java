package io.tamada.ha.policy.election;

import io.tamada.ha.health.Eligibility;
import io.tamada.ha.health.Objection;
import io.tamada.ha.health.Objection.Reason;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailsafeList;
import io.tamada.ha.model.Lineage;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.model.PeerAnswer.Answered;
import io.tamada.ha.model.PeerAnswer.Silent;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.policy.DecisionContext;
import io.tamada.ha.policy.lease.FailsafeListRules;
import io.tamada.ha.policy.recovery.Problems;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Evaluates the eligibility of failover candidates from responses that were already received.
public final class Candidates {

    private static final Set<Reason> OF_HISTORY =
            Set.of(Reason.OTHER_PROMOTION, Reason.OLD_TIMELINE, Reason.DIVERGED);

    private static final Set<Reason> OF_SUCCESSOR =
            Set.of(
                    Reason.UNREACHABLE,
                    Reason.NOFAILOVER,
                    Reason.OBSTACLE,
                    Reason.LAG,
                    Reason.OTHER_PROMOTION,
                    Reason.OLD_TIMELINE);

    private Candidates() {}

    /// Returns all other members that have a REST API URL: current members, members at the time of
    /// the last leader, and failsafe members.
    public static Map<MemberName, Peer> allKnownPeers(DecisionContext d, ClusterView view) {
        Map<MemberName, Peer> peers = new TreeMap<>();
        FailsafeList list = view.failsafe().value();
        list.members().forEach((name, url) -> peers.put(name, new Peer(name, url)));
        ClusterView before = d.memory.cluster.lastHealthy();
        if (before != null) {
            peers.putAll(members(d.me(), before));
        }
        peers.putAll(members(d.me(), view));
        peers.remove(d.me());
        return peers;
    }

    /// Returns the other current members that have a REST API URL.
    public static Map<MemberName, Peer> members(MemberName me, ClusterView view) {
        Map<MemberName, Peer> peers = new TreeMap<>();
        for (MemberStatus m : view.members().values()) {
            if (m.apiUrl() != null && !m.name().equals(me)) {
                peers.put(m.name(), new Peer(m.name(), m.apiUrl()));
            }
        }
        return peers;
    }

    /// Returns the members other than the candidate that may be running as a primary by failsafe
    /// consent: those in the list that have not noted their stop.
    public static List<Peer> failsafePeers(ClusterView view, MemberName candidate) {
        FailsafeList list = view.failsafe().value();
        Map<MemberName, Peer> current = members(candidate, view);
        return list.members().entrySet().stream()
                .filter(e ->
                        !e.getKey().equals(candidate)
                                && !FailsafeListRules.hasStopped(list, e.getKey()))
                .map(e -> current.getOrDefault(e.getKey(), new Peer(e.getKey(), e.getValue())))
                .toList();
    }

    static Eligibility eligibility(DecisionContext d, ClusterView view) {
        return Eligibility.of(view, d.seen.settings());
    }

    public static boolean syncActive(DecisionContext d, ClusterView view) {
        return eligibility(d, view).isSynchronous();
    }

    public static boolean quorumActive(DecisionContext d, ClusterView view) {
        return eligibility(d, view).needsQuorum();
    }

    static PeerAnswer answerOf(DecisionContext d, MemberName peer) {
        return Objects.requireNonNullElse(d.answerOf(peer), new Silent("not queried"));
    }

    /// Checks this member's lag and history, which need no response from a peer.
    static @Nullable String unfit(
            DecisionContext d, ClusterView view, LocalPostgres.Standby local) {
        Lineage lineage = d.seen.data().lineage();
        Lsn mine = local.position();
        Timeline on = local.timeline();
        var me = new Answered(true, mine, on, d.tags(), false, null, false, lineage, Set.of());
        Objection found = eligibility(d, view).first(d.me(), me, Set.of(Reason.LAG));
        if (found == null && !d.standbyCluster()) {
            String branch =
                    Problems.ofOtherBranch(d.seen, d.memory.rewind, d.memory.cluster.lastHealthy());
            if (branch != null) {
                return branch;
            }
            found = eligibility(d, view).first(d.me(), me, OF_HISTORY);
            if (found == null && local.isReplayingOwn() && Timelines.number(on) < view.timeline()) {
                return "this member is still replaying WAL of an earlier timeline, which may have diverged";
            }
        }
        return found == null ? null : "this member " + found.sentence();
    }

    /// Returns the peers that can replace this leader, best first, and records why the others
    /// cannot.
    ///
    /// @param atLeast the required position; null to apply the lag limit relative to `mine`
    public static List<MemberName> successors(
            DecisionContext d,
            ClusterView view,
            Collection<Peer> peers,
            Lsn mine,
            @Nullable Lsn atLeast) {
        Lsn position = atLeast == null ? mine : atLeast;
        long lag = atLeast == null ? d.seen.settings().maximumLagOnFailover() : 0;
        // The timeline of this primary may not be published yet.
        int own =
                d.seen.postgres() instanceof LocalPostgres.Primary p
                        ? Timelines.number(p.timeline())
                        : 0;
        Eligibility rules =
                eligibility(d, view).toReplace(position, lag, own, d.seen.data().lineage());
        Map<MemberName, Answered> good = new TreeMap<>();
        for (Peer peer : peers) {
            PeerAnswer answer = answerOf(d, peer.name());
            Objection found = rules.first(peer.name(), answer, OF_SUCCESSOR);
            if (found != null) {
                d.because(peer.name() + " " + found.sentence());
            } else if (answer instanceof Answered a) {
                good.put(peer.name(), a);
            }
        }
        return good.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Eligibility.BEST_FIRST))
                .map(Map.Entry::getKey)
                .toList();
    }
}
