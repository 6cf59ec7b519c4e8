package io.tamada.rest.auth;

import io.tamada.ha.time.TimeSource;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// A DNS cache that resolves names again periodically, because addresses can change while the agent
/// runs. Lookups have a short timeout. While DNS is unavailable, a host keeps its last known
/// addresses: members must be able to communicate during network faults.
public final class HostAddressCache {

    private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(60);
    private static final Duration STALE_MAX = Duration.ofDays(1);
    private static final Duration LOOK_UP_MAX = Duration.ofSeconds(2);

    /// @param answeredNanos the time of the last successful lookup
    /// @param askedNanos the time of the last lookup attempt
    private record CachedLookup(List<InetAddress> addresses, long answeredNanos, long askedNanos) {}

    private final TimeSource time;
    private final Executor threads;
    private final Map<String, CachedLookup> byName = new ConcurrentHashMap<>();
    private final Set<String> refreshing = ConcurrentHashMap.newKeySet();

    /// @param threads runs the lookups, which cannot be interrupted
    public HostAddressCache(TimeSource time, Executor threads) {
        this.time = time;
        this.threads = threads;
    }

    /// Returns the last known addresses of a host, or an empty list if no lookup succeeded in time.
    ///
    /// @param host a name or a literal address
    public List<InetAddress> of(String host) throws InterruptedException {
        InetAddress literal = Network.address(host);
        if (literal != null) {
            return List.of(literal);
        }
        CachedLookup known = byName.get(host);
        if (known == null || isOlderThan(known.askedNanos(), REFRESH_INTERVAL)) {
            byName.values().removeIf(other -> isOlderThan(other.answeredNanos(), STALE_MAX));
            List<InetAddress> answer = lookUp(host);
            long now = time.nanos();
            CachedLookup before = byName.get(host);
            known =
                    answer.isEmpty() && before != null
                            ? new CachedLookup(before.addresses(), before.answeredNanos(), now)
                            : new CachedLookup(answer, now, now);
            byName.put(host, known);
        }
        return known.addresses();
    }

    /// Like [#of], but returns immediately, and leaves a lookup that is due to the background.
    List<InetAddress> lastKnown(String host) {
        InetAddress literal = Network.address(host);
        if (literal != null) {
            return List.of(literal);
        }
        if (refreshing.add(host)) {
            threads.execute(() -> {
                try {
                    var _ = of(host);
                } catch (InterruptedException _) {
                    // The server was closed.
                } finally {
                    refreshing.remove(host);
                }
            });
        }
        CachedLookup known = byName.get(host);
        return known == null ? List.of() : known.addresses();
    }

    private boolean isOlderThan(long sinceNanos, Duration lasted) {
        return time.nanos() - sinceNanos >= lasted.toNanos();
    }

    private List<InetAddress> lookUp(String host) throws InterruptedException {
        try {
            return CompletableFuture.supplyAsync(() -> addresses(host), threads)
                    .get(LOOK_UP_MAX.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            return List.of();
        }
    }

    private static List<InetAddress> addresses(String host) {
        try {
            return List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException e) {
            return List.of();
        }
    }
}
