package io.tamada.ha.runtime;

import io.tamada.ha.policy.state.Heartbeat;
import org.jspecify.annotations.Nullable;

/// Decides which changes of member keys a standby reads at once. It must see each lease renewal of
/// the leader as soon as it is published, because it measures the lease from then. Other changes
/// can wait.
final class RenewalTiming {

    private volatile @Nullable Heartbeat last;

    /// Whether the last renewal was seen when it was published. Otherwise the next one may come at
    /// any time.
    private volatile boolean exact;

    private boolean wokenByMemberKey;

    void cycleStarted(boolean byMemberKey) {
        wokenByMemberKey = byMemberKey;
    }

    void record(@Nullable Heartbeat now) {
        Heartbeat before = last;
        if (now == null || before == null || !before.holder().equals(now.holder())) {
            exact = false;
        } else if (!before.renewal().equals(now.renewal())) {
            exact = wokenByMemberKey;
        }
        last = now;
    }

    /// Whether a change of a member key at this time may be the next renewal. Thread-safe.
    boolean mayBeRenewal(long nanos) {
        Heartbeat known = last;
        return known != null && (!exact || nanos - known.nextNanos() >= 0);
    }
}
