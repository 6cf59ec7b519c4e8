package io.tamada.dcs.etcd;

import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.stub.StreamObserver;
import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.Subscribers;
import io.tamada.dcs.etcd.EtcdAuthentication.AuthenticatedChannel;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.dcs.WakeUps;
import io.tamada.ha.dcs.WakeUps.Hint;
import io.tamada.ha.time.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Watches the cluster's keys over one stream, applies changes to the [KeyCache] and delivers them
/// as hints. A broken stream is replaced with one that resumes at the same revision.
final class Etcd3Watch implements AutoCloseable {

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration PAUSE = Duration.ofMillis(500);

    private static final Pattern POSITIONS =
            Pattern.compile("\"(?:xlog_location|receive_lsn|replay_lsn)\": ?\\d+");

    private final Etcd3Client client;
    private final EtcdKeys keys;
    private final KeyCache cache;
    private final Subscribers subscribers = new Subscribers();
    private final AtomicBoolean started = new AtomicBoolean();
    private volatile @Nullable WatchStream current;
    private volatile boolean closed;

    /// Whether the last stream was established. Only the watch thread of [Etcd3Client] uses this
    /// field.
    private boolean lastStreamOpened = true;

    Etcd3Watch(Etcd3Client client, EtcdKeys keys, KeyCache cache) {
        this.client = client;
        this.keys = keys;
        this.cache = cache;
    }

    Subscription add(WakeUps wakeUps) {
        Subscription own = subscribers.add(wakeUps);
        if (started.compareAndSet(false, true)) {
            client.schedule(this::connect, Duration.ZERO);
        }
        return own;
    }

    private void connect() {
        WatchStream events = new WatchStream();
        current = events;
        if (closed) {
            return;
        }
        try {
            AuthenticatedChannel authenticated =
                    client.stream(Deadline.after(client.time(), CONNECT_TIMEOUT), events);
            if (authenticated == null) {
                events.end();
            } else {
                events.open(authenticated);
            }
        } catch (InterruptedException _) {
            // The client was closed.
            Thread.currentThread().interrupt();
        } catch (IllegalStateException _) {
            events.end();
        } finally {
            if (events.hasEnded()) {
                client.streamEnded(events);
            }
        }
    }

    private void reconnectAfter(WatchStream ended) {
        cache.watchClosed();
        if (ended.opened || lastStreamOpened) {
            subscribers.tell(Hint.CONNECTION);
        }
        lastStreamOpened = ended.opened;
        client.schedule(this::connect, PAUSE);
    }

    /// Restarts the stream, because its revisions no longer match those of the etcd cluster.
    void restartStream() {
        WatchStream events = current;
        if (events != null) {
            events.end();
        }
    }

    /// One watch stream. [#run] ends the stream; [Etcd3Client] calls it when it switches to another
    /// server.
    private final class WatchStream implements StreamObserver<WatchResponse>, Runnable {

        private @Nullable StreamObserver<WatchRequest> requests;
        private boolean ended;

        /// The revision after which events start; zero for the current one.
        private volatile long resumeRevision;

        private volatile boolean opened;

        /// The last value of each member key, without WAL positions.
        private final Map<String, String> members = new HashMap<>();

        synchronized void open(AuthenticatedChannel authenticated) {
            if (ended) {
                return;
            }
            resumeRevision = cache.resumeRevision();
            StreamObserver<WatchRequest> stream =
                    WatchGrpc.newStub(authenticated.channel()).watch(this);
            requests = stream;
            stream.onNext(
                    WatchRequest.newBuilder()
                            .setCreateRequest(
                                    WatchCreateRequest.newBuilder()
                                            .setKey(keys.first())
                                            .setRangeEnd(keys.end())
                                            .setStartRevision(
                                                    resumeRevision == 0 ? 0 : resumeRevision + 1))
                            .build());
        }

        synchronized boolean hasEnded() {
            return ended;
        }

        /// Cancels the stream, and has it replaced unless the watch is closed.
        synchronized void end() {
            if (ended) {
                return;
            }
            ended = true;
            client.streamEnded(this);
            if (requests != null) {
                requests.onError(new InterruptedException("watch closed"));
            }
            if (!closed) {
                client.schedule(() -> reconnectAfter(this), Duration.ZERO);
            }
        }

        @Override
        public void run() {
            end();
        }

        @Override
        public void onNext(WatchResponse response) {
            if (hasEnded()) {
                return;
            }
            if (response.getCompactRevision() > 0 || response.getCanceled()) {
                // The intermediate events are no longer available.
                cache.clear();
                subscribers.tell(EnumSet.allOf(Hint.class));
                end();
                return;
            }
            if (response.getCreated()) {
                cache.watchOpened(
                        resumeRevision == 0 ? response.getHeader().getRevision() : resumeRevision);
                opened = true;
                // An earlier read may lack changes made before the stream started.
                subscribers.tell(Hint.CONNECTION);
            }
            Set<Hint> hints = EnumSet.noneOf(Hint.class);
            List<KeyCache.Change> changes = new ArrayList<>();
            for (Event event : response.getEventsList()) {
                KeyValue now = event.getKv();
                String key = keys.relative(now);
                if (key != null) {
                    boolean gone = event.getType() == Event.EventType.DELETE;
                    changes.add(
                            new KeyCache.Change(
                                    key, now.getModRevision(), gone ? null : keys.entry(now)));
                    hints.add(hint(key, now, gone));
                }
            }
            cache.applyEvents(changes);
            subscribers.tell(hints);
        }

        /// Returns the hint for a changed key. A member that has only advanced its WAL position
        /// does not trigger an HA cycle. Any other change of a member key does, in particular the
        /// leader's lease renewal.
        private Hint hint(String key, KeyValue now, boolean gone) {
            Hint hint = KeyPaths.hint(key);
            if (hint != Hint.MEMBERS || gone) {
                members.remove(key);
                return hint;
            }
            String value = POSITIONS.matcher(now.getValue().toStringUtf8()).replaceAll("");
            return value.equals(members.put(key, value)) ? Hint.STATUS : hint;
        }

        @Override
        public void onError(Throwable problem) {
            end();
        }

        @Override
        public void onCompleted() {
            end();
        }
    }

    /// Ends the stream before its connection is closed.
    @Override
    public void close() {
        closed = true;
        restartStream();
        cache.watchClosed();
    }
}
