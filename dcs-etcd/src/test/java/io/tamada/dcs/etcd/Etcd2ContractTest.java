package io.tamada.dcs.etcd;

import io.tamada.dcs.KeyPaths;
import io.tamada.ha.dcs.DcsCapabilities;
import io.tamada.ha.dcs.DcsConnection;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.model.MemberName;
import io.tamada.testkit.DcsServerContract;
import io.tamada.testkit.internal.Connections;
import io.tamada.testkit.internal.EtcdServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;

/// The DCS contract with the v2 API.
@Tag("integration")
class Etcd2ContractTest extends DcsServerContract {

    @Override
    protected EtcdServer server(Path folder) throws Exception {
        return EtcdServer.single(folder);
    }

    @Override
    protected DcsCapabilities capabilities() {
        return new DcsCapabilities(
                true,
                DcsCapabilities.Expiry.STORE,
                Duration.ofSeconds(1),
                Duration.ofSeconds(1),
                true,
                false);
    }

    @Override
    protected DistributedConfigStore open(
            int port, KeyPaths paths, @Nullable MemberName member, Duration ttl) {
        return Stores.version2(paths, Stores.section(List.of(port)), member, ttl);
    }

    @Override
    protected Optional<DcsConnection> connect(int port, String namespace) {
        return Optional.of(
                new Etcd2Provider()
                        .connect(Connections.context(Stores.section(List.of(port)), namespace)));
    }
}
