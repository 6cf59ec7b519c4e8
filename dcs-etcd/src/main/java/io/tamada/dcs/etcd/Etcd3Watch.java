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
import io.tamada.dcs.etcd.EtcdAuthentication.Signed;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.dcs.WakeUps;
import io.tamada.ha.dcs.WakeUps.Hint;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.time.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Watches the cluster's keys over one stream, applies changes to the [KeyCache] and delivers them
/// as hints. A broken stream is replaced with one that resumes at the same revision.
final class Etcd3Watch implements AutoCloseable {

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration PAUSE = Duration.ofMillis(500);
    private static final Duration ENDS_WITHIN = Duration.ofSeconds(1);

    private static final Pattern POSITIONS =
            Pattern.compile("\"(?:xlog_location|receive_lsn|replay_lsn)\": ?\\d+");

    private final Etcd3Wire wire;
    private final Keys keys;
    private final KeyCache cache;
    private final Subscribers subscribers = new Subscribers();
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile CountDownLatch following = new CountDownLatch(0);
    private @Nullable Thread thread;

    Etcd3Watch(Etcd3Wire wire, Keys keys, KeyCache cache) {
        this.wire = wire;
        this.keys = keys;
        this.cache = cache;
    }

    Subscription add(WakeUps wakeUps) {
        Subscription own = subscribers.add(wakeUps);
        start();
        return own;
    }

    private synchronized void start() {
        if (thread == null && closed.getCount() > 0) {
            thread = PlatformThreads.start("etcd-watch", this::run);
        }
    }

    private void run() {
        boolean followed = true;
        try {
            while (!wire.isClosed()) {
                Signed signed =
                        wire.stream(Deadline.after(wire.time(), CONNECT_TIMEOUT), this::beginAnew);
                boolean follows = signed != null && follow(signed);
                if (follows || followed) {
                    subscribers.tell(Hint.CONNECTION);
                }
                followed = follows;
                if (closed.await(PAUSE.toMillis(), TimeUnit.MILLISECONDS)) {
                    return;
                }
            }
        } catch (InterruptedException | IllegalStateException _) {
            // Closed.
        }
    }

    /// Restarts the stream, because its server has been left, or its revisions no longer match
    /// those of the etcd cluster.
    void beginAnew() {
        following.countDown();
    }

    /// Returns when the stream has ended.
    ///
    /// @return whether the watch was established
    private boolean follow(Signed signed) throws InterruptedException {
        CountDownLatch ended = new CountDownLatch(1);
        following = ended;
        long known = cache.known();
        Events events = new Events(ended, known);
        StreamObserver<WatchRequest> requests = WatchGrpc.newStub(signed.channel()).watch(events);

        try {
            requests.onNext(
                    WatchRequest.newBuilder()
                            .setCreateRequest(
                                    WatchCreateRequest.newBuilder()
                                            .setKey(keys.first())
                                            .setRangeEnd(keys.end())
                                            .setStartRevision(known == 0 ? 0 : known + 1))
                            .build());
            ended.await();
            return events.opened;
        } finally {
            cache.closed();
            requests.onError(new InterruptedException("watch closed"));
        }
    }

    private final class Events implements StreamObserver<WatchResponse> {
        private final CountDownLatch ended;
        private final long known;
        private volatile boolean opened;

        /// The last value of each member key, without WAL positions.
        private final Map<String, String> members = new HashMap<>();

        /// @param known the revision after which events start; zero for the current one
        Events(CountDownLatch ended, long known) {
            this.ended = ended;
            this.known = known;
        }

        @Override
        public void onNext(WatchResponse response) {
            if (response.getCompactRevision() > 0 || response.getCanceled()) {
                // The intermediate events are no longer available.
                cache.lost();
                subscribers.tell(EnumSet.allOf(Hint.class));
                ended.countDown();
                return;
            }
            if (response.getCreated()) {
                cache.opened(known == 0 ? response.getHeader().getRevision() : known);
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
            cache.changed(changes);
            subscribers.tell(hints);
        }

        /// A member that has only advanced its WAL position is no reason for an HA cycle. Any other
        /// change of its key is, above all the leader's lease renewal.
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
            ended.countDown();
        }

        @Override
        public void onCompleted() {
            ended.countDown();
        }
    }

    /// Ends the stream before its connection is closed.
    @Override
    public void close() {
        Thread running;
        synchronized (this) {
            closed.countDown();
            running = thread;
        }
        if (running == null || running.equals(Thread.currentThread())) {
            return;
        }
        running.interrupt();
        try {
            boolean _ = running.join(ENDS_WITHIN);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
