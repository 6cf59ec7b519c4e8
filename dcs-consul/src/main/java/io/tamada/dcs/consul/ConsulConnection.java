package io.tamada.dcs.consul;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueDcs;
import io.tamada.ha.dcs.ClusterId;
import io.tamada.ha.dcs.DcsConnection;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.time.Deadline;
import java.util.List;
import java.util.Objects;
import org.kiwiproject.consul.option.ConsistencyMode;

/// Serves all clusters of a namespace with one HTTP client.
record ConsulConnection(ConsulAgent agent, ConsulSettings settings, Context context)
        implements DcsConnection {

    /// The name of a key that only an ACL rule for the whole namespace covers. Reading it tests the
    /// token's access.
    private static final String ANY_CLUSTER = "tamada-any-cluster";

    @Override
    public DistributedConfigStore open(ClusterId cluster) {
        return new KeyValueDcs(
                new ConsulStore(
                        KeyPaths.of(context.namespace(), cluster),
                        settings,
                        agent,
                        cluster.scope() + "-tool",
                        null,
                        context.time(),
                        () -> {}),
                null,
                context.timings().ttl());
    }

    /// Lists the clusters of the namespace. Consul omits keys that the token cannot read from a
    /// list, so a request for a single key first checks that the token may read the namespace.
    @Override
    public Listing clusters(Deadline by) throws InterruptedException {
        String prefix = KeyPaths.prefixOf(context.namespace()).substring(1);
        ConsistencyMode mode = settings.consistency().mode();
        ConsulReply<?> access = agent.readKey(prefix + ANY_CLUSTER, mode, by);
        if (!isServed(access)) {
            return failure(access);
        }
        ConsulReply<List<String>> keys = agent.keys(prefix, mode, by);
        if (!(keys instanceof ConsulReply.Answered<List<String>> answered) || !isServed(keys)) {
            return failure(keys);
        }
        return new Listing.Seen(
                Objects.requireNonNullElse(answered.value(), List.<String>of()).stream()
                        .flatMap(key -> KeyPaths.clusterOf(context.namespace(), "/" + key).stream())
                        .toList());
    }

    private static boolean isServed(ConsulReply<?> answer) {
        return answer instanceof ConsulReply.Answered<?> answered
                && (answered.isOk() || answered.status() == 404);
    }

    private static Listing failure(ConsulReply<?> answer) {
        return switch (answer) {
            case ConsulReply.NoResponse<?> noResponse -> new Listing.Unknown(noResponse.problem());
            case ConsulReply.Answered<?> answered ->
                    answered.status() == 403
                            ? new Listing.Denied(answered.problem())
                            : new Listing.Unknown(answered.problem());
        };
    }

    @Override
    public void close() {
        agent.close();
    }
}
