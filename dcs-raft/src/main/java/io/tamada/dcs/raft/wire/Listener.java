package io.tamada.dcs.raft.wire;

import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.port.PlatformThreads;
import java.io.EOFException;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Accepts connections from other nodes, and dispatches their requests by type.
public final class Listener implements AutoCloseable {

    private static final System.Logger LOG = System.getLogger(Listener.class.getName());

    /// The maximum number of unauthenticated connections. A new one replaces the oldest, because a
    /// real node authenticates within milliseconds.
    private static final int UNAUTHENTICATED_MAX = 32;

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    /// The maximum number of authenticated connections. A new one replaces the one that has been
    /// idle for longest.
    static final int LINKS_MAX = 512;

    /// The memory limit for pending requests and responses. It is enough for the largest response,
    /// and is a quarter of a standalone voter's heap.
    static final int BACKLOG_BYTES = 12 << 20;

    private final Network network;
    private final ServerSocket server;
    private final Map<Integer, RequestHandler> handlers = new ConcurrentHashMap<>();
    private final Set<Link> links = ConcurrentHashMap.newKeySet();
    private final BlockingQueue<Socket> unauthenticated =
            new ArrayBlockingQueue<>(UNAUTHENTICATED_MAX);
    private final Backlog backlog = new Backlog(BACKLOG_BYTES);
    private final HandshakeFailureLog rejections = new HandshakeFailureLog();
    private volatile @Nullable Thread accepting;
    private volatile boolean closed;

    /// A received request. It counts against the listener's memory limit until it is answered.
    public final class IncomingRequest {
        private final Frame frame;
        private final Link link;

        private IncomingRequest(Frame frame, Link link) {
            this.frame = frame;
            this.link = link;
        }

        public byte[] body() {
            return frame.body();
        }

        /// The connection on which it arrived.
        Link link() {
            return link;
        }

        /// Sends the response. Call this only once.
        public void answer(int type, byte[] reply) {
            backlog.remove(link, requestCost(frame.body().length));
            if (backlog.add(link, reply.length)) {
                link.offer(new Frame(false, frame.id(), type, reply));
            }
        }
    }

    /// Estimates the memory that a request needs: it is decrypted, copied and parsed, and may get a
    /// thread.
    private static long requestCost(int bodyBytes) {
        return 3L * bodyBytes + 4096;
    }

    /// Handles requests of one type. Called in order on the connection's reader thread; must not
    /// block.
    public interface RequestHandler {
        void handle(IncomingRequest incoming) throws IOException;
    }

    private Listener(Network network, ServerSocket server) {
        this.network = network;
        this.server = server;
    }

    /// Binds the port. Connections are not accepted before [#start].
    ///
    /// @throws IllegalArgumentException if the port is in use or the address is not local; the
    ///   message includes the fix
    public static Listener bind(Network network, Address at) {
        try {
            ServerSocket server = new ServerSocket();
            try {
                server.setReuseAddress(true);
                server.bind(new InetSocketAddress(at.host(), at.port()), 64);
                return new Listener(network, server);
            } catch (IOException e) {
                server.close();
                throw e;
            }
        } catch (BindException e) {
            throw new IllegalArgumentException(
                    "raft: cannot listen on "
                            + at
                            + " ("
                            + Errors.text(e)
                            + "); stop the process that uses this port, or set raft.bind_addr to a free address on this host",
                    e);
        } catch (IOException | RuntimeException e) {
            throw new IllegalArgumentException(
                    "raft: cannot listen on "
                            + at
                            + " ("
                            + Errors.text(e)
                            + "); set raft.bind_addr to an address of this host",
                    e);
        }
    }

    public void registerHandler(int type, RequestHandler handler) {
        handlers.put(type, handler);
    }

    public void start() {
        accepting = PlatformThreads.start("raft-accept", this::acceptAll);
    }

    private void acceptAll() {
        while (!closed) {
            try {
                Socket socket = server.accept();
                makeRoomFor(socket);
                PlatformThreads.start("raft-handshake", () -> authenticate(socket));
            } catch (IOException | OutOfMemoryError e) {
                if (!closed) {
                    LOG.log(
                            System.Logger.Level.WARNING,
                            "raft: cannot accept a connection: " + Errors.text(e));
                    pause();
                }
            }
        }
    }

    private void makeRoomFor(Socket socket) {
        while (!unauthenticated.offer(socket)) {
            Socket oldest = unauthenticated.poll();
            if (oldest != null) {
                closeQuietly(oldest);
            }
        }
    }

    private static void closeQuietly(Socket socket) {
        try {
            socket.close();
        } catch (IOException _) {
            // The socket is already closed.
        }
    }

    private static void pause() {
        try {
            Thread.sleep(100);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void authenticate(Socket socket) {
        Thread limit = PlatformThreads.start("raft-handshake-limit", () -> closeLater(socket));
        try {
            Link link = network.accept(socket);
            unauthenticated.remove(socket);
            limit.interrupt();
            admit(link);
            link.start(new Incoming(link));
            if (closed) {
                link.close();
            }
        } catch (IOException | RuntimeException e) {
            reject(socket, e);
        } finally {
            limit.interrupt();
            unauthenticated.remove(socket);
        }
    }

    private synchronized void admit(Link link) {
        if (links.size() >= LINKS_MAX) {
            links.stream()
                    .max(Comparator.comparingLong(Link::idleNanos))
                    .ifPresent(idle -> {
                        links.remove(idle);
                        idle.close();
                    });
        }
        links.add(link);
    }

    /// Limits the duration of the whole handshake, however slowly the peer sends.
    private static void closeLater(Socket socket) {
        try {
            Thread.sleep(Network.HANDSHAKE_MILLIS);
            socket.close();
        } catch (InterruptedException | IOException _) {
            // The handshake has finished, or the connection is closed.
        }
    }

    private void reject(Socket socket, Exception why) {
        // A port check connects and disconnects, which TLS reports as a failed handshake.
        if (!(why.getCause() instanceof EOFException)) {
            rejections.log("rejected a connection from " + socket.getRemoteSocketAddress(), why);
        }
        closeQuietly(socket);
    }

    private final class Incoming implements Link.Receiver {
        private final Link link;

        Incoming(Link link) {
            this.link = link;
        }

        @Override
        public boolean arriving(int bodyBytes) {
            return backlog.add(link, requestCost(bodyBytes));
        }

        @Override
        public void written(Frame frame) {
            backlog.remove(link, frame.body().length);
        }

        @Override
        public void received(Frame frame) throws IOException {
            RequestHandler handler = handlers.get(frame.type());
            if (!frame.request() || handler == null) {
                throw new IOException("unexpected frame of type " + frame.type());
            }
            handler.handle(new IncomingRequest(frame, link));
        }

        @Override
        public void closed() {
            links.remove(link);
            backlog.forget(link);
        }
    }

    public int port() {
        return server.getLocalPort();
    }

    @Override
    public void close() {
        closed = true;
        try {
            server.close();
            // The port is free only after the accepting thread has returned.
            Thread waiting = accepting;
            if (waiting != null) {
                var _ = waiting.join(CLOSE_TIMEOUT);
            }
        } catch (IOException _) {
            // There is no way to recover.
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        links.forEach(Link::close);
    }
}
