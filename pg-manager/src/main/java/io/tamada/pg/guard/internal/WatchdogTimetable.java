package io.tamada.pg.guard.internal;

import io.tamada.configuration.keys.AgentKeys;
import io.tamada.ha.policy.LeaseMargins;
import java.time.Duration;

/// Fits the timeout of a device, which counts whole seconds, into the rest of the lease.
///
/// Keepalives are due whole seconds before [LeaseMargins#DEVICE]. A margin that the user has set is
/// already taken off the lease. The default margin is not: the device keeps it while the lease is
/// long, and then gives it up, to fire after the agent and the lease guard have had their turns.
///
/// @param longest the timeout after a renewal, in seconds
/// @param margin the margin that is given up, in seconds
record WatchdogTimetable(int longest, long margin) {

    /// The interval of the keepalives and the lease guard's margin, rounded up.
    static final int TIMEOUT_MIN = 2;

    /// The maximum that the kernel interface accepts.
    private static final int TIMEOUT_MAX = 65_534;

    /// So many keepalives aim at the end of the lease, because one may be late.
    private static final int LAST = 3;

    private static final long SECOND = 1_000_000_000L;
    private static final long LEAD = LeaseMargins.DEVICE.toNanos();

    static WatchdogTimetable keeping(Duration margin, Duration ttl) {
        return new WatchdogTimetable(longest(ttl, margin.toSeconds()), 0);
    }

    static WatchdogTimetable byDefault(Duration ttl) {
        long usual = AgentKeys.WATCHDOG_SAFETY_MARGIN.defaultValue();
        long margin = ttl.toSeconds() - usual < LAST ? LeaseMargins.stop(ttl).toSeconds() : usual;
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
        if (left <= LAST * SECOND + LEAD) {
            long seconds = Math.clamp(left / SECOND, 0, longest);
            return firesIn <= left && seconds * SECOND < firesIn - LEAD ? 0 : (int) seconds;
        }
        // Linux restarts the timer when the agent dies, so it must fit until the next keepalive.
        long fits = (left - untilKeepalive(left)) / SECOND;
        long withMargin = Math.max(fits + 1 - margin, Math.max(margin, LAST));
        return (int) Math.min(longest, Math.min(fits, withMargin));
    }

    /// Returns the nanoseconds until the next keepalive.
    static long untilKeepalive(long left) {
        return Math.floorMod(left - LEAD - 1, SECOND) + 1;
    }
}
