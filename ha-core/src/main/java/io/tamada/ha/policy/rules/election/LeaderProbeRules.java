package io.tamada.ha.policy.rules.election;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Durations;
import io.tamada.ha.policy.LeaseMargins;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.questions.election.Candidates;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.policy.state.Heartbeat;
import io.tamada.ha.policy.state.LeaderProbe;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Sends the [LeaderProbe] to a leader that has stopped renewing its lease.
public final class LeaderProbeRules {

    /// The request ends this long before the lease expires.
    private static final Duration EXPIRY_MARGIN = Duration.ofMillis(100);

    private LeaderProbeRules() {}

    /// Returns the request when it is due, and records its result.
    public static @Nullable Decision decide(DecisionContext d, ClusterView view) {
        Heartbeat last = d.memory.cluster.heartbeat();
        Duration left = dueIn(d);
        if (last == null || left == null || left.isPositive()) {
            return null;
        }
        Peer leader = Candidates.allKnownPeers(d, view).get(last.holder());
        Decision request =
                leader == null ? null : d.queryRemainingPeers(Rule.PROBE_LEADER, List.of(leader));
        long now = d.seen.now();
        LeaderProbe pending = d.memory.cluster.leaderProbe();
        if (request != null) {
            d.memory.cluster =
                    d.memory.cluster.withLeaderProbe(
                            new LeaderProbe(last.holder(), now, last.firstSeenNanos(), false));
        } else {
            long sent =
                    pending == null || d.hasNotFired(Rule.PROBE_LEADER) ? now : pending.sentNanos();
            boolean unreachable = d.answerOf(last.holder()) instanceof PeerAnswer.Silent;
            d.memory.cluster =
                    d.memory.cluster.withLeaderProbe(
                            new LeaderProbe(last.holder(), sent, now, unreachable));
        }
        return request;
    }

    /// Shortens a wait so that it ends when the request is due.
    public static Duration shortenWait(DecisionContext d, Duration wait) {
        Duration left = dueIn(d);
        return left != null && left.isPositive() ? Durations.shorter(wait, left) : wait;
    }

    /// Shortens the wait after a failed read of the DCS, for as long as the leader's lease lasts.
    /// If the leader's host also ran the DCS leader, the probe becomes due while the DCS holds its
    /// own election.
    public static Duration shortenWaitWithoutDcs(DecisionContext d, Duration wait) {
        Heartbeat last = d.memory.cluster.heartbeat();
        Duration left = dueIn(d);
        return last == null || left == null || d.hasElapsed(last.firstSeenNanos(), last.ttl())
                ? wait
                : Durations.shorter(wait, left.isPositive() ? left : EXPIRY_MARGIN);
    }

    /// Returns the time until the next probe; null if the leader publishes no renewals, or has
    /// responded since its last one.
    private static @Nullable Duration dueIn(DecisionContext d) {
        Heartbeat last = d.memory.cluster.heartbeat();
        LeaderProbe earlier = d.memory.cluster.leaderProbe();
        if (last == null) {
            return null;
        }
        if (earlier != null && earlier.endedNanos() - last.firstSeenNanos() > 0) {
            return earlier.timedOut(d.seen)
                    ? LeaderProbe.VALID.minusNanos(d.seen.now() - earlier.endedNanos())
                    : null;
        }
        return last.ttl()
                .minus(LeaseMargins.peerTimeout(d.seen.settings().timings()))
                .minus(EXPIRY_MARGIN)
                .minusNanos(d.seen.now() - last.firstSeenNanos());
    }
}
