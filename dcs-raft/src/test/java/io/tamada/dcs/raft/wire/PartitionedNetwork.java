package io.tamada.dcs.raft.wire;

import java.io.IOException;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/// A network that a test can cut and heal.
public final class PartitionedNetwork extends Network {

    private final Set<Link> open = ConcurrentHashMap.newKeySet();
    private volatile ConnectionSecurity current;
    private volatile Predicate<Address> reachable = _ -> true;
    private volatile boolean listening = true;

    public PartitionedNetwork(ConnectionSecurity protection) {
        super(protection);
        current = protection;
    }

    /// Closes all connections, limits outgoing connections to the matching addresses, and rejects
    /// incoming ones unless `letIn`.
    public synchronized void cut(Predicate<Address> stillReachable, boolean letIn) {
        reachable = stillReachable;
        listening = letIn;
        open.forEach(Link::close);
    }

    public void heal() {
        reachable = _ -> true;
        listening = true;
    }

    @Override
    public void setProtection(ConnectionSecurity changed) {
        super.setProtection(changed);
        current = changed;
    }

    @Override
    public Network asClient() {
        PartitionedNetwork client = new PartitionedNetwork(current);
        client.reachable = reachable;
        return client;
    }

    @Override
    Link connect(Address to, int timeoutMillis) throws IOException {
        if (!reachable.test(to)) {
            throw new IOException("cut off");
        }
        return tracked(super.connect(to, timeoutMillis), () -> reachable.test(to));
    }

    @Override
    Link accept(Socket accepted) throws IOException {
        if (!listening) {
            throw new IOException("cut off");
        }
        return tracked(super.accept(accepted), () -> listening);
    }

    /// The network may have been cut during the handshake, so the caller's check is repeated.
    private synchronized Link tracked(Link link, BooleanSupplier allowed) throws IOException {
        if (!allowed.getAsBoolean()) {
            link.close();
            throw new IOException("cut off");
        }
        open.removeIf(old -> !old.isOpen());
        open.add(link);
        return link;
    }
}
