package io.tamada.rest.auth;

import io.tamada.ha.time.TimeSource;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Looks names up again once in a while: their addresses may change while the agent runs. A slow
/// name server delays nobody for long, and while none answers a host keeps the addresses it had:
/// members need each other most when the network has faults.
public final class HostNames {

    private static final Duration REMEMBERED = Duration.ofSeconds(60);
    private static final Duration BELIEVED = Duration.ofDays(1);
    private static final Duration LOOK_UP_MAX = Duration.ofSeconds(2);

    /// @param answeredNanos when the name server said so
    /// @param askedNanos when it was last asked, maybe in vain
    private record Known(List<InetAddress> addresses, long answeredNanos, long askedNanos) {}

    private final TimeSource time;
    private final Executor threads;
    private final Map<String, Known> byName = new ConcurrentHashMap<>();

    /// @param threads runs look-ups, which can't be interrupted
    public HostNames(TimeSource time, Executor threads) {
        this.time = time;
        this.threads = threads;
    }

    /// The addresses of a host by the last answer; none when there was none in time.
    ///
    /// @param host a name or a literal address
    public List<InetAddress> of(String host) throws InterruptedException {
        InetAddress literal = Networks.address(host);
        if (literal != null) {
            return List.of(literal);
        }
        Known known = byName.get(host);
        if (known == null || isOver(known.askedNanos(), REMEMBERED)) {
            byName.values().removeIf(other -> isOver(other.answeredNanos(), BELIEVED));
            List<InetAddress> answer = lookUp(host);
            long now = time.nanos();
            Known before = byName.get(host);
            known =
                    answer.isEmpty() && before != null
                            ? new Known(before.addresses(), before.answeredNanos(), now)
                            : new Known(answer, now, now);
            byName.put(host, known);
        }
        return known.addresses();
    }

    private boolean isOver(long sinceNanos, Duration lasted) {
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
