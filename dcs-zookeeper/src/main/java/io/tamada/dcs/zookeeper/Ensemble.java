package io.tamada.dcs.zookeeper;

import io.tamada.dcs.internal.HostAddresses;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// Resolves the configured ZooKeeper servers. Each IP address of a host name is treated as a
/// separate server.
final class Ensemble {
    private final TimeSource time = new SystemTime.WithoutSuspendTime();
    private final HostAddresses addresses = new HostAddresses(time);
    private final Supplier<List<InetSocketAddress>> names;

    Ensemble(Supplier<List<InetSocketAddress>> names) {
        this.names = names;
    }

    /// Returns the server addresses. Waits for DNS lookups only while no address is known; an
    /// interrupt ends the wait.
    ///
    /// @return the unresolved names if none of them can be resolved
    List<InetSocketAddress> servers(Duration atMost) {
        List<InetSocketAddress> all = names.get();
        try {
            List<InetSocketAddress> found = resolved(all, Duration.ZERO);
            found = found.isEmpty() ? resolved(all, atMost) : found;
            return found.isEmpty() ? all : found;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return all;
        }
    }

    private List<InetSocketAddress> resolved(List<InetSocketAddress> all, Duration atMost)
            throws InterruptedException {
        Deadline by = Deadline.after(time, atMost);
        List<InetSocketAddress> found = new ArrayList<>();
        for (InetSocketAddress name : all) {
            for (InetAddress address : addresses.of(name.getHostString(), by)) {
                found.add(new InetSocketAddress(address, name.getPort()));
            }
        }
        return found;
    }
}
