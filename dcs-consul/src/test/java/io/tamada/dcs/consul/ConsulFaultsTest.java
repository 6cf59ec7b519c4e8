package io.tamada.dcs.consul;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueDcs;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.model.MemberName;
import io.tamada.testkit.DcsFaultsContract;
import io.tamada.testkit.internal.ConsulServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;

/// What fails around a store on Consul. It knows one agent, which passes on what it is asked.
@Tag("integration")
class ConsulFaultsTest extends DcsFaultsContract {

    private static final KeyPaths PATHS = KeyPaths.of("/service", "faults", null);

    @Override
    protected ConsulServer single(Path own) throws Exception {
        return ConsulServer.single(own);
    }

    @Override
    protected List<ConsulServer> three(Path own) throws Exception {
        return ConsulServer.three(own);
    }

    @Override
    protected DistributedConfigStore open(MemberName member, Duration ttl, List<Integer> ports) {
        return new KeyValueDcs(
                Stores.open(Stores.section(ports.getFirst()), PATHS, null), member, ttl);
    }
}
