package io.tamada.dcs.zookeeper;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueDcs;
import io.tamada.ha.dcs.DcsCapabilities;
import io.tamada.ha.dcs.DcsConnection;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.model.MemberName;
import io.tamada.testkit.DcsServerContract;
import io.tamada.testkit.internal.Connections;
import io.tamada.testkit.internal.ZooKeeperServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;

/// The store contract on ZooKeeper.
@Tag("integration")
class ZooKeeperContractTest extends DcsServerContract {

    @Override
    protected ZooKeeperServer server(Path folder) throws Exception {
        return ZooKeeperServer.single(folder);
    }

    @Override
    protected DcsCapabilities capabilities() {
        return new DcsCapabilities(
                true,
                DcsCapabilities.Expiry.STORE,
                Duration.ofSeconds(1),
                Duration.ofMillis(1),
                true,
                false);
    }

    @Override
    protected DistributedConfigStore open(
            int port, KeyPaths paths, @Nullable MemberName member, Duration ttl) {
        return new KeyValueDcs(Stores.open(Stores.section(port), paths), member, ttl);
    }

    @Override
    protected Optional<DcsConnection> connect(int port, String namespace) {
        return Optional.of(
                new ZooKeeperProvider()
                        .connect(Connections.context(Stores.section(port), namespace)));
    }
}
