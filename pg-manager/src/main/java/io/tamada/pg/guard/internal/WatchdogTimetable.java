package io.tamada.pg.guard.internal;

import io.tamada.configuration.keys.AgentKeys;
import io.tamada.ha.policy.LeaseMargins;
import java.time.Duration;

/// Computes a watchdog timeout, in whole seconds, that fits into the rest of the lease.
///
/// Keepalives are sent a whole number of seconds before [LeaseMargins#DEVICE]. A `safety_margin`
/// that the user has set is already subtracted from the lease. The default margin is not: it
/// applies while much of the lease is left, and is dropped near the end, so that the device fires
/// only after the agent and the lease guard have had time to stop the server.
///
/// @param longest the timeout after a renewal, in seconds
/// @param margin the margin that is dropped near the end of the lease, in seconds
record WatchdogTimetable(int longest, long margin) {

    /// The interval of the keepalives and the lease guard's margin, rounded up.
    static final int TIMEOUT_MIN = 2;

    /// The maximum that the kernel interface accepts.
    private static final int TIMEOUT_MAX = 65_534;

    /// How many of the last keepalives set the timer to the end of the lease. There are several,
    /// because one may be late.
    private static final int FINAL_KEEPALIVES = 3;

    private static final long SECOND = 1_000_000_000L;
    private static final long LEAD = LeaseMargins.DEVICE.toNanos();

    static WatchdogTimetable withExplicitMargin(Duration margin, Duration ttl) {
        return new WatchdogTimetable(longest(ttl, margin.toSeconds()), 0);
    }

    static WatchdogTimetable withDefaultMargin(Duration ttl) {
        long usual = AgentKeys.WATCHDOG_SAFETY_MARGIN.defaultValue();
        long margin =
                ttl.toSeconds() - usual < FINAL_KEEPALIVES
                        ? LeaseMargins.stop(ttl).toSeconds()
                        : usual;
        return new WatchdogTimetable(longest(ttl, margin), margin);
    }

    private static int longest(Duration ttl, long margin) {
        return Math.clamp(ttl.toSeconds() - margin, 1, TIMEOUT_MAX);
    }

    /// Returns the timeout to set now; less than 1 if the timer must be left alone.
    ///
    /// @param left the nanoseconds until the lease expires
    /// @param firesIn the nanoseconds until the running timer fires
    int timeout(long left, long firesIn) {
        if (left <= FINAL_KEEPALIVES * SECOND + LEAD) {
            long seconds = Math.clamp(left / SECOND, 0, longest);
            return firesIn <= left && seconds * SECOND < firesIn - LEAD ? 0 : (int) seconds;
        }
        // Linux restarts the timer when the agent dies, so the timeout must fit into the lease at
        // any time until the next keepalive.
        long fits = (left - untilKeepalive(left)) / SECOND;
        long withMargin = Math.max(fits + 1 - margin, Math.max(margin, FINAL_KEEPALIVES));
        return (int) Math.min(longest, Math.min(fits, withMargin));
    }

    /// Returns the nanoseconds until the next keepalive.
    static long untilKeepalive(long left) {
        return Math.floorMod(left - LEAD - 1, SECOND) + 1;
    }
}
