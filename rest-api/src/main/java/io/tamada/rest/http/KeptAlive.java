package io.tamada.rest.http;

import io.tamada.ha.time.TimeSource;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/// Which TLS connections may stay open after an answer. Each keeps buffers of some 50 kB for as
/// long as it is open, idle or not, so that there are only so many; the others are closed as soon
/// as they were answered.
final class KeptAlive {

    static final int MOST = 100;

    private final TimeSource time;
    private final long forgottenAfterNanos;
    private final Map<InetSocketAddress, Long> usedAt = new HashMap<>();

    /// @param idleAtMost after which the server closes a connection that nobody uses
    KeptAlive(TimeSource time, Duration idleAtMost) {
        this.time = time;
        this.forgottenAfterNanos = idleAtMost.multipliedBy(2).toNanos();
    }

    /// @param client address and port, by which a connection is told
    synchronized boolean admits(InetSocketAddress client) {
        long now = time.nanos();
        usedAt.values().removeIf(last -> now - last > forgottenAfterNanos);
        if (!usedAt.containsKey(client) && usedAt.size() >= MOST) {
            return false;
        }
        usedAt.put(client, now);
        return true;
    }
}
