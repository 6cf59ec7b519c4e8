package io.tamada.dcs.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueDcs;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.time.Deadline;
import io.tamada.testkit.Certificates;
import io.tamada.testkit.DcsTlsContract;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
@Tag("full")
class ZooKeeperTlsTest extends DcsTlsContract {

    private final int port = FreePorts.next();

    /// The key has the form that `openssl ecparam -genkey` writes.
    @Test
    void a_traditional_ec_key_is_used_and_not_copied(@TempDir Path folder) throws Exception {
        Certificates authority = Certificates.authority(folder.resolve("authority"));
        Certificates.Signed own = authority.sign("server", "127.0.0.1");
        Certificates.Signed client = authority.sign("client", "127.0.0.1");
        Path key = folder.resolve("client.key");
        Process openssl =
                new ProcessBuilder(
                                "sh",
                                "-c",
                                "openssl ecparam -name secp384r1 && openssl ec -in \"$0\"",
                                client.key().toString())
                        .redirectOutput(key.toFile())
                        .start();
        assertThat(openssl.waitFor()).isZero();
        assertThat(key).content().contains("BEGIN EC PARAMETERS", "BEGIN EC PRIVATE KEY");
        List<Path> before = temporaryPemFiles();

        try (AutoCloseable _ = startServer(folder.resolve("server"), authority.ca(), own);
                DistributedConfigStore store = open(authority.ca(), client.certificate(), key)) {
            Deadline by = Deadline.after(Stores.TIME, Eventually.scaled(Duration.ofSeconds(30)));
            assertThat(store.read(by)).isInstanceOf(ReadResult.Seen.class);
            assertThat(temporaryPemFiles()).isSubsetOf(before);
        }
    }

    private static List<Path> temporaryPemFiles() throws IOException {
        try (Stream<Path> files = Files.list(Path.of(System.getProperty("java.io.tmpdir")))) {
            return files.filter(file -> file.toString().endsWith(".pem")).toList();
        }
    }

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
