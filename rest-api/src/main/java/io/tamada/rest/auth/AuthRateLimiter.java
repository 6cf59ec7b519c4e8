package io.tamada.rest.auth;

import io.tamada.ha.time.TimeSource;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Bounds how many passwords can be tried from one address: so many at once, and then two a second.
public final class AuthRateLimiter {

    private static final long EACH_NANOS = Duration.ofMillis(500).toNanos();
    private static final int AT_ONCE = 100;

    /// More addresses than this are not kept apart from one another for long.
    private static final int ADDRESSES_MAX = 10_000;

    private final TimeSource time;

    /// When the wrong guesses of an address are forgotten, if there are no more.
    private final Map<InetAddress, Long> forgotten = new ConcurrentHashMap<>();

    public AuthRateLimiter(TimeSource time) {
        this.time = time;
    }

    /// True when this address has to wait before it may try again.
    boolean areUsedUp(InetAddress address) {
        Long until = forgotten.get(address);
        return until != null && until - time.nanos() > AT_ONCE * EACH_NANOS;
    }

    void wrong(InetAddress address) {
        long now = time.nanos();
        if (forgotten.size() >= ADDRESSES_MAX) {
            forgotten.values().removeIf(until -> until - now <= AT_ONCE / 2 * EACH_NANOS);
        }
        forgotten.merge(
                address,
                now + EACH_NANOS,
                (until, _) -> Math.max(until - now, 0) + now + EACH_NANOS);
    }
}
