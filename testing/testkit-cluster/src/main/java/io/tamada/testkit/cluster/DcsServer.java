package io.tamada.testkit.cluster;

import io.tamada.dcs.KeyValueStore;
import io.tamada.dcs.KeyValueStore.Entry;
import io.tamada.dcs.KeyValueStore.Range;
import io.tamada.dcs.KeyValueStore.Session;
import io.tamada.dcs.KeyValueStore.SessionResult;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.dcs.WakeUps.Hint;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.Revision;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import io.tamada.testkit.cluster.Wire.Answer;
import io.tamada.testkit.cluster.Wire.Call;
import io.tamada.testkit.internal.InMemoryStore;
import io.tamada.testkit.internal.StoreNetwork;
import io.tamada.testkit.internal.Waiter;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Serves an [InMemoryStore] on the loopback interface, to agents in other processes.
final class DcsServer {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int TICK_MILLIS = 50;
    private static final int BACKLOG = 1024;
    private static final int HINTS_MAX = 1024;

    private final TimeSource time = new SystemTime();

    /// One store for each base path.
    private final Map<String, InMemoryStore> stores = new ConcurrentHashMap<>();

    /// Serves until the process exits.
    void serve(int port) throws IOException {
        try (ServerSocket listener = new ServerSocket()) {
            listener.bind(new InetSocketAddress(Member.ADDRESS, port), BACKLOG);
            listener.setSoTimeout(TICK_MILLIS);
            while (true) {
                try {
                    Socket client = listener.accept();
                    PlatformThreads.start("dcs-request", () -> respond(client));
                } catch (SocketTimeoutException _) {
                    // Sessions also expire while no request arrives.
                    stores.values().forEach(InMemoryStore::tick);
                }
            }
        }
    }

    private void respond(Socket client) {
        try (client) {
            client.setSoTimeout((int) TIMEOUT.toMillis());
            Wire wire = new Wire(client);
            List<String> request = wire.receive();
            try (KeyValueStore store =
                    stores.computeIfAbsent(request.get(1), _ -> new InMemoryStore(time))
                            .connect(Waiter.sleeping(time), StoreNetwork.PERFECT)) {
                List<String> arguments = request.subList(2, request.size());
                wire.send(perform(Call.valueOf(request.getFirst()), arguments, store, wire));
            }
        } catch (IOException | InterruptedException _) {
            // The client has disconnected, or will report the outcome as unknown.
        }
    }

    private List<String> perform(Call call, List<String> given, KeyValueStore store, Wire wire)
            throws IOException, InterruptedException {
        Deadline by = Deadline.after(time, TIMEOUT);
        return switch (call) {
            case RANGE -> encoded(store.range(by));
            case PUT ->
                    encoded(
                            store.put(
                                    given.get(0),
                                    given.get(1),
                                    precondition(given.get(2)),
                                    given.get(3).isEmpty() ? null : session(given, 3),
                                    by));
            case REMOVE -> encoded(store.remove(given.get(0), precondition(given.get(1)), by));
            case REMOVE_OWNED -> encoded(store.removeOwned(given.get(0), session(given, 1), by));
            case REMOVE_ALL -> encoded(store.removeAll(by));
            case OPEN_SESSION -> encoded(store.openSession(Duration.parse(given.get(0)), by));
            case RENEW_SESSION ->
                    encoded(store.renewSession(session(given, 1), orNull(given.get(0)), by));
            case ALL_KEYS -> allKeys(by);
            case WATCH -> watch(store, wire);
        };
    }

    private List<String> allKeys(Deadline by) throws InterruptedException {
        List<String> response = new ArrayList<>(List.of(Answer.YES.name()));
        for (Map.Entry<String, InMemoryStore> cluster : stores.entrySet()) {
            try (KeyValueStore store =
                    cluster.getValue().connect(Waiter.sleeping(time), StoreNetwork.PERFECT)) {
                if (store.range(by) instanceof KeyValueStore.Range.Seen(var entries)) {
                    entries.forEach(entry -> response.add(cluster.getKey() + "/" + entry.key()));
                }
            }
        }
        return response;
    }

    /// Sends change notifications until the connection fails.
    private static List<String> watch(KeyValueStore store, Wire wire)
            throws IOException, InterruptedException {
        BlockingQueue<Hint> hints = new ArrayBlockingQueue<>(HINTS_MAX);
        try (Subscription _ = store.watch(hints::offer)) {
            for (Hint hint = Hint.CONNECTION; ; hint = hints.take()) {
                wire.send(List.of(hint.name()));
            }
        }
    }

    private static Session session(List<String> given, int at) {
        return new Session(given.get(at), Duration.parse(given.get(at + 1)));
    }

    private static @Nullable String orNull(String text) {
        return text.isEmpty() ? null : text;
    }

    private static Precondition precondition(String text) {
        return switch (text) {
            case DcsClient.ABSENT -> Precondition.absent();
            case DcsClient.WHATEVER -> Precondition.whatever();
            default -> new Precondition.At(DcsClient.revision(text));
        };
    }

    private static List<String> encoded(Range range) {
        return switch (range) {
            case Range.Seen(List<Entry> entries) -> {
                List<String> message = new ArrayList<>(List.of(Answer.YES.name()));
                for (Entry entry : entries) {
                    message.add(entry.key());
                    message.add(entry.value());
                    message.add(DcsClient.text(entry.revision()));
                    message.add(Objects.toString(entry.session(), ""));
                }
                yield message;
            }
            case Range.Unknown(String problem) -> List.of(Answer.UNKNOWN.name(), problem);
        };
    }

    private static List<String> encoded(WriteResult result) {
        return switch (result) {
            case WriteResult.Applied(Revision revision) ->
                    List.of(Answer.YES.name(), DcsClient.text(revision));
            case WriteResult.Refused(String reason) -> List.of(Answer.NO.name(), reason);
            case WriteResult.Unknown(String problem) -> List.of(Answer.UNKNOWN.name(), problem);
        };
    }

    private static List<String> encoded(SessionResult result) {
        return switch (result) {
            case SessionResult.Granted(Session session) ->
                    List.of(Answer.YES.name(), session.id(), session.ttl().toString());
            case SessionResult.NotOwner(Session session, String reason) ->
                    List.of(
                            Answer.NOT_OWNER.name(),
                            session.id(),
                            session.ttl().toString(),
                            reason);
            case SessionResult.Lost(String reason) -> List.of(Answer.NO.name(), reason);
            case SessionResult.Unknown(String problem) -> List.of(Answer.UNKNOWN.name(), problem);
        };
    }
}
