package io.tamada.dcs.etcd;

import io.tamada.dcs.KeyPaths;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.testkit.Certificates;
import io.tamada.testkit.DcsTlsContract;
import io.tamada.testkit.internal.EtcdServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;

@Tag("integration")
@Tag("full")
class Etcd3TlsTest extends DcsTlsContract {

    private int port;

    @Override
    protected AutoCloseable startServer(Path folder, Path ca, Certificates.Signed own)
            throws IOException {
        EtcdServer server =
                EtcdServer.single(
                        folder,
                        "--cert-file=" + own.certificate(),
                        "--key-file=" + own.key(),
                        "--client-cert-auth=true",
                        "--trusted-ca-file=" + ca);
        port = server.port();
        return server.start().serving();
    }

    @Override
    protected DistributedConfigStore open(Path ca, Path certificate, Path key) {
        return open(
                KeyPaths.of("/service", "tls", null),
                ConfigDocument.of(
                        Map.of(
                                "url",
                                "https://127.0.0.1:" + port,
                                "cacert",
                                ca.toString(),
                                "cert",
                                certificate.toString(),
                                "key",
                                key.toString())));
    }

    DistributedConfigStore open(KeyPaths paths, ConfigDocument section) {
        return Stores.version3(paths, section, null, Duration.ofSeconds(30));
    }
}
