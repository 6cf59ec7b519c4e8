package io.tamada.ha.policy.state;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.policy.Observed;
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

    /// For how many ttls a lost leader is not expected back.
    private static final int LOST_TTLS = 2;

    public ClusterState update(Observed seen, ClusterView view) {
        return new ClusterState(
                view.isLeaderless() ? lastHealthy : view,
                dcs.next(seen, view, lastHealthy),
                Heartbeat.next(heartbeat, seen, view),
                leaderProbe,
                upstreamServedNanos);
    }

    public ClusterState probed(LeaderProbe probe) {
        return new ClusterState(lastHealthy, dcs, heartbeat, probe, upstreamServedNanos);
    }

    public ClusterState upstreamServes(Observed seen) {
        return new ClusterState(lastHealthy, dcs, heartbeat, leaderProbe, seen.now());
    }

    /// The keys seen so far were those of an earlier cluster.
    public ClusterState forgetKeys() {
        DcsMemory none = dcs.seeing(ClusterView.EMPTY);
        return new ClusterState(lastHealthy, none, heartbeat, leaderProbe, upstreamServedNanos);
    }

    /// Whether a request to this peer timed out just before its leader key expired. A peer that
    /// responded, even without a position, may be a standby by now, and costs nothing to ask again.
    public boolean foundUnreachable(Observed seen, MemberName peer) {
        LeaderProbe probe = leaderProbe;
        Heartbeat last = heartbeat;
        return probe != null
                && wasLost(seen, peer)
                && probe.timedOut(seen)
                && !seen.hasElapsed(probe.endedNanos(), LeaderProbe.VALID)
                && last != null
                && last.holder().equals(peer)
                && last.vanishedNanos() != null
                && !isFarAhead(seen)
                && probe.endedNanos() - last.firstSeenNanos() > 0;
    }

    /// A former leader with that much more WAL goes first, so it is worth another request.
    private static boolean isFarAhead(Observed seen) {
        return seen.postgres() instanceof LocalPostgres.Standby standby
                && seen.viewOrEmpty().status().optime().minus(standby.position())
                        > seen.settings().maximumLagOnFailover();
    }

    /// Whether this peer has lately been unreachable as the leader, and has no member key since.
    public boolean wasLost(Observed seen, MemberName peer) {
        LeaderProbe probe = leaderProbe;
        return probe != null
                && probe.unreachable()
                && probe.leader().equals(peer)
                && !seen.hasElapsed(probe.endedNanos(), seen.ttl().multipliedBy(LOST_TTLS))
                && seen.viewOrEmpty().member(peer) == null;
    }

    /// Whether the leader has missed a renewal of its lease.
    public boolean isLeaderOverdue(Observed seen) {
        Heartbeat last = heartbeat;
        return last != null && seen.hasElapsed(last.firstSeenNanos(), last.ttl().dividedBy(2));
    }

    /// Keeps only what is known about another member's lease.
    public ClusterState forgetData() {
        return new ClusterState(null, DcsMemory.NONE, heartbeat, null, null);
    }
}
