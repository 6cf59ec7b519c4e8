package io.tamada.rest.http;

import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import io.tamada.rest.RestSettings;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnresolvedAddressException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// The HTTP listener. Accepts connections and limits their number. One thread watches them all, and
/// passes those with a request to the [Workers].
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
    private static final int RESERVED_DESCRIPTORS = 1_000;

    /// The total size of the large responses that clients have not read yet.
    private static final int RESPONSES_BYTES = 4 << 20;

    private static final Duration STOP_MAX = Duration.ofSeconds(1);

    /// How long an interrupted request may take to send its response.
    private static final Duration RESPONSE_MAX = Duration.ofSeconds(3);

    private static final Duration ACCEPT_RETRY = Duration.ofMillis(100);

    /// The maximum number of connections to accept before the existing ones are served again.
    private static final int ACCEPTS_MAX = 64;

    /// The shortest interval between two searches for expired connections.
    private static final Duration SWEEP_MIN = Duration.ofSeconds(1);

    private final ServerSocketChannel server;
    private final InetSocketAddress address;
    private final Selector selector;
    private final @Nullable SSLContext tls;
    private final BooleanSupplier tlsOptional;
    private final TimeSource time;
    private final Workers workers = new Workers(PlatformThreads.factory("rest"));
    private final TransferGuard guard;
    private final KeepAliveLimiter keepAliveLimiter;

    private final long connectionsMax = Long.getLong(CONNECTIONS_PROPERTY, connectionsMax());
    private final Set<HttpConnection> connections = ConcurrentHashMap.newKeySet();
    private final MemoryPool responses = new MemoryPool(RESPONSES_BYTES);
    private final HandshakeLimiter handshakeLimiter = new HandshakeLimiter();
    private final TimeSource socketTime = new SystemTime();
    private final long startedNanos = socketTime.nanos();

    /// Used only by the selecting thread.
    private boolean acceptFails;

    /// The uptime of the next search for expired connections. Used only by the selecting thread.
    private long sweepAt;

    private volatile Function<Request, Response> handler;
    private volatile RestSettings settings;
    private volatile boolean closing;

    /// Binds the address and starts accepting connections.
    ///
    /// @param tls null for plain HTTP
    /// @param tlsOptional whether plain HTTP is served beside TLS
    /// @param handler the request handler; must not throw
    /// @throws IOException if the address cannot be bound
    public HttpTransport(
            RestSettings settings,
            @Nullable SSLContext tls,
            BooleanSupplier tlsOptional,
            TimeSource time,
            Function<Request, Response> handler)
            throws IOException {
        this.handler = handler;
        this.settings = settings;
        this.tls = tls;
        this.tlsOptional = tlsOptional;
        this.time = time;
        this.keepAliveLimiter = new KeepAliveLimiter(time, IDLE_MAX);
        InetSocketAddress wanted = settings.listen().toBind();
        if (wanted.isUnresolved()) {
            throw new UnresolvedAddressException();
        }
        server = ServerSocketChannel.open();
        try {
            server.socket().bind(wanted, settings.backlog());
            server.configureBlocking(false);
            selector = Selector.open();
        } catch (IOException e) {
            server.close();
            throw e;
        }
        address = new InetSocketAddress(wanted.getAddress(), server.socket().getLocalPort());
        guard = new TransferGuard(() -> this.settings.limits().transferTimeout());
        server.register(selector, SelectionKey.OP_ACCEPT);
        Thread selecting = PlatformThreads.factory("rest-listener").newThread(this::select);
        // A server keeps the JVM alive until it is closed.
        selecting.setDaemon(false);
        selecting.start();
    }

    /// Each connection uses a file descriptor, so the limit depends on the open file limit.
    private static long connectionsMax() {
        try (Stream<String> limits = Files.lines(Path.of("/proc/self/limits"))) {
            return limits.filter(line -> line.startsWith("Max open files"))
                    .map(line -> line.split("\\s+", -1)[3])
                    .filter(soft -> soft.matches("\\d{1,9}"))
                    .mapToLong(Long::parseLong)
                    .map(files ->
                            Math.min(
                                    CONNECTIONS_MAX,
                                    files - Math.min(RESERVED_DESCRIPTORS, files / 2)))
                    .findFirst()
                    .orElse(CONNECTIONS_MAX);
        } catch (IOException e) {
            return CONNECTIONS_MAX;
        }
    }

    private void select() {
        while (selector.isOpen()) {
            try {
                if (uptimeNanos() >= sweepAt) {
                    sweepAt = closeExpired();
                }
                long wait =
                        workers.supervise(uptimeNanos())
                                ? Workers.STALL.toNanos()
                                : sweepAt - uptimeNanos();
                selector.select(this::ready, Math.max(0, TimeUnit.NANOSECONDS.toMillis(wait)) + 1);
            } catch (IOException | RuntimeException e) {
                pauseAfter(e);
            }
        }
    }

    private void ready(SelectionKey key) {
        if (key.attachment() instanceof ClientSocket socket) {
            socket.ready();
            return;
        }
        try {
            for (int i = 0; i < ACCEPTS_MAX; i++) {
                SocketChannel channel = server.accept();
                if (channel == null) {
                    break;
                }
                acceptFails = false;
                admit(channel);
            }
        } catch (IOException e) {
            // Usually the process has no file descriptor left.
            pauseAfter(e);
        }
    }

    private void pauseAfter(Exception failure) {
        if (!closing) {
            LOG.log(
                    acceptFails ? Level.DEBUG : Level.WARNING,
                    "could not accept a connection: {0}",
                    failure.toString());
            acceptFails = true;
            LockSupport.parkNanos(ACCEPT_RETRY.toNanos());
        }
    }

    private void admit(SocketChannel channel) throws IOException {
        if (connections.size() >= connectionsMax && !closeLongestIdle()) {
            channel.close();
            return;
        }
        try {
            ClientSocket socket = ClientSocket.of(channel, selector, workers::markBlocked);
            HttpConnection connection = new HttpConnection(this, guard, workers, socket);
            connections.add(connection);
            sweepAt = Math.min(sweepAt, uptimeNanos() + connection.idleMax().toNanos());
            connection.awaitRequest();
        } catch (IOException | ClosedSelectorException e) {
            LOG.log(Level.DEBUG, "a new connection ended: {0}", e);
            channel.close();
        }
    }

    /// Closes the connections that have been idle for too long.
    ///
    /// @return the uptime at which the next connection can expire
    private long closeExpired() {
        long now = uptimeNanos();
        long next = now + IDLE_MAX.toNanos();
        for (HttpConnection each : connections) {
            long since = each.idleSince();
            long limit = each.idleMax().toNanos();
            if (since > now - limit) {
                next = Math.min(next, Math.min(since, now) + limit);
            } else {
                boolean _ = each.closeIfIdle();
            }
        }
        return Math.max(next, now + SWEEP_MIN.toNanos());
    }

    private boolean closeLongestIdle() {
        HttpConnection longest = null;
        for (HttpConnection each : connections) {
            if (longest == null || each.idleSince() < longest.idleSince()) {
                longest = each;
            }
        }
        return longest != null && longest.closeIfIdle();
    }

    /// Queues a connection whose next request has already been received.
    void queue(HttpConnection connection) {
        workers.execute(connection);
        // The selecting thread supervises the queue.
        selector.wakeup();
    }

    void forget(HttpConnection connection) {
        connections.remove(connection);
    }

    /// Applies new settings and a new handler to subsequent requests.
    public void reconfigure(RestSettings next, Function<Request, Response> nextHandler) {
        settings = next;
        handler = nextHandler;
    }

    public InetSocketAddress address() {
        return address;
    }

    Response handle(Request request) {
        return handler.apply(request);
    }

    HandshakeLimiter handshakeLimiter() {
        return handshakeLimiter;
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

    /// Returns the time since the listener started, by which idle connections are measured. It is
    /// never negative.
    long uptimeNanos() {
        return socketTime.nanos() - startedNanos;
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
        try (selector) {
            server.close();
            selector.wakeup();
            connections.forEach(HttpConnection::closeIfIdle);
            workers.close(STOP_MAX, RESPONSE_MAX);
        } catch (IOException e) {
            LOG.log(Level.WARNING, "could not close the REST API socket: {0}", e);
        } finally {
            connections.forEach(HttpConnection::abort);
            guard.close();
        }
        LOG.log(Level.DEBUG, "listener closed");
    }
}
