package io.tamada.dcs.etcd;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.Subscribers;
import io.tamada.dcs.etcd.Etcd2Reply.Answered;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.dcs.WakeUps;
import io.tamada.ha.dcs.WakeUps.Hint;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.time.Deadline;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Watches the cluster's keys by long polling. Each request starts at the index where the previous
/// one ended.
final class Etcd2Watch implements AutoCloseable {

    /// The timeout of one long poll. A connection that was lost without notice is replaced after
    /// this time.
    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration RETRY_DELAY = Duration.ofMillis(500);

    private final Etcd2Http http;
    private final KeyPaths paths;
    private final Subscribers subscribers = new Subscribers();
    private @Nullable Thread thread;
    private boolean closed;

    Etcd2Watch(Etcd2Http http, KeyPaths paths) {
        this.http = http;
        this.paths = paths;
    }

    synchronized Subscription add(WakeUps wakeUps) {
        Subscription own = subscribers.add(wakeUps);
        if (thread == null && !closed) {
            thread = PlatformThreads.start("etcd-watch " + paths, this::run);
        }
        return own;
    }

    private void run() {
        boolean connected = true;
        long next = 0;
        try {
            while (!http.isClosed() && !Thread.currentThread().isInterrupted()) {
                long after = next == 0 ? readNextIndex() : awaitChange(next);
                if (connected != after > 0) {
                    connected = after > 0;
                    subscribers.tell(Hint.CONNECTION);
                }
                if (next == 0 && after > 0) {
                    // Earlier changes may have been missed.
                    subscribers.tell(EnumSet.allOf(Hint.class));
                }
                next = after;
                if (next == 0 && http.awaitClose(RETRY_DELAY)) {
                    return;
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Returns the index of the next change, or 0 if no server responds.
    private long readNextIndex() throws InterruptedException {
        Map<String, String> query = Map.of("quorum", "true");
        return http.list(paths, query, Deadline.after(http.time(), READ_TIMEOUT))
                                instanceof Answered answered
                        && !answered.isServerError()
                ? answered.index() + 1
                : 0;
    }

    /// Waits for a change.
    ///
    /// @return the index to wait for next; 0 if the watch position is lost
    private long awaitChange(long next) throws InterruptedException {
        Map<String, String> query =
                Map.of("wait", "true", "recursive", "true", "waitIndex", Long.toString(next));
        Deadline by = Deadline.after(http.time(), POLL_TIMEOUT);
        return switch (http.await(Etcd2Http.keyUrlPath(paths.base()), query, by)) {
            // No change.
            case Etcd2Reply.NoResponse _ when by.hasPassed() -> next;
            case Etcd2Reply.NoResponse _ -> 0;
            case Answered answered -> {
                Etcd2Reply.Node node = answered.isOk() ? answered.node() : null;
                if (node == null) {
                    yield 0;
                }
                String key = paths.relative(node.path());
                subscribers.tell(key == null ? Hint.OTHER : KeyPaths.hint(key));
                yield node.modified() + 1;
            }
        };
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (thread != null) {
            thread.interrupt();
        }
    }
}
