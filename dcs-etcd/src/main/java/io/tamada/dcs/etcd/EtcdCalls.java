package io.tamada.dcs.etcd;

import io.tamada.dcs.call.ServerCalls;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Supplies the servers for the calls of both API versions, from DNS SRV records if so configured.
final class EtcdCalls implements ServerCalls.Servers<Endpoint> {

    /// The longest pause between attempts. It is short, so that a call succeeds soon after etcd has
    /// elected a leader.
    private static final Duration PAUSE_MAX = Duration.ofMillis(200);

    private final EtcdServers servers;
    private final @Nullable ServiceLookup lookup;
    private final Consumer<Endpoint> reconnect;

    private EtcdCalls(
            EtcdServers servers, @Nullable ServiceLookup lookup, Consumer<Endpoint> reconnect) {
        this.servers = servers;
        this.lookup = lookup;
        this.reconnect = reconnect;
    }

    static ServerCalls<Endpoint> to(
            EtcdServers servers,
            EtcdSettings settings,
            TimeSource time,
            Consumer<Endpoint> reconnect) {
        ServiceRecords records = settings.records();
        ServiceLookup lookup = records == null ? null : new ServiceLookup(records, servers, time);
        return new ServerCalls<>(
                new EtcdCalls(servers, lookup, reconnect), servers.order(), PAUSE_MAX);
    }

    @Override
    public List<Endpoint> inOrder(Deadline by) throws InterruptedException {
        if (lookup != null) {
            lookup.require(by);
        }
        return servers.resolved(by);
    }

    @Override
    public void reconnect(Endpoint server) {
        reconnect.accept(server);
    }

    @Override
    public void exhausted() {
        if (lookup != null) {
            lookup.noServerResponded();
        }
    }

    @Override
    public String noServerMessage() {
        return "no etcd servers found in DNS SRV records";
    }
}
