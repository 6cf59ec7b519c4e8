package io.tamada.ha.policy;

import io.tamada.ha.model.HaTimings;
import java.time.Duration;

/// The safety margins before lease expiry, which ensure that PostgreSQL accepts no writes when the
/// lease expires. They are reached in this order: [#stop], [#GUARD], [#KILL] and [#DEVICE].
public final class LeaseMargins {

    /// The margin for fencing. An immediate shutdown followed by SIGKILL takes less than this.
    public static final Duration GUARD = Duration.ofMillis(500);

    /// The margin at which SIGKILL follows the lease guard's immediate shutdown.
    public static final Duration KILL = GUARD.dividedBy(2);

    /// The margin at which a watchdog device fires, if nobody could stop the server.
    public static final Duration DEVICE = Duration.ofMillis(100);

    private static final long SECOND = 1_000_000_000L;

    private LeaseMargins() {}

    /// Returns the margin at which the engine starts to stop PostgreSQL: a fifth of the ttl,
    /// between one and five seconds. This allows a fast shutdown to escalate to an immediate one
    /// before [#GUARD].
    public static Duration stop(Duration ttl) {
        return Duration.ofNanos(Math.clamp(ttl.toNanos() / 5, SECOND, 5 * SECOND));
    }

    /// Returns the remaining lease time required for a promotion, which shows that the DCS
    /// responded recently. A promotion followed by a stop creates a timeline that other members may
    /// never see, and the next leader would reuse its number.
    public static Duration promotion(Duration ttl) {
        return stop(ttl).multipliedBy(2);
    }

    /// Returns how long a fast shutdown may take before it escalates to an immediate one.
    public static Duration fastStop(Duration ttl) {
        return stop(ttl).minus(GUARD).dividedBy(2);
    }

    /// Returns the safety margin of a watchdog device. The margin is reduced if it would leave less
    /// time for a lease renewal than the minimum ttl does, because the watchdog would then stop a
    /// healthy primary.
    ///
    /// @param configured `watchdog.safety_margin`; -1 for half of the ttl
    public static Duration watchdog(Duration ttl, long configured) {
        long margin = configured < 0 ? Math.ceilDiv(ttl.toSeconds(), 2) : configured;
        long largest = Math.max(0, ttl.toSeconds() - HaTimings.TTL_MIN) * 2 / 3;
        return Duration.ofSeconds(Math.min(margin, largest));
    }

    /// Returns the ttl from which the other margins are computed when a watchdog's margin ends the
    /// lease early. A renewal is due after a third of the ttl. The result is the ttl that, without
    /// a watchdog, would leave the same time for that renewal.
    public static Duration effectiveTtl(Duration ttl, Duration watchdogMargin) {
        return ttl.minusNanos(watchdogMargin.toNanos() / 2 * 3);
    }

    /// Returns how long a request to another member may take.
    public static Duration peerTimeout(HaTimings timings) {
        return callTimeout(timings, Duration.ofSeconds(2));
    }

    /// Limits the timeout of a call to a third of the ttl and to `retry_timeout`.
    public static Duration callTimeout(HaTimings timings, Duration atMost) {
        return Durations.shorter(
                Durations.shorter(atMost, Duration.ofNanos(timings.ttl().toNanos() / 3)),
                timings.retryTimeout());
    }
}
