package io.tamada.testkit.cluster;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueStore;
import io.tamada.ha.dcs.DcsCapabilities;
import io.tamada.ha.dcs.DcsConnection;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.dcs.WakeUps;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.Revision;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import io.tamada.testkit.cluster.Wire.Answer;
import io.tamada.testkit.cluster.Wire.Call;
import io.tamada.testkit.internal.InMemoryStore;
import io.tamada.testkit.internal.Waiter;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/// A client of [DcsServer], with one connection for each call.
final class DcsClient implements KeyValueStore {

    static final String ABSENT = "absent";
    static final String WHATEVER = "whatever";

    private static final TimeSource TIME = new SystemTime.WithoutSuspendTime();
    private static final Duration RECONNECT_PAUSE = Duration.ofMillis(200);
    private static final int WATCH_CONNECT_MILLIS = 5000;

    private final InetSocketAddress server;
    private final KeyPaths paths;
    private final List<Thread> watches = new CopyOnWriteArrayList<>();
    private volatile boolean closed;

    DcsClient(int port, KeyPaths paths) {
        this.server = new InetSocketAddress(Member.ADDRESS, port);
        this.paths = paths;
    }

    @Override
    public DcsCapabilities capabilities() {
        return InMemoryStore.CAPABILITIES;
    }

    @Override
    public Range range(Deadline by) throws InterruptedException {
        List<String> response = call(by, Call.RANGE);
        if (answer(response) != Answer.YES) {
            return new Range.Unknown(response.get(1));
        }
        List<Entry> entries = new ArrayList<>();
        for (int i = 1; i < response.size(); i += 4) {
            String session = response.get(i + 3);
            entries.add(
                    new Entry(
                            response.get(i),
                            response.get(i + 1),
                            revision(response.get(i + 2)),
                            session.isEmpty() ? null : session));
        }
        return new Range.Seen(entries);
    }

    DcsConnection.Listing clusters(String namespace, Deadline by) throws InterruptedException {
        List<String> response = call(by, Call.ALL_KEYS);
        return answer(response) == Answer.YES
                ? new DcsConnection.Listing.Seen(
                        response.stream()
                                .flatMap(path -> KeyPaths.clusterOf(namespace, path).stream())
                                .toList())
                : new DcsConnection.Listing.Unknown(response.get(1));
    }

    @Override
    public WriteResult put(
            String key, String value, Precondition when, @Nullable Session session, Deadline by)
            throws InterruptedException {
        String id = session == null ? "" : session.id();
        String ttl = session == null ? "" : session.ttl().toString();
        return written(call(by, Call.PUT, key, value, text(when), id, ttl));
    }

    @Override
    public WriteResult remove(String key, Precondition when, Deadline by)
            throws InterruptedException {
        return written(call(by, Call.REMOVE, key, text(when)));
    }

    @Override
    public WriteResult removeOwned(String key, Session session, Deadline by)
            throws InterruptedException {
        return written(call(by, Call.REMOVE_OWNED, key, session.id(), session.ttl().toString()));
    }

    @Override
    public WriteResult removeAll(Deadline by) throws InterruptedException {
        return written(call(by, Call.REMOVE_ALL));
    }

    @Override
    public SessionResult openSession(Duration ttl, Deadline by) throws InterruptedException {
        return granted(call(by, Call.OPEN_SESSION, ttl.toString()));
    }

    @Override
    public SessionResult renewSession(Session session, @Nullable String ownedKey, Deadline by)
            throws InterruptedException {
        String key = Objects.toString(ownedKey, "");
        return granted(call(by, Call.RENEW_SESSION, key, session.id(), session.ttl().toString()));
    }

    @Override
    public Subscription watch(WakeUps wakeUps) {
        if (closed) {
            return () -> {};
        }
        Thread watch = PlatformThreads.start("dcs-watch", () -> follow(wakeUps));
        watches.add(watch);
        return () -> {
            watches.remove(watch);
            watch.interrupt();
        };
    }

    /// Forwards change notifications until the thread is interrupted.
    private void follow(WakeUps wakeUps) {
        while (!closed) {
            try (Socket socket = SocketChannel.open().socket()) {
                socket.connect(server, WATCH_CONNECT_MILLIS);
                Wire wire = new Wire(socket);
                wire.send(List.of(Call.WATCH.name(), paths.base()));
                while (!Thread.currentThread().isInterrupted()) {
                    wakeUps.wake(WakeUps.Hint.valueOf(wire.receive().getFirst()));
                }
            } catch (IOException _) {
                // The server sends a notification when the next connection is made.
            }
            try {
                Waiter.sleeping(TIME).pause(TIME.nanos() + RECONNECT_PAUSE.toNanos());
            } catch (InterruptedException _) {
                return;
            }
        }
    }

    @Override
    public void close() {
        closed = true;
        watches.forEach(Thread::interrupt);
    }

    private List<String> call(Deadline by, Call call, String... arguments)
            throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        List<String> request = new ArrayList<>(List.of(call.name(), paths.base()));
        request.addAll(List.of(arguments));
        // A channel's socket can be interrupted, unlike a plain socket.
        try (Socket socket = SocketChannel.open().socket()) {
            socket.connect(server, millis(by));
            socket.setSoTimeout(millis(by));
            Wire wire = new Wire(socket);
            wire.send(request);
            return wire.receive();
        } catch (IOException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            return List.of(Answer.UNKNOWN.name(), "the DCS of the test did not respond: " + e);
        }
    }

    private int millis(Deadline by) throws IOException {
        if (closed || by.hasPassed()) {
            throw new IOException(closed ? "this client is closed" : "the deadline has passed");
        }
        return Math.clamp(by.remaining().toMillis(), 1, Integer.MAX_VALUE);
    }

    private static Answer answer(List<String> response) {
        return Answer.valueOf(response.getFirst());
    }

    private static WriteResult written(List<String> response) {
        return switch (answer(response)) {
            case YES -> new WriteResult.Applied(revision(response.get(1)));
            case NO -> new WriteResult.Refused(response.get(1));
            case NOT_OWNER, UNKNOWN -> new WriteResult.Unknown(response.get(1));
        };
    }

    private static SessionResult granted(List<String> response) {
        return switch (answer(response)) {
            case YES -> new SessionResult.Granted(session(response));
            case NOT_OWNER -> new SessionResult.NotOwner(session(response), response.get(3));
            case NO -> new SessionResult.Lost(response.get(1));
            case UNKNOWN -> new SessionResult.Unknown(response.get(1));
        };
    }

    private static Session session(List<String> response) {
        return new Session(response.get(1), Duration.parse(response.get(2)));
    }

    private static String text(Precondition when) {
        return switch (when) {
            case Precondition.Absent _ -> ABSENT;
            case Precondition.Whatever _ -> WHATEVER;
            case Precondition.At(Revision revision) -> text(revision);
        };
    }

    static String text(Revision revision) {
        return "@" + revision.value();
    }

    static Revision revision(String text) {
        return new Revision(text.substring(1));
    }
}
