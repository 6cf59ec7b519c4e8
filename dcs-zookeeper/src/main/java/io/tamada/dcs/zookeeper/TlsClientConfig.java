package io.tamada.dcs.zookeeper;

import io.netty.channel.Channel;
import io.netty.channel.SingleThreadEventLoop;
import io.netty.util.internal.ThreadExecutorMap;
import java.util.Iterator;
import org.apache.zookeeper.ClientCnxnSocketNetty;
import org.apache.zookeeper.client.ZKClientConfig;

/// Makes ZooKeeper's client use our TLS instead of its own.
///
/// The client accepts no `SSLContext`: it wants certificate and PKCS #8 key in one file, and
/// reports a failed handshake as a lost connection. It does ask its configuration whether to add
/// TLS, while it initializes a channel on an event loop that serves that client alone. This
/// configuration adds [TlsConnector] to the channel at that moment and answers no.
///
/// Should another version of the client ask elsewhere, the connection fails. It is never made in
/// plain text.
final class TlsClientConfig extends ZKClientConfig {

    private final TlsConnector connector;

    TlsClientConfig(TlsConnector connector) {
        this.connector = connector;
        setProperty(SECURE_CLIENT, "true");
        setProperty(ZOOKEEPER_CLIENT_CNXN_SOCKET, ClientCnxnSocketNetty.class.getName());
    }

    @Override
    public boolean getBoolean(String key) {
        if (!SECURE_CLIENT.equals(key)) {
            return super.getBoolean(key);
        }
        if (!addConnector()) {
            throw new IllegalStateException(
                    "TLS cannot be set up with this version of the ZooKeeper client or of Netty");
        }
        return false;
    }

    /// Adds the TLS connector to the channel that is being initialized.
    ///
    /// @return whether there was such a channel
    private boolean addConnector() {
        boolean added = false;
        if (ThreadExecutorMap.currentExecutor() instanceof SingleThreadEventLoop loop) {
            Iterator<Channel> channels = loop.registeredChannelsIterator();
            while (channels.hasNext()) {
                Channel channel = channels.next();
                if (channel.isOpen() && channel.pipeline().get(TlsConnector.class) == null) {
                    channel.pipeline().addFirst(connector);
                    added = true;
                }
            }
        }
        return added;
    }
}
