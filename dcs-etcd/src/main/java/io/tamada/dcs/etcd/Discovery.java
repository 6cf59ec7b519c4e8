package io.tamada.dcs.etcd;

import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Discovers other servers from the etcd member list: after the first response, after switching to
/// another server, and every few minutes. The request runs on its own thread, so that a slow
/// response does not delay a lease renewal.
final class Discovery {

    static final Duration REFRESH_INTERVAL = Duration.ofMinutes(5);

    /// The first delay after a failed request. It doubles with each failure, up to the refresh
    /// interval.
    static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /// How long the first call waits for the member list. Until the list arrives, only one server
    /// may be known.
    private static final Duration FIRST_WAIT = Duration.ofMillis(500);

    private final EtcdServers servers;
    private final boolean enabled;
    private final TimeSource time;
    private @Nullable Endpoint lastAsked;
    private boolean running;
    private long finishedAt;
    private Duration interval = Duration.ZERO;
    private Duration retryInterval = RETRY_INTERVAL;

    Discovery(EtcdServers servers, boolean enabled, TimeSource time) {
        this.servers = servers;
        this.enabled = enabled;
        this.time = time;
        this.finishedAt = time.nanos();
    }

    /// Requests the client URLs of the voting members from a server.
    interface MemberList {
        /// @return empty if the server does not provide them
        List<String> clientUrls(Deadline by) throws InterruptedException;
    }

    /// Records that a server has just responded to a call.
    ///
    /// @param by the deadline of that call
    void recordResponse(Endpoint server, MemberList list, Deadline by) throws InterruptedException {
        boolean first;
        synchronized (this) {
            if (!isDue(server)) {
                return;
            }
            first = lastAsked == null;
            lastAsked = server;
            running = true;
        }
        try {
            Thread request = PlatformThreads.start("etcd-discovery", () -> refresh(list));
            if (first) {
                var _ = request.join(by.within(FIRST_WAIT).remaining());
            }
        } catch (OutOfMemoryError _) {
            // The operating system could not create another thread.
            finished(List.of());
        }
    }

    private boolean isDue(Endpoint server) {
        boolean moved = lastAsked != null && !lastAsked.equals(server);
        Duration wait = moved ? RETRY_INTERVAL : interval;
        return enabled && !running && time.nanos() - finishedAt >= wait.toNanos();
    }

    private void refresh(MemberList list) {
        List<Endpoint> found = List.of();
        try {
            found = endpoints(list.clientUrls(Deadline.after(time, TIMEOUT)));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            finished(found);
        }
    }

    private synchronized void finished(List<Endpoint> found) {
        running = false;
        finishedAt = time.nanos();
        if (found.isEmpty()) {
            // A user without permission to read the list continues with the known servers.
            interval = retryInterval;
            Duration doubled = retryInterval.multipliedBy(2);
            retryInterval = doubled.compareTo(REFRESH_INTERVAL) < 0 ? doubled : REFRESH_INTERVAL;
        } else {
            servers.setDiscovered(found);
            interval = REFRESH_INTERVAL;
            retryInterval = RETRY_INTERVAL;
        }
    }

    private static List<Endpoint> endpoints(List<String> urls) {
        List<Endpoint> found = new ArrayList<>();
        for (String url : urls) {
            try {
                found.add(Endpoint.ofUrl(url, Endpoint.DEFAULT_PORT));
            } catch (IllegalArgumentException _) {
                // A Unix-domain socket or an unsupported URL.
            }
        }
        return found;
    }
}
