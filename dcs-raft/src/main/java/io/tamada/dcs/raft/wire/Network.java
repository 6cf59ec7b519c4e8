package io.tamada.dcs.raft.wire;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import jdk.net.ExtendedSocketOptions;
import org.jspecify.annotations.Nullable;

/// Authenticates incoming and outgoing connections and turns them into links. Tests can partition
/// the network here.
///
/// With TLS, both sides present a certificate signed by the CA. Host names are not verified: the
/// password proves that the peer belongs to the group.
public final class Network {

    /// The timeout for connecting and authenticating.
    static final int HANDSHAKE_MILLIS = 3_000;

    private final GroupSecret secret;
    private final @Nullable Supplier<SSLContext> tls;
    private final Set<Link> links = ConcurrentHashMap.newKeySet();
    private volatile Predicate<Address> reachable = _ -> true;
    private volatile GroupId group = GroupId.NONE;
    private volatile Runnable foreignGroupMet = () -> {};
    private volatile boolean listening = true;

    /// Creates a network.
    ///
    /// @param tls supplies the context for each new connection; null without TLS
    public Network(GroupSecret secret, @Nullable Supplier<SSLContext> tls) {
        this.secret = secret;
        this.tls = tls;
    }

    /// Sets the group ID. Nodes of other groups are disconnected, and rejected from now on.
    public synchronized void belongTo(GroupId id) {
        group = id;
        links.stream().filter(link -> id.conflictsWith(link.peerGroup())).forEach(Link::close);
    }

    public GroupId group() {
        return group;
    }

    /// Sets the listener that is called when a node of another group is rejected. It must not
    /// block.
    public void onForeignGroup(Runnable listener) {
        foreignGroupMet = listener;
    }

    /// A network with the same credentials and no group ID, as a client has.
    public Network asClient() {
        Network client = new Network(secret, tls);
        client.reachable = reachable;
        return client;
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

    /// Opens a new connection and closes it.
    ///
    /// @return why that has failed; null on success
    public @Nullable String tryConnection(Address node) {
        try (Link _ = connect(node, HANDSHAKE_MILLIS)) {
            return null;
        } catch (IOException e) {
            return Rejections.reason(e);
        }
    }

    /// Connects and authenticates.
    Link connect(Address to, int timeoutMillis) throws IOException {
        if (!reachable.test(to)) {
            throw new IOException("cut off");
        }
        Socket plain = new Socket();
        try {
            plain.connect(new InetSocketAddress(to.host(), to.port()), timeoutMillis);
            Socket socket = plain;
            if (tls != null) {
                socket =
                        tls.get()
                                .getSocketFactory()
                                .createSocket(plain, to.host(), to.port(), true);
            }
            prepare(socket);
            return kept(
                    plain,
                    socket,
                    Handshake.connect(
                            socket.getInputStream(), socket.getOutputStream(), secret, group));
        } catch (IOException e) {
            plain.close();
            throw e;
        }
    }

    /// Authenticates an incoming connection.
    Link accept(Socket accepted) throws IOException {
        if (!listening) {
            throw new IOException("cut off");
        }
        Socket socket = accepted;
        accepted.setSoTimeout(HANDSHAKE_MILLIS);
        if (tls != null) {
            SSLSocket secured =
                    (SSLSocket) tls.get().getSocketFactory().createSocket(accepted, null, true);
            secured.setUseClientMode(false);
            secured.setNeedClientAuth(true);
            socket = secured;
        }
        prepare(socket);
        return kept(
                accepted,
                socket,
                Handshake.accept(socket.getInputStream(), socket.getOutputStream(), secret, group));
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

    private synchronized Link kept(Socket plain, Socket socket, Handshake.Keys keys)
            throws IOException {
        if (group.conflictsWith(keys.peerGroup())) {
            foreignGroupMet.run();
            throw new ForeignGroupException(group, keys.peerGroup());
        }
        socket.setSoTimeout(0);
        Link link = new Link(plain, socket, keys);
        links.removeIf(old -> !old.isOpen());
        links.add(link);
        return link;
    }

    /// For tests: closes all connections, limits outgoing connections to the matching addresses,
    /// and rejects incoming ones unless `letIn`.
    public void cut(Predicate<Address> stillReachable, boolean letIn) {
        reachable = stillReachable;
        listening = letIn;
        links.forEach(Link::close);
        links.clear();
    }

    /// For tests: undoes [#cut].
    public void heal() {
        reachable = _ -> true;
        listening = true;
    }
}
