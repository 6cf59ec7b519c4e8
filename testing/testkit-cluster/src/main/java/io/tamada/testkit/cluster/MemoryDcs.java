package io.tamada.testkit.cluster;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueDcs;
import io.tamada.ha.dcs.ClusterId;
import io.tamada.ha.dcs.DcsConnection;
import io.tamada.ha.dcs.DcsProvider;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.StoreSetting;
import io.tamada.ha.time.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// The backend for the [DcsServer] of a test cluster.
record MemoryDcs(int port) implements DcsProvider {

    static final String SCOPE = "test";

    private static final String SECTION = "memory";
    private static final String NAMESPACE = "/service";

    /// Returns the settings that select this backend and the cluster.
    static Map<String, Object> configuration() {
        return Map.of("namespace", NAMESPACE, "scope", SCOPE, SECTION, Map.of("name", SCOPE));
    }

    @Override
    public String section() {
        return SECTION;
    }

    @Override
    public List<StoreSetting> settings() {
        return List.of(StoreSetting.of("name", StoreSetting.Kind.TEXT, "Any text."));
    }

    @Override
    public DistributedConfigStore open(Context context) {
        KeyPaths paths = KeyPaths.of(context.namespace(), context.scope(), context.group());
        return new KeyValueDcs(
                new DcsClient(port, paths), context.member(), context.timings().ttl());
    }

    @Override
    public DcsConnection connect(DcsConnection.Context context) {
        return new DcsConnection() {
            @Override
            public DistributedConfigStore open(ClusterId cluster) {
                return new KeyValueDcs(
                        new DcsClient(port, KeyPaths.of(context.namespace(), cluster)),
                        null,
                        context.timings().ttl());
            }

            @Override
            public Listing clusters(Deadline by) throws InterruptedException {
                try (DcsClient client = new DcsClient(port, KeyPaths.of(NAMESPACE, SCOPE, null))) {
                    return client.clusters(context.namespace(), by);
                }
            }

            @Override
            public void close() {}
        };
    }

    /// Opens a client that belongs to no member.
    DistributedConfigStore connect(Duration ttl) {
        return new KeyValueDcs(new DcsClient(port, KeyPaths.of(NAMESPACE, SCOPE, null)), null, ttl);
    }
}
