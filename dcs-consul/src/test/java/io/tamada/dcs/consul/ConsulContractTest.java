package io.tamada.dcs.consul;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueDcs;
import io.tamada.ha.dcs.DcsCapabilities;
import io.tamada.ha.dcs.DcsConnection;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.model.MemberName;
import io.tamada.testkit.DcsServerContract;
import io.tamada.testkit.internal.Connections;
import io.tamada.testkit.internal.ConsulServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;

/// The store contract on Consul.
@Tag("integration")
class ConsulContractTest extends DcsServerContract {

    @Override
    protected ConsulServer server(Path folder) throws Exception {
        return ConsulServer.single(folder);
    }

    @Override
    protected DcsCapabilities capabilities() {
        return new DcsCapabilities(
                true,
                DcsCapabilities.Expiry.STORE,
                Duration.ofSeconds(20),
                Duration.ofMillis(1),
                true,
                false);
    }

    /// OkHttp and consul-client each keep daemon threads for the whole JVM.
    @Override
    protected boolean isShared(Thread thread) {
        return thread.getName().matches("(OkHttp|Okio|event-executor).*");
    }

    @Override
    protected DistributedConfigStore open(
            int port, KeyPaths paths, @Nullable MemberName member, Duration ttl) {
        return new KeyValueDcs(Stores.open(Stores.section(port), paths, null), member, ttl);
    }

    @Override
    protected Optional<DcsConnection> connect(int port, String namespace) {
        return Optional.of(
                new ConsulProvider().connect(Connections.context(Stores.section(port), namespace)));
    }
}
