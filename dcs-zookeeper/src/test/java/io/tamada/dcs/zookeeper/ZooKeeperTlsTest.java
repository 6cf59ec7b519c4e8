package io.tamada.dcs.zookeeper;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueDcs;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.testkit.Certificates;
import io.tamada.testkit.DcsTlsContract;
import io.tamada.testkit.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;

@Tag("integration")
@Tag("full")
class ZooKeeperTlsTest extends DcsTlsContract {

    private final int port = FreePorts.next();

    @Override
    protected AutoCloseable startServer(Path folder, Path ca, Certificates.Signed own)
            throws IOException {
        return ZooKeeperAccessTest.tlsServer(folder, ca, own, port).start().serving();
    }

    @Override
    protected DistributedConfigStore open(Path ca, Path certificate, Path key) {
        ConfigDocument section =
                ConfigDocument.of(
                        Map.of(
                                "hosts",
                                "127.0.0.1:" + port,
                                "use_ssl",
                                true,
                                "cacert",
                                ca.toString(),
                                "cert",
                                certificate.toString(),
                                "key",
                                key.toString()));
        return new KeyValueDcs(
                Stores.open(section, KeyPaths.of("/service", "tls", null)),
                null,
                Duration.ofSeconds(30));
    }
}
