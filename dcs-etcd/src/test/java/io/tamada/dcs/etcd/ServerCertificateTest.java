package io.tamada.dcs.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.KeyPaths;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import io.tamada.testkit.Certificates;
import io.tamada.testkit.internal.EtcdServer;
import io.tamada.testkit.internal.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The settings for the verification of a server's certificate, with both APIs of a real etcd.
@Tag("integration")
@Tag("full")
class ServerCertificateTest {

    private static final String COMMON_NAME = "hostname_checks_common_name";
    private static final Duration TTL = Duration.ofSeconds(30);

    @TempDir private Path folder;
    private Certificates authority;

    @BeforeEach
    void createAuthority() throws Exception {
        authority = Certificates.authority(folder.resolve("authority"));
    }

    @Test
    void a_certificate_for_another_host_needs_verify_hostname_off() throws Exception {
        String stranger = Certificates.authority(folder.resolve("stranger")).ca().toString();
        try (EtcdServer server = start(authority.sign("localhost", "other.example"))) {
            expect(false, server, "localhost", Map.of());
            expect(false, server, "localhost", Map.of(COMMON_NAME, true));
            expect(true, server, "localhost", Map.of("verify_hostname", false));
            expect(
                    false,
                    server,
                    "localhost",
                    Map.of("verify_hostname", false, "cacert", stranger));
            expect(
                    true,
                    server,
                    "localhost",
                    Map.of("verify", false, "cacert", folder + "/missing"));
        }
    }

    @Test
    void a_common_name_alone_is_accepted_unless_that_is_turned_off() throws Exception {
        try (EtcdServer server = start(authority.signCommonName("localhost"))) {
            expect(true, server, "localhost", Map.of());
            expect(true, server, "localhost", Map.of(COMMON_NAME, true));
            expect(false, server, "localhost", Map.of(COMMON_NAME, false));
        }
    }

    @Test
    void a_common_name_beside_an_address_is_accepted_only_by_default() throws Exception {
        try (EtcdServer server = start(authority.sign("localhost", "127.0.0.1"))) {
            expect(true, server, "localhost", Map.of());
            expect(false, server, "localhost", Map.of(COMMON_NAME, true));
            expect(false, server, "localhost", Map.of(COMMON_NAME, false));
            expect(true, server, "127.0.0.1", Map.of(COMMON_NAME, false));
        }
    }

    private EtcdServer start(Certificates.Signed own) throws Exception {
        return EtcdServer.single(
                        folder.resolve("server"),
                        "--cert-file=" + own.certificate(),
                        "--key-file=" + own.key())
                .start()
                .serving();
    }

    private void expect(boolean accepted, EtcdServer server, String host, Map<String, ?> more) {
        Map<String, Object> values = new HashMap<>();
        values.put("url", "https://" + host + ":" + server.port());
        values.put("cacert", authority.ca().toString());
        values.put("use_proxies", true);
        values.putAll(more);
        ConfigDocument section = ConfigDocument.of(values);
        KeyPaths paths = KeyPaths.of("/service", "tls", null);
        try (DistributedConfigStore v2 = Stores.version2(paths, section, null, TTL);
                DistributedConfigStore v3 = Stores.version3(paths, section, null, TTL)) {
            await(accepted, v2, "v2 with " + values);
            await(accepted, v3, "v3 with " + values);
        }
    }

    private static void await(boolean accepted, DistributedConfigStore store, String what) {
        Eventually.await(
                what,
                () -> {
                    ReadResult result =
                            store.read(
                                    Deadline.after(
                                            new SystemTime(),
                                            Eventually.scaled(Duration.ofSeconds(1))));
                    if (accepted) {
                        assertThat(result).isInstanceOf(ReadResult.Seen.class);
                    } else {
                        assertThat(result).asString().contains("TLS failure");
                    }
                    return true;
                });
    }
}
