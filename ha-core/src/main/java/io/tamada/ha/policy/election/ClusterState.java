package io.tamada.ha.policy.election;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.policy.DecisionContext;
import io.tamada.ha.policy.lease.VanishedLease;
import org.jspecify.annotations.Nullable;

/// What this agent has seen of the cluster, beyond the current view.
///
/// @param lastHealthy the last view that had a leader; its members are queried in a race
/// @param dcs the state against which the keys in the DCS are checked
/// @param heartbeat the last lease renewal of another leader; null if it publishes none
/// @param leaderProbe the last request to a leader whose lease was about to expire
/// @param upstreamServedNanos when the last upstream was found in service although the DCS was
///   empty
public record ClusterState(
        @Nullable ClusterView lastHealthy,
        DcsMemory dcs,
        @Nullable Heartbeat heartbeat,
        @Nullable LeaderProbe leaderProbe,
        @Nullable Long upstreamServedNanos) {

    public static final ClusterState NONE =
            new ClusterState(null, DcsMemory.NONE, null, null, null);

    public static void update(DecisionContext d, ClusterView view) {
        ClusterState s = d.memory.cluster;
        d.memory.cluster =
                new ClusterState(
                        view.isLeaderless() ? s.lastHealthy : view,
                        OutdatedDcs.remembered(d, view),
                        VanishedLease.heartbeat(d, view),
                        s.leaderProbe,
                        s.upstreamServedNanos);
    }

    static void probed(DecisionContext d, LeaderProbe probe) {
        ClusterState s = d.memory.cluster;
        d.memory.cluster =
                new ClusterState(s.lastHealthy, s.dcs, s.heartbeat, probe, s.upstreamServedNanos);
    }

    public static void upstreamServes(DecisionContext d) {
        ClusterState s = d.memory.cluster;
        d.memory.cluster =
                new ClusterState(s.lastHealthy, s.dcs, s.heartbeat, s.leaderProbe, d.seen.now());
    }

    /// The keys seen so far were those of an earlier cluster.
    public static void forgetKeys(DecisionContext d) {
        ClusterState s = d.memory.cluster;
        DcsMemory none = s.dcs.seeing(ClusterView.EMPTY);
        d.memory.cluster =
                new ClusterState(
                        s.lastHealthy, none, s.heartbeat, s.leaderProbe, s.upstreamServedNanos);
    }
}
