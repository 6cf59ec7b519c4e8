package io.tamada.dcs.zookeeper;

import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.zookeeper.client.HostProvider;

/// Lets the library connect only once, to one server. If it asks for a server again, the first
/// connection has ended, and the requests still queued must never be sent.
final class OneConnection implements HostProvider {

    static final InetSocketAddress NOWHERE =
            InetSocketAddress.createUnresolved("connected-once.invalid", 1);

    private final InetSocketAddress server;
    private final Runnable onEnd;
    private final AtomicBoolean used = new AtomicBoolean();

    /// @param onEnd called when the connection has ended or could not be established
    OneConnection(InetSocketAddress server, Runnable onEnd) {
        this.server = server;
        this.onEnd = onEnd;
    }

    @Override
    public int size() {
        return 1;
    }

    @Override
    public InetSocketAddress next(long spinDelay) {
        if (used.getAndSet(true)) {
            onEnd.run();
            return NOWHERE;
        }
        return server;
    }

    @Override
    public void onConnected() {}

    @Override
    public boolean updateServerList(
            Collection<InetSocketAddress> servers, InetSocketAddress current) {
        return false;
    }
}
