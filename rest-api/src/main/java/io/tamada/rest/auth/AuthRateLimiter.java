package io.tamada.rest.auth;

import io.tamada.ha.time.TimeSource;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Limits failed password attempts per client address: an initial burst, then two per second.
public final class AuthRateLimiter {

    private static final long INTERVAL_NANOS = Duration.ofMillis(500).toNanos();
    private static final int BURST = 100;

    /// Above this many tracked addresses, those with few failures are evicted.
    private static final int ADDRESSES_MAX = 10_000;

    private final TimeSource time;

    /// The time at which each address's failed attempts expire, if no more follow.
    private final Map<InetAddress, Long> expiries = new ConcurrentHashMap<>();

    public AuthRateLimiter(TimeSource time) {
        this.time = time;
    }

    /// Returns true if this address must wait before its next attempt.
    boolean isLimited(InetAddress address) {
        Long until = expiries.get(address);
        return until != null && until - time.nanos() > BURST * INTERVAL_NANOS;
    }

    void recordFailure(InetAddress address) {
        long now = time.nanos();
        if (expiries.size() >= ADDRESSES_MAX) {
            expiries.values().removeIf(until -> until - now <= BURST / 2 * INTERVAL_NANOS);
        }
        expiries.merge(
                address,
                now + INTERVAL_NANOS,
                (until, _) -> Math.max(until - now, 0) + now + INTERVAL_NANOS);
    }
}
