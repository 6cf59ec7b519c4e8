package io.tamada.dcs.zookeeper;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.zookeeper.client.HostProvider;

/// Gives the library the current servers in turn. The library's own provider keeps its initial
/// list, picks one address of a name at random, and needs a DNS lookup for each attempt.
final class ServerRotation implements HostProvider {
    private static final Duration LOOKUP = Duration.ofSeconds(1);
    private static final int ATTEMPT_MILLIS = 4000;

    private final Ensemble ensemble;
    private final int timeoutMillis;

    // Only the library's sending thread changes these.
    private int turn = ThreadLocalRandom.current().nextInt();
    private int failures;

    /// @param timeoutMillis the session timeout
    ServerRotation(Ensemble ensemble, int timeoutMillis) {
        this.ensemble = ensemble;
        this.timeoutMillis = timeoutMillis;
    }

    /// Returns the number by which the library divides the session timeout to get its connect
    /// timeout. It can exceed the number of servers, so that a host that is down does not use up
    /// the whole deadline of a request.
    @Override
    public int size() {
        int servers = ensemble.servers(LOOKUP).size();
        return servers <= 1 ? 1 : Math.max(servers, timeoutMillis / ATTEMPT_MILLIS);
    }

    @Override
    public InetSocketAddress next(long spinDelay) {
        List<InetSocketAddress> servers = ensemble.servers(LOOKUP);
        if (failures++ >= servers.size()) {
            failures = 1;
            try {
                Thread.sleep(spinDelay);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }
        return servers.isEmpty()
                ? OneConnection.NOWHERE
                : servers.get(Math.floorMod(turn++, servers.size()));
    }

    @Override
    public void onConnected() {
        failures = 0;
    }

    @Override
    public boolean updateServerList(
            Collection<InetSocketAddress> servers, InetSocketAddress current) {
        return false;
    }
}
