package io.tamada.pg.guard;

import io.tamada.ha.policy.LeaseMargins;
import java.time.Duration;

/// Fits the timeout of a device, which counts whole seconds, into the rest of the lease.
///
/// Keepalives are due whole seconds before [LeaseMargins#DEVICE]. While the lease is long, the
/// device keeps its safety margin. It then gives the margin up, to fire after the agent and the
/// lease guard have had their turns.
///
/// @param longest the timeout after a renewal, in seconds
/// @param margin the safety margin, in seconds
record WatchdogTimetable(int longest, long margin) {

    /// The interval of the keepalives and the lease guard's margin, rounded up.
    static final int TIMEOUT_MIN = 2;

    /// The maximum that the kernel interface accepts.
    private static final int TIMEOUT_MAX = 65_534;

    /// So many keepalives aim at the end of the lease, because one may be late.
    private static final int LAST = 3;

    private static final long SECOND = 1_000_000_000L;
    private static final long LEAD = LeaseMargins.DEVICE.toNanos();

    static WatchdogTimetable of(WatchdogSettings settings, Duration ttl) {
        long margin = LeaseMargins.watchdog(ttl, settings.safetyMarginSeconds()).toSeconds();
        return new WatchdogTimetable(Math.clamp(ttl.toSeconds() - margin, 1, TIMEOUT_MAX), margin);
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
