package io.tamada.ha.policy.state;

import io.tamada.ha.model.MemberName;
import io.tamada.ha.policy.LeaseMargins;
import io.tamada.ha.policy.Observed;
import java.time.Duration;

/// A status request to a leader that has stopped renewing its lease, timed to end when the lease
/// expires. The election then need not wait for the timeout of a host that drops packets.
///
/// @param endedNanos when the response arrived or the request timed out; while it is pending, the
///   time of the last renewal
/// @param unreachable whether no WAL position was reported
public record LeaderProbe(MemberName leader, long sentNanos, long endedNanos, boolean unreachable) {

    /// How long a probe that timed out is used instead of a new request. The leader is probed again
    /// after that, because a DCS that elects a new leader among its own nodes extends every lease
    /// to its full ttl.
    public static final Duration VALID = Duration.ofSeconds(10);

    public boolean timedOut(Observed seen) {
        Duration timeout = LeaseMargins.peerTimeout(seen.settings().timings());
        return unreachable && endedNanos - sentNanos >= timeout.toNanos() / 2;
    }
}
