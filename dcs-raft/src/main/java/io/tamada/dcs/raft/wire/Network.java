package io.tamada.dcs.raft.wire;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import jdk.net.ExtendedSocketOptions;
import org.jspecify.annotations.Nullable;

/// Authenticates incoming and outgoing connections and turns them into links.
///
/// With TLS, both sides present a certificate signed by the CA. Host names are not verified: the
/// password proves that the peer belongs to the group.
public class Network {

    /// The timeout for connecting and authenticating.
    static final int HANDSHAKE_MILLIS = 3_000;

    /// The first byte of a TLS handshake.
    private static final int TLS_RECORD = 0x16;

    private volatile ConnectionSecurity protection;
    private final Set<Link> links = ConcurrentHashMap.newKeySet();

    private volatile GroupId group = GroupId.NONE;
    private volatile Runnable foreignGroupListener = () -> {};

    /// Creates a network.
    ///
    /// @param tls supplies the context for each new connection; null without TLS
    public Network(GroupSecret secret, @Nullable Supplier<SSLContext> tls) {
        this(new ConnectionSecurity(List.of(secret), tls, tls == null));
    }

    public Network(ConnectionSecurity protection) {
        this.protection = protection;
    }

    /// Sets the passwords and TLS settings for new connections. Existing ones stay open until
    /// [#closeOutdated] is called.
    public void setProtection(ConnectionSecurity changed) {
        protection = changed;
    }

    /// Closes the connections whose password or use of TLS is no longer allowed.
    public void closeOutdated() {
        List<ConnectionSecurity.SecurityMode> modes = protection.modes();
        links.stream().filter(link -> !modes.contains(link.securityMode())).forEach(Link::close);
    }

    /// Sets the group ID. Nodes of other groups are disconnected, and rejected from now on.
    public synchronized void setGroup(GroupId id) {
        group = id;
        links.stream().filter(link -> id.conflictsWith(link.peerGroup())).forEach(Link::close);
    }

    public GroupId group() {
        return group;
    }

    /// Sets the listener that is called when a node of another group is rejected. It must not
    /// block.
    public void onForeignGroup(Runnable listener) {
        foreignGroupListener = listener;
    }

    /// A network with the same credentials and no group ID, as a client has.
    public Network asClient() {
        return new Network(protection);
    }

    /// Returns the group ID that the node at this address presents; [GroupId#NONE] if it is
    /// unreachable.
    public GroupId groupOf(Address node, int timeoutMillis) {
        try (Link link = asClient().connect(node, timeoutMillis)) {
            return link.peerGroup();
        } catch (IOException _) {
            return GroupId.NONE;
        }
    }

    /// Tests a new connection to a node, and closes it again.
    ///
    /// @return why the connection failed; null on success
    public @Nullable String tryConnection(Address node) {
        try (Link _ = connect(node, HANDSHAKE_MILLIS)) {
            return null;
        } catch (IOException e) {
            return HandshakeFailureLog.reason(e);
        }
    }

    /// Whether the node is running: it accepts a connection, or rejects it because of the password
    /// or TLS.
    public boolean isRunning(Address node) {
        try (Link _ = connect(node, HANDSHAKE_MILLIS)) {
            return true;
        } catch (IOException e) {
            return e instanceof WrongPasswordException || e instanceof SSLException;
        }
    }

    /// Connects and authenticates.
    Link connect(Address to, int timeoutMillis) throws IOException {

        ConnectionSecurity now = protection;
        IOException rejection = null;
        for (ConnectionSecurity.SecurityMode mode : now.modes()) {
            Socket plain = new Socket(Proxy.NO_PROXY);
            try {
                plain.connect(new InetSocketAddress(to.host(), to.port()), timeoutMillis);
                Socket socket =
                        mode.tls() && now.tls() != null
                                ? now.tls()
                                        .get()
                                        .getSocketFactory()
                                        .createSocket(plain, to.host(), to.port(), true)
                                : plain;
                prepare(socket);
                return registerLink(
                        plain,
                        socket,
                        Handshake.connect(
                                socket.getInputStream(),
                                socket.getOutputStream(),
                                mode.secret(),
                                group));
            } catch (IOException e) {
                plain.close();
                if (!plain.isConnected()
                        || e instanceof SocketTimeoutException
                        || e instanceof ForeignGroupException) {
                    throw e;
                }
                rejection = rejection instanceof WrongPasswordException ? rejection : e;
            }
        }
        throw Objects.requireNonNull(rejection);
    }

    /// Authenticates an incoming connection.
    Link accept(Socket accepted) throws IOException {

        Socket socket = accepted;
        accepted.setSoTimeout(HANDSHAKE_MILLIS);
        ConnectionSecurity now = protection;
        PushbackInputStream raw = new PushbackInputStream(accepted.getInputStream());
        int first = raw.read();
        if (first < 0) {
            throw new EOFException();
        }
        InputStream in = raw;
        if (now.tls() != null && (first == TLS_RECORD || !now.plain())) {
            SSLSocket secured =
                    (SSLSocket)
                            now.tls()
                                    .get()
                                    .getSocketFactory()
                                    .createSocket(
                                            accepted,
                                            new ByteArrayInputStream(new byte[] {(byte) first}),
                                            true);
            secured.setUseClientMode(false);
            secured.setNeedClientAuth(true);
            socket = secured;
            in = secured.getInputStream();
        } else {
            raw.unread(first);
        }
        prepare(socket);
        return registerLink(
                accepted,
                socket,
                Handshake.accept(in, socket.getOutputStream(), now.secrets(), group));
    }

    private static void prepare(Socket socket) throws IOException {
        socket.setSoTimeout(HANDSHAKE_MILLIS);
        socket.setTcpNoDelay(true);
        socket.setKeepAlive(true);
        if (socket.supportedOptions().contains(ExtendedSocketOptions.TCP_KEEPIDLE)) {
            socket.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
            socket.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, 20);
            socket.setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, 5);
            socket.setOption(ExtendedSocketOptions.TCP_KEEPCOUNT, 3);
        }
    }

    private synchronized Link registerLink(Socket plain, Socket socket, Handshake.Keys keys)
            throws IOException {
        if (group.conflictsWith(keys.peerGroup())) {
            foreignGroupListener.run();
            throw new ForeignGroupException(group, keys.peerGroup());
        }
        socket.setSoTimeout(0);
        Link link = new Link(plain, socket, keys);
        links.removeIf(old -> !old.isOpen());
        links.add(link);
        return link;
    }
}
