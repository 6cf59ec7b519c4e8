package io.tamada.rest.http;

import io.tamada.ha.time.TimeSource;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/// Limits the number of TLS keep-alive connections. Each holds about 50 kB of buffers while it is
/// open, even when idle. Connections above the limit are closed after their response.
final class KeepAliveLimiter {

    static final int CONNECTIONS_MAX = 100;

    private final TimeSource time;
    private final long forgottenAfterNanos;
    private final Map<InetSocketAddress, Long> usedAt = new HashMap<>();

    /// @param idleAtMost the time after which the server closes an idle connection
    KeepAliveLimiter(TimeSource time, Duration idleAtMost) {
        this.time = time;
        this.forgottenAfterNanos = idleAtMost.multipliedBy(2).toNanos();
    }

    /// @param client the address and port that identify the connection
    synchronized boolean admits(InetSocketAddress client) {
        long now = time.nanos();
        usedAt.values().removeIf(last -> now - last > forgottenAfterNanos);
        if (!usedAt.containsKey(client) && usedAt.size() >= CONNECTIONS_MAX) {
            return false;
        }
        usedAt.put(client, now);
        return true;
    }
}
