package io.tamada.ha.policy.election;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.DecisionContext;
import io.tamada.ha.policy.LeaseMargins;
import io.tamada.ha.policy.Rule;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A status request to a leader that has stopped renewing its lease, timed to end when the lease
/// expires. The election then need not wait for the timeout of a host that drops packets.
///
/// @param endedNanos when the response arrived or the request timed out; while it is pending, the
///   time of the last renewal
/// @param unreachable whether no WAL position was reported
public record LeaderProbe(MemberName leader, long sentNanos, long endedNanos, boolean unreachable) {

    /// The request ends this long before the lease expires.
    private static final Duration LEAD = Duration.ofMillis(100);

    /// For how many ttls a lost leader is not expected back.
    private static final int LOST_TTLS = 2;

    /// How long a timeout stands in for a new request. The leader is probed again after that,
    /// because a DCS that elects a leader of its own grants every lease its full ttl again.
    private static final Duration VALID = Duration.ofSeconds(10);

    /// Returns the request when it is due, and records its result.
    public static @Nullable Decision decide(DecisionContext d, ClusterView view) {
        Heartbeat last = d.memory.cluster.heartbeat();
        Duration left = dueIn(d);
        if (last == null || left == null || left.isPositive()) {
            return null;
        }
        Peer leader = Candidates.allKnownPeers(d, view).get(last.holder());
        Decision request = leader == null ? null : d.askMissing(Rule.PROBE_LEADER, List.of(leader));
        long now = d.seen.now();
        LeaderProbe pending = d.memory.cluster.leaderProbe();
        if (request != null) {
            ClusterState.probed(
                    d, new LeaderProbe(last.holder(), now, last.firstSeenNanos(), false));
        } else {
            long sent = pending == null || d.notYet(Rule.PROBE_LEADER) ? now : pending.sentNanos;
            boolean unreachable = d.answerOf(last.holder()) instanceof PeerAnswer.Silent;
            ClusterState.probed(d, new LeaderProbe(last.holder(), sent, now, unreachable));
        }
        return request;
    }

    /// Whether the leader has missed a renewal of its lease.
    public static boolean isOverdue(DecisionContext d) {
        Heartbeat last = d.memory.cluster.heartbeat();
        return last != null && d.hasElapsed(last.firstSeenNanos(), last.ttl().dividedBy(2));
    }

    /// Shortens a wait so that it ends when the request is due.
    public static Duration limit(DecisionContext d, Duration wait) {
        Duration left = dueIn(d);
        return left != null && left.isPositive() ? DecisionContext.shorter(wait, left) : wait;
    }

    /// Shortens the pause after a failed read of the DCS, until the lease expires. If the leader's
    /// host also led the DCS, the request falls due during the DCS's own election.
    public static Duration limitWithoutDcs(DecisionContext d, Duration wait) {
        Heartbeat last = d.memory.cluster.heartbeat();
        Duration left = dueIn(d);
        return last == null || left == null || d.hasElapsed(last.firstSeenNanos(), last.ttl())
                ? wait
                : DecisionContext.shorter(wait, left.isPositive() ? left : LEAD);
    }

    /// Null if the leader publishes no renewals, or has responded since its last one.
    private static @Nullable Duration dueIn(DecisionContext d) {
        Heartbeat last = d.memory.cluster.heartbeat();
        LeaderProbe earlier = d.memory.cluster.leaderProbe();
        if (last == null) {
            return null;
        }
        if (earlier != null && earlier.endedNanos - last.firstSeenNanos() > 0) {
            return earlier.timedOut(d) ? VALID.minusNanos(d.seen.now() - earlier.endedNanos) : null;
        }
        return last.ttl()
                .minus(LeaseMargins.peerTimeout(d.seen.settings().timings()))
                .minus(LEAD)
                .minusNanos(d.seen.now() - last.firstSeenNanos());
    }

    /// Whether a request to this peer timed out just before its leader key expired. A peer that
    /// responded, even without a position, may be a standby by now, and costs nothing to ask again.
    public static boolean foundUnreachable(DecisionContext d, MemberName peer) {
        LeaderProbe probe = d.memory.cluster.leaderProbe();
        Heartbeat last = d.memory.cluster.heartbeat();
        return probe != null
                && wasLost(d, peer)
                && probe.timedOut(d)
                && !d.hasElapsed(probe.endedNanos, VALID)
                && last != null
                && last.holder().equals(peer)
                && last.vanishedNanos() != null
                && !isFarAhead(d)
                && probe.endedNanos - last.firstSeenNanos() > 0;
    }

    private boolean timedOut(DecisionContext d) {
        Duration timeout = LeaseMargins.peerTimeout(d.seen.settings().timings());
        return unreachable && endedNanos - sentNanos >= timeout.toNanos() / 2;
    }

    /// A former leader with that much more WAL goes first, so it is worth another request.
    private static boolean isFarAhead(DecisionContext d) {
        return d.seen.postgres() instanceof LocalPostgres.Standby standby
                && d.seen.viewOrEmpty().status().optime().minus(standby.position())
                        > d.seen.settings().maximumLagOnFailover();
    }

    /// Whether this peer has lately been unreachable as the leader, and has no member key since.
    public static boolean wasLost(DecisionContext d, MemberName peer) {
        LeaderProbe probe = d.memory.cluster.leaderProbe();
        return probe != null
                && probe.unreachable
                && probe.leader.equals(peer)
                && !d.hasElapsed(probe.endedNanos, d.ttl().multipliedBy(LOST_TTLS))
                && d.seen.viewOrEmpty().member(peer) == null;
    }
}
