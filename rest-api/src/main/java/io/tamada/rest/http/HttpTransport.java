package io.tamada.rest.http;

import io.tamada.ha.time.TimeSource;
import io.tamada.rest.RestSettings;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.UnresolvedAddressException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// The HTTP listener. Accepts connections and limits their number.
///
/// The JDK's HTTP server is not used because it never responds to a request whose lines end with a
/// bare LF. Health checks written for Patroni send such requests.
public final class HttpTransport implements AutoCloseable {

    private static final Logger LOG = System.getLogger(HttpTransport.class.getName());

    /// The system property that overrides the connection limit.
    public static final String CONNECTIONS_PROPERTY = "tamada.rest.connections";

    static final Duration IDLE_MAX = Duration.ofSeconds(30);

    /// An idle connection takes about 6 kB of the agent's small heap.
    private static final int CONNECTIONS_MAX = 2_048;

    /// File descriptors reserved for the rest of the process.
    private static final int FILES_KEPT = 1_000;

    /// The total size of the large responses that clients have not read yet.
    private static final int RESPONSES_BYTES = 4 << 20;

    private static final Duration STOP_MAX = Duration.ofSeconds(1);

    /// How long an interrupted request may take to send its response.
    private static final Duration RESPONSE_MAX = Duration.ofSeconds(3);

    private static final Duration ACCEPT_RETRY = Duration.ofMillis(100);

    private final ServerSocket server;
    private final @Nullable SSLContext tls;
    private final BooleanSupplier tlsOptional;
    private final TimeSource time;
    private final ExecutorService threads;
    private final TransferGuard guard;
    private final KeepAliveLimiter keepAliveLimiter;
    private final Thread acceptor;
    private final long connectionsMax = Long.getLong(CONNECTIONS_PROPERTY, connectionsMax());
    private final Set<HttpConnection> connections = ConcurrentHashMap.newKeySet();
    private final MemoryPool responses = new MemoryPool(RESPONSES_BYTES);
    private final HandshakeTurns handshakeTurns = new HandshakeTurns();
    private final AtomicLong idleOrder = new AtomicLong();
    private volatile Function<Request, Response> answers;
    private volatile RestSettings settings;
    private volatile boolean closing;

    /// Binds the address and starts accepting connections.
    ///
    /// @param tls null for plain HTTP
    /// @param tlsOptional whether plain HTTP is served beside TLS
    /// @param answers the request handler; must not throw
    /// @throws IOException if the address cannot be bound
    public HttpTransport(
            RestSettings settings,
            @Nullable SSLContext tls,
            BooleanSupplier tlsOptional,
            TimeSource time,
            Function<Request, Response> answers)
            throws IOException {
        this.answers = answers;
        this.settings = settings;
        this.tls = tls;
        this.tlsOptional = tlsOptional;
        this.time = time;
        this.keepAliveLimiter = new KeepAliveLimiter(time, IDLE_MAX);
        InetSocketAddress address = settings.listen().toBind();
        if (address.isUnresolved()) {
            throw new UnresolvedAddressException();
        }
        server = new ServerSocket(address.getPort(), settings.backlog(), address.getAddress());
        guard = new TransferGuard(Duration.ofSeconds(settings.limits().transferSecondsMax()));
        threads = Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("rest-", 0).factory());
        acceptor = Thread.ofPlatform().name("rest-listener").unstarted(this::acceptAll);
        acceptor.start();
    }

    /// Each connection uses a file descriptor, so the limit depends on the open file limit.
    private static long connectionsMax() {
        try (Stream<String> limits = Files.lines(Path.of("/proc/self/limits"))) {
            return limits.filter(line -> line.startsWith("Max open files"))
                    .map(line -> line.split("\\s+", -1)[3])
                    .filter(soft -> soft.matches("\\d{1,9}"))
                    .mapToLong(Long::parseLong)
                    .map(files ->
                            Math.min(CONNECTIONS_MAX, files - Math.min(FILES_KEPT, files / 2)))
                    .findFirst()
                    .orElse(CONNECTIONS_MAX);
        } catch (IOException e) {
            return CONNECTIONS_MAX;
        }
    }

    private void acceptAll() {
        boolean failing = false;
        while (!closing) {
            try {
                admit(server.accept());
                failing = false;
            } catch (IOException | RejectedExecutionException e) {
                if (!closing) {
                    // Usually the process has no file descriptor left.
                    LOG.log(
                            failing ? Level.DEBUG : Level.WARNING,
                            "could not accept a connection: {0}",
                            e.toString());
                    failing = true;
                    LockSupport.parkNanos(ACCEPT_RETRY.toNanos());
                }
            }
        }
    }

    private void admit(Socket socket) throws IOException {
        if (connections.size() >= connectionsMax && !closeLongestIdle()) {
            socket.close();
            return;
        }
        HttpConnection connection = new HttpConnection(this, guard, socket);
        connections.add(connection);
        threads.execute(() -> {
            try {
                connection.run();
            } finally {
                connections.remove(connection);
            }
        });
    }

    private boolean closeLongestIdle() {
        HttpConnection longest = null;
        for (HttpConnection each : connections) {
            if (longest == null || each.idleSince() < longest.idleSince()) {
                longest = each;
            }
        }
        if (longest == null || !longest.closeIfIdle()) {
            return false;
        }
        connections.remove(longest);
        return true;
    }

    /// Applies new settings and a new handler to subsequent requests.
    public void use(RestSettings next, Function<Request, Response> nextAnswers) {
        settings = next;
        answers = nextAnswers;
    }

    public InetSocketAddress address() {
        return (InetSocketAddress) server.getLocalSocketAddress();
    }

    Response answer(Request request) {
        return answers.apply(request);
    }

    HandshakeTurns handshakeTurns() {
        return handshakeTurns;
    }

    MemoryPool responses() {
        return responses;
    }

    RestSettings settings() {
        return settings;
    }

    @Nullable SSLContext tls() {
        return tls;
    }

    boolean acceptsPlain() {
        return tls == null || tlsOptional.getAsBoolean();
    }

    Instant now() {
        return time.wall();
    }

    /// A number that orders connections by when they became idle.
    long nextIdleOrder() {
        return idleOrder.incrementAndGet();
    }

    boolean isClosing() {
        return closing;
    }

    /// Returns whether this client's connection may stay open after a response.
    boolean keepsAlive(InetSocketAddress client) {
        return !closing && (tls == null || keepAliveLimiter.admits(client));
    }

    /// Stops accepting, and closes all connections. A request that does not end soon is
    /// interrupted, and can still respond.
    @Override
    public void close() {
        closing = true;
        try {
            server.close();
            // The port is free only when the acceptor has left its system call.
            boolean _ = acceptor.join(STOP_MAX);
            connections.forEach(HttpConnection::closeIfIdle);
            threads.shutdown();
            if (!threads.awaitTermination(STOP_MAX.toMillis(), TimeUnit.MILLISECONDS)) {
                threads.shutdownNow();
                boolean _ =
                        threads.awaitTermination(RESPONSE_MAX.toMillis(), TimeUnit.MILLISECONDS);
            }
        } catch (IOException e) {
            LOG.log(Level.WARNING, "could not close the REST API socket: {0}", e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            threads.shutdownNow();
            connections.forEach(HttpConnection::abort);
            guard.close();
        }
        LOG.log(Level.DEBUG, "listener closed");
    }
}
