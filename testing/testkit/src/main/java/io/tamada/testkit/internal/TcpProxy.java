package io.tamada.testkit.internal;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// A TCP proxy between clients and a real local server. It can add latency, break connections, or
/// drop all traffic while connections stay open.
///
/// Clients connect to [#port()] instead of the server's port. Bytes are forwarded unchanged, so any
/// protocol works, including TLS. The server may stop and start while the proxy runs; a connection
/// made while it is down is closed immediately.
///
/// It cannot fully simulate a power failure. The kernel still acknowledges what a client sends on a
/// dead connection, so only the client's timeouts apply, not those of TCP.
public final class TcpProxy implements AutoCloseable {

    private static final int CONNECT_MILLIS = 1000;

    private final ServerSocket listener;
    private volatile InetSocketAddress server;
    private final Set<Link> links = ConcurrentHashMap.newKeySet();
    private final AtomicInteger accepted = new AtomicInteger();
    private final CountDownLatch closing = new CountDownLatch(1);
    private final AtomicReference<@Nullable Runnable> dropping = new AtomicReference<>();
    private volatile Duration delay = Duration.ZERO;

    /// Starts listening on the loopback address.
    ///
    /// @param port the server's port on the loopback address
    public TcpProxy(int port) throws IOException {
        server = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        Thread.ofVirtual().name("proxy").start(this::accept);
    }

    /// Forwards new connections to another port, like a virtual IP address that follows the
    /// primary.
    public void forwardTo(int port) {
        server = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    /// Returns the port to which clients connect.
    public int port() {
        return listener.getLocalPort();
    }

    /// Delays data from the server on existing and new connections; zero removes the delay. Bytes
    /// sent while others are waiting are delayed up to twice as long.
    public void slow(Duration by) {
        delay = by;
    }

    /// Drops all traffic on the existing connections in both directions. Neither side is notified,
    /// even when the other closes. New connections work.
    public void halfOpen() {
        links.forEach(link -> link.dead = true);
    }

    /// Closes the existing connections, visibly to both sides. New connections work.
    public void cut() {
        links.forEach(Link::close);
    }

    /// Discards the next bytes from the server and closes their connection, so that a request is
    /// executed but its response is lost.
    ///
    /// @param meanwhile runs before the client sees the connection close
    public void dropNextAnswer(Runnable meanwhile) {
        dropping.set(meanwhile);
    }

    /// Returns the number of open client connections, including those affected by [#halfOpen()].
    public int connections() {
        return (int) links.stream().filter(link -> !link.client.isClosed()).count();
    }

    /// How many connections clients have made so far.
    public int accepted() {
        return accepted.get();
    }

    /// Closes all connections and stops listening.
    @Override
    public void close() throws IOException {
        closing.countDown();
        listener.close();
        links.forEach(Link::close);
    }

    private void accept() {
        while (closing.getCount() > 0) {
            try {
                Socket client = listener.accept();
                accepted.incrementAndGet();
                Thread.ofVirtual().start(() -> connect(client));
            } catch (IOException _) {
                // The client has disconnected, or the proxy is closed.
            }
        }
    }

    private void connect(Socket client) {
        Link link = new Link(client, new Socket());
        links.add(link);
        try {
            link.upstream.connect(server, CONNECT_MILLIS);
        } catch (IOException _) {
            link.close();
            return;
        }
        Thread.ofVirtual().start(() -> link.carry(client, link.upstream, false));
        Thread.ofVirtual().start(() -> link.carry(link.upstream, client, true));
        if (closing.getCount() == 0) {
            link.close();
        }
    }

    private final class Link {
        private final Socket client;
        private final Socket upstream;
        private volatile boolean dead;

        Link(Socket client, Socket upstream) {
            this.client = client;
            this.upstream = upstream;
        }

        void carry(Socket from, Socket to, boolean replies) {
            byte[] buffer = new byte[8192];
            try {
                InputStream in = from.getInputStream();
                OutputStream out = to.getOutputStream();
                for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) {
                    Runnable meanwhile = replies ? dropping.getAndSet(null) : null;
                    if (meanwhile != null) {
                        meanwhile.run();
                        break;
                    }
                    byte[] chunk = Arrays.copyOf(buffer, n);
                    Duration wait = delay;
                    if (replies && wait.isPositive()) {
                        var _ = closing.await(wait.toNanos(), TimeUnit.NANOSECONDS);
                    }
                    if (!dead) {
                        out.write(chunk);
                    }
                }
            } catch (IOException _) {
                // One side has disconnected.
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
            ended(from);
        }

        private void ended(Socket side) {
            if (!dead) {
                close();
                return;
            }
            closeQuietly(side);
            if (client.isClosed() && upstream.isClosed()) {
                links.remove(this);
            }
        }

        void close() {
            closeQuietly(client);
            closeQuietly(upstream);
            links.remove(this);
        }

        private static void closeQuietly(Socket socket) {
            try {
                socket.close();
            } catch (IOException _) {
                // A failure to close is harmless.
            }
        }
    }
}
