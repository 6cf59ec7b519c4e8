package io.tamada.dcs.consul;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueDcs;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.testkit.Certificates;
import io.tamada.testkit.DcsTlsContract;
import io.tamada.testkit.internal.ConsulServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;

@Tag("integration")
@Tag("full")
class ConsulTlsTest extends DcsTlsContract {

    private int port;

    @Override
    protected AutoCloseable startServer(Path folder, Path ca, Certificates.Signed own)
            throws IOException {
        String settings =
                """
                cert_file = "%s"
                key_file = "%s"
                ca_file = "%s"
                verify_incoming_https = true
                """
                        .formatted(own.certificate(), own.key(), ca);
        ConsulServer server = ConsulServer.single(folder, settings, true);
        port = server.httpsPort();
        return server.start().serving();
    }

    @Override
    protected DistributedConfigStore open(Path ca, Path certificate, Path key) {
        ConfigDocument section =
                ConfigDocument.of(
                        Map.of(
                                "url",
                                "https://127.0.0.1:" + port,
                                "cacert",
                                ca.toString(),
                                "cert",
                                certificate.toString(),
                                "key",
                                key.toString()));
        return new KeyValueDcs(
                Stores.open(section, KeyPaths.of("/service", "tls", null), "one"),
                null,
                Duration.ofSeconds(30));
    }
}
