package io.tamada.ha.runtime;

import java.time.Duration;

/// Limits how often requests can trigger an HA cycle: a burst of 30, then 10 per second. Each cycle
/// queries the DCS and PostgreSQL, and any client of the REST API can request one.
///
/// A leader race needs fewer cycles, so it is not delayed.
final class RefreshRateLimiter {

    private static final long INTERVAL_NANOS = Duration.ofMillis(100).toNanos();
    private static final int BURST = 30;

    /// The time at which the token bucket is full again, at one token per interval. Written only by
    /// the HA loop.
    private volatile long bucketFullNanos;

    RefreshRateLimiter(long now) {
        bucketFullNanos = now;
    }

    /// Records a cycle, whatever triggered it.
    void recordCycle(long now) {
        long debt = Math.max(bucketFullNanos - now, 0) + INTERVAL_NANOS;
        bucketFullNanos = now + Math.min(debt, BURST * INTERVAL_NANOS);
    }

    /// Returns the earliest time at which a request may trigger another cycle.
    long nextNanos() {
        return bucketFullNanos - (BURST - 1) * INTERVAL_NANOS;
    }
}
