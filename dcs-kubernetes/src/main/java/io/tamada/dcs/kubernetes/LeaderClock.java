package io.tamada.dcs.kubernetes;

import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Determines whether the leader lease has expired. Kubernetes objects do not expire, so each
/// member measures the TTL on its own clock, from when it saw the record change.
final class LeaderClock {

    private final TimeSource time;
    private final Duration fallback;
    private @Nullable LeaderRecord seen;
    private long seenAt;

    /// @param fallback the TTL of a record that has none
    LeaderClock(TimeSource time, Duration fallback) {
        this.time = time;
        this.fallback = fallback;
    }

    /// Records the current leader object. A missing object was deleted manually, which does not
    /// free the lease, because the leader does not know yet. A regular release keeps the object.
    synchronized void observe(@Nullable KubeObject object) {
        if (object != null) {
            LeaderRecord record = LeaderRecord.of(object);
            if (record == null || !record.equals(seen)) {
                seen = record;
                seenAt = time.nanos();
                notifyAll();
            }
        }
    }

    /// Returns the valid record, or null if there is no leader or the lease has expired.
    synchronized @Nullable LeaderRecord current() {
        return seen != null && left().isPositive() ? seen : null;
    }

    /// Whether the leader is renewing on time. A renewal is expected after a third of the TTL, and
    /// is overdue after two fifths.
    synchronized boolean isFresh() {
        LeaderRecord record = seen;
        return record != null
                && left().compareTo(record.lifetime(fallback).multipliedBy(3).dividedBy(5)) > 0;
    }

    private Duration left() {
        LeaderRecord record = seen;
        return record == null
                ? Duration.ZERO
                : record.lifetime(fallback).minusNanos(time.nanos() - seenAt);
    }

    /// Blocks until a lease expires.
    synchronized void awaitExpiry() throws InterruptedException {
        while (current() == null) {
            wait();
        }
        for (Duration left = left(); left.isPositive(); left = left()) {
            // Rounded up, so that it never wakes too early.
            wait(left.toMillis() + 1);
        }
    }
}
