package io.tamada.dcs.raft;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.Subscribers;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.dcs.WakeUps;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Long-polls the Raft leader for changes and delivers them as hints.
///
/// Followers poll too, because they apply a change only after the leader's next message reports it
/// as committed.
final class ChangeWatch implements AutoCloseable {

    private static final int WAIT_MILLIS = 20_000;
    private static final int SEARCH_MILLIS = 500;
    private static final int PAUSE_MILLIS = 50;

    private final RaftRequestSender client;
    private final KeyPaths paths;
    private final TimeSource time;
    private final Subscribers subscribers = new Subscribers();
    private @Nullable Thread thread;
    private volatile boolean closed;

    ChangeWatch(RaftRequestSender client, KeyPaths paths, TimeSource time) {
        this.client = client;
        this.paths = paths;
        this.time = time;
    }

    Subscription add(WakeUps wakeUps) {
        Subscription own = subscribers.add(wakeUps);
        start();
        return own;
    }

    private synchronized void start() {
        if (thread == null && !closed) {
            thread = PlatformThreads.start("raft-watch " + paths, this::run);
        }
    }

    private void run() {
        long revision = -1;
        boolean connected = false;
        try {
            while (!closed) {
                // While disconnected, request an immediate response, so that a new leader is
                // reported even without a change.
                RaftReply reply =
                        client.send(
                                new RaftRequest.Await(revision, connected ? WAIT_MILLIS : 0),
                                Deadline.after(
                                        time,
                                        Duration.ofMillis(
                                                connected ? 2 * WAIT_MILLIS : SEARCH_MILLIS)));
                boolean answered = reply instanceof RaftReply.Changes;
                if (answered != connected) {
                    connected = answered;
                    subscribers.tell(WakeUps.Hint.CONNECTION);
                }
                if (reply instanceof RaftReply.Changes(long now, List<String> keys)) {
                    if (revision >= 0 && now != revision) {
                        subscribers.tell(hints(keys));
                    }
                    revision = now;
                } else {
                    // A node that could not be reopened fails immediately, without searching for a
                    // leader.
                    Thread.sleep(PAUSE_MILLIS);
                }
            }
        } catch (InterruptedException _) {
            // The watch was closed.
        }
    }

    private Set<WakeUps.Hint> hints(List<String> keys) {
        if (keys.isEmpty()) {
            return EnumSet.complementOf(EnumSet.of(WakeUps.Hint.CONNECTION));
        }
        Set<WakeUps.Hint> hints = EnumSet.noneOf(WakeUps.Hint.class);
        for (String key : keys) {
            String relative = paths.relative(key);
            if (relative != null) {
                hints.add(KeyPaths.hint(relative));
            }
        }
        return hints;
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (thread != null) {
            thread.interrupt();
        }
    }
}
