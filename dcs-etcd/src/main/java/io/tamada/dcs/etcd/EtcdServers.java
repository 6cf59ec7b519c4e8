package io.tamada.dcs.etcd;

import io.tamada.dcs.call.ServerOrder;
import io.tamada.dcs.internal.HostAddresses;
import io.tamada.ha.model.Finding;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The known etcd servers, whether they use TLS, and which one is tried first.
final class EtcdServers {
    private final HostAddresses addresses;
    private final ClusterChoice cluster = new ClusterChoice();
    private final ServerOrder<Endpoint> order = new ServerOrder<>();
    private List<Endpoint> configured;
    private List<Endpoint> discoveredServers = List.of();
    private boolean encrypted;

    EtcdServers(List<Endpoint> configured, boolean encrypted, TimeSource time) {
        this.addresses = new HostAddresses(time);
        this.configured = List.copyOf(configured);
        this.encrypted = encrypted;
    }

    /// Returns the servers in the order to try them, starting with the last one that responded.
    /// Those of another cluster come last.
    synchronized List<Endpoint> inOrder() {
        return order.sort(expanded(names())).stream()
                .sorted(Comparator.comparing(cluster::isForeign))
                .toList();
    }

    ServerOrder<Endpoint> order() {
        return order;
    }

    /// Like [#inOrder], but first starts the DNS lookups that are due. Waits only for the lookup of
    /// the first server.
    List<Endpoint> resolved(Deadline by) throws InterruptedException {
        List<Endpoint> names = names();
        for (Endpoint name : names) {
            var _ = addresses.of(name.host(), by.within(Duration.ZERO));
        }
        List<Endpoint> all = inOrder();
        if (all.isEmpty() || all.getFirst().address() != null) {
            return all;
        }
        var _ =
                addresses.of(
                        all.getFirst().host(), by.within(by.remaining().dividedBy(all.size())));
        return inOrder();
    }

    synchronized List<Endpoint> names() {
        return Stream.concat(configured.stream(), discoveredServers.stream()).distinct().toList();
    }

    private List<Endpoint> expanded(List<Endpoint> names) {
        List<Endpoint> all = new ArrayList<>();
        for (Endpoint name : names) {
            List<InetAddress> found = addresses.known(name.host());
            found.forEach(address -> all.add(new Endpoint(name.host(), name.port(), address)));
            if (found.isEmpty()) {
                all.add(name);
            }
        }
        return all;
    }

    /// Whether a client that resolves the name itself would connect to this server.
    boolean isFoundByName(Endpoint server) {
        return addresses.resolvesFirstTo(server.host(), server.socket().getAddress());
    }

    synchronized boolean areEncrypted() {
        return encrypted;
    }

    /// Replaces all servers with those from DNS.
    synchronized void configure(List<Endpoint> servers, boolean byTls) {
        encrypted = byTls;
        configured = List.copyOf(servers);
        discoveredServers = List.of();
    }

    /// Replaces the configured servers, unless they come from DNS.
    ///
    /// @throws IllegalArgumentException if the protocol differs
    synchronized void reload(EtcdSettings changed) {
        if (changed.records() == null) {
            if (encrypted != (changed.tls() != null)) {
                throw new IllegalArgumentException(
                        "a change of the protocol for etcd needs a restart of the agent");
            }
            configured = changed.endpoints();
        }
        cluster.forgetForeign();
    }

    /// Adds the servers from etcd's member list to the configured ones.
    synchronized void setDiscovered(List<Endpoint> found) {
        discoveredServers = List.copyOf(found);
    }

    /// Whether a server's cluster ID must be checked before a request is sent to it.
    synchronized boolean needsIdCheck(Endpoint server) {
        return cluster.needsIdCheck(server);
    }

    /// Returns the configured servers whose cluster ID is not confirmed and that are not in etcd's
    /// member list.
    synchronized List<Endpoint> unlisted() {
        return expanded(configured).stream()
                .filter(server ->
                        needsIdCheck(server) && !discoveredServers.contains(server.name()))
                .toList();
    }

    /// Records the cluster ID of a response, and decides whether the server may be used.
    ///
    /// @param id 0 if the response has none
    /// @return why the server must not be used; null if it may be used
    synchronized @Nullable String checkClusterId(Endpoint server, long id) {
        List<Endpoint> discovered =
                discoveredServers.stream().filter(name -> !configured.contains(name)).toList();
        return cluster.checkClusterId(
                server,
                id,
                new ClusterChoice.Addresses(
                        expanded(configured), expanded(discovered), order::hasFailed));
    }

    synchronized List<Finding> problems() {
        return cluster.problems(expanded(names()));
    }
}
