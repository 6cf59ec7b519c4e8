package io.tamada.ha.policy.questions.election;

import io.tamada.ha.health.Objection.Reason;
import io.tamada.ha.health.internal.Eligibility;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailsafeList;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.model.PeerAnswer.Answered;
import io.tamada.ha.model.PeerAnswer.Silent;
import io.tamada.ha.model.PromotionObstacle;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.policy.questions.DecisionInput;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Finds the members of a [Ballot], and what they have reported in this HA cycle.
public final class Candidates {

    private Candidates() {}

    /// Returns all other members that have a REST API URL: current members, members at the time of
    /// the last leader, failsafe members, and those in a record that is newer than the DCS.
    public static Map<MemberName, Peer> allKnownPeers(DecisionInput k, ClusterView view) {
        Map<MemberName, Peer> peers = new TreeMap<>();
        ClusterView stored = k.seen().view();
        if (stored != null && k.memory().cluster().known().contradicts(stored)) {
            peers.putAll(recordedPeers(k));
        }
        FailsafeList list = view.failsafe().value();
        list.members().forEach((name, url) -> peers.put(name, new Peer(name, url)));
        ClusterView before = k.memory().cluster().lastHealthy();
        if (before != null) {
            peers.putAll(members(k.me(), before));
        }
        peers.putAll(members(k.me(), view));
        peers.remove(k.me());
        return peers;
    }

    /// Returns the other members in the cluster record whose addresses are known. They include the
    /// current members.
    public static Map<MemberName, Peer> recordedPeers(DecisionInput k) {
        Map<MemberName, Peer> peers = new TreeMap<>();
        k.memory()
                .cluster()
                .known()
                .members()
                .forEach((name, address) -> {
                    String url = address.apiUrl();
                    if (url != null && !name.equals(k.me())) {
                        peers.put(name, new Peer(name, url));
                    }
                });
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
    /// consent: those in the failsafe list that are not marked as stopped.
    public static List<Peer> failsafePeers(ClusterView view, MemberName candidate) {
        FailsafeList list = view.failsafe().value();
        Map<MemberName, Peer> current = members(candidate, view);
        return list.members().entrySet().stream()
                .filter(e ->
                        !e.getKey().equals(candidate)
                                && !FailsafeMembers.hasStopped(list, e.getKey()))
                .map(e -> current.getOrDefault(e.getKey(), new Peer(e.getKey(), e.getValue())))
                .toList();
    }

    public static Eligibility eligibility(DecisionInput k, ClusterView view) {
        return Eligibility.of(view, k.seen().settings());
    }

    public static boolean isSyncActive(DecisionInput k, ClusterView view) {
        return eligibility(k, view).isSynchronous();
    }

    public static boolean isQuorumActive(DecisionInput k, ClusterView view) {
        return eligibility(k, view).needsQuorum();
    }

    /// Returns the status that a member has reported. For the local member, this is the status that
    /// it would send to a peer. A peer without a member key is treated as unable to reach the DCS,
    /// even if it does not report that.
    public static PeerAnswer answerOf(DecisionInput k, MemberName name) {
        if (name.equals(k.me()) && k.seen().postgres() instanceof LocalPostgres.Standby own) {
            Set<PromotionObstacle> obstacles = PromotionObstacles.of(k.seen(), k.memory());
            return new Answered(
                    true,
                    own.position(),
                    own.timeline(),
                    k.tags(),
                    PromotionObstacles.reportAsWatchdogFailed(obstacles),
                    null,
                    own.isReplayingLocalWal(),
                    k.seen().data().lineage(),
                    obstacles);
        }
        PeerAnswer answer = k.answerOf(name);
        if (answer instanceof Answered a && k.seen().viewOrEmpty().member(name) == null) {
            Set<PromotionObstacle> obstacles = EnumSet.of(PromotionObstacle.DCS_UNREACHABLE);
            obstacles.addAll(a.obstacles());
            return new Answered(
                    a.inRecovery(),
                    a.position(),
                    a.timeline(),
                    a.tags(),
                    a.watchdogFailed(),
                    a.leaseGeneration(),
                    a.replaying(),
                    a.lineage(),
                    obstacles);
        }
        return Objects.requireNonNullElse(answer, new Silent("not queried"));
    }

    /// Returns the ballot of the peers that could replace this leader.
    ///
    /// @param atLeast the required position; null to apply the lag limit relative to `mine`
    public static Ballot successors(
            DecisionInput k,
            ClusterView view,
            Collection<Peer> peers,
            Lsn mine,
            @Nullable Lsn atLeast) {
        Lsn position = atLeast == null ? mine : atLeast;
        long lag = atLeast == null ? k.seen().settings().maximumLagOnFailover() : 0;
        // The timeline of this primary may not be published yet.
        int own =
                k.seen().postgres() instanceof LocalPostgres.Primary p
                        ? Timelines.number(p.timeline())
                        : 0;
        // The caller has chosen the peers by `/sync`, and knows whether a stream is needed.
        return Ballot.succession(
                eligibility(k, view)
                        .againstRunningLeader(position, lag, own, k.seen().data().lineage()),
                peers.stream().map(Peer::name).toList(),
                name -> answerOf(k, name),
                Set.of(Reason.NO_WAL, Reason.NOT_SYNCHRONOUS));
    }

    /// Returns all other members in the `/sync` key, including its leader.
    public static Set<MemberName> othersInSyncKey(MemberName me, SyncState key) {
        Set<MemberName> others = new TreeSet<>(key.standbys());
        if (key.leader() != null) {
            others.add(key.leader());
        }
        others.removeIf(me::sameStandby);
        return others;
    }
}
