package io.tamada.rest;

import static io.tamada.rest.Statuses.PG0;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import io.tamada.io.tls.PemFiles;
import io.tamada.io.tls.TlsManagers;
import io.tamada.rest.PeerSettings.Verification;
import io.tamada.testkit.Certificates;
import io.tamada.testkit.internal.ManualTime;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TlsTest {

    @TempDir static Path folder;

    private static Certificates certificates;
    private static Path serverFile;
    private static Path otherFile;
    private static Path clientFile;

    private final FakeNode node = new FakeNode();
    private final SystemTime time = new SystemTime();

    @BeforeAll
    static void sign() throws Exception {
        certificates = Certificates.authority(folder);
        serverFile = certificates.signRsa("server", "127.0.0.1").both();
        otherFile = certificates.sign("other", "127.0.0.2").both();
        clientFile = certificates.sign("client", "127.0.0.1").both();
    }

    private static RestSettings settings(Path certfile, String verifyClient) {
        return settings(certificates, certfile, verifyClient);
    }

    /// @param authority whose clients it lets in
    private static RestSettings settings(
            Certificates authority, Path certfile, String verifyClient) {
        Map<String, Object> section = new HashMap<>();
        section.put("listen", "127.0.0.1:0");
        section.put("certfile", certfile.toString());
        section.put("cafile", authority.ca().toString());
        section.put("verify_client", verifyClient);
        return RestSettings.of(ConfigDocument.of(section));
    }

    private PeerAnswer ask(
            RestServer server,
            @Nullable Path certfile,
            @Nullable Path ca,
            Verification verification)
            throws Exception {
        PeerSettings settings = new PeerSettings(null, certfile, null, null, ca, verification);
        try (HttpPeerClient client = new HttpPeerClient(settings)) {
            return ask(server, client);
        }
    }

    private PeerAnswer ask(RestServer server, HttpPeerClient client) throws Exception {
        String url = "https://127.0.0.1:" + server.address().getPort() + "/patroni";
        return client.ask(List.of(new Peer(PG0, url)), Deadline.after(time, Duration.ofSeconds(20)))
                .getOrDefault(PG0, new PeerAnswer.Silent("not asked"));
    }

    @Test
    void peers_are_verified_at_the_configured_level() throws Exception {
        try (RestServer right = RestServer.start(settings(serverFile, "none"), node, () -> {});
                RestServer misnamed =
                        RestServer.start(settings(otherFile, "none"), node, () -> {})) {
            assertThat(ask(right, null, certificates.ca(), Verification.FULL))
                    .isInstanceOf(PeerAnswer.Answered.class);
            assertThat(ask(misnamed, null, certificates.ca(), Verification.FULL))
                    .isInstanceOf(PeerAnswer.Silent.class);
            assertThat(ask(misnamed, null, certificates.ca(), Verification.CHAIN))
                    .isInstanceOf(PeerAnswer.Answered.class);
            assertThat(ask(misnamed, null, null, Verification.CHAIN))
                    .isInstanceOf(PeerAnswer.Silent.class);
            assertThat(ask(misnamed, null, null, Verification.NONE))
                    .isInstanceOf(PeerAnswer.Answered.class);
        }
    }

    @Test
    void an_expired_certificate_is_rejected_only_if_verification_was_requested() throws Exception {
        Path expired = certificates.signExpired("expired").both();
        Path otherCa = Certificates.authority(folder.resolve("unrelated")).ca();
        try (RestServer server = RestServer.start(settings(expired, "none"), node, () -> {})) {
            assertThat(askWith(server, Map.of(), certificates.ca()))
                    .isInstanceOf(PeerAnswer.Answered.class);
            assertThat(askWith(server, Map.of(), otherCa)).isInstanceOf(PeerAnswer.Silent.class);
            assertThat(askWith(server, Map.of("verify_peers", "chain"), certificates.ca()))
                    .isInstanceOf(PeerAnswer.Silent.class);
            assertThat(
                            askWith(
                                    server,
                                    Map.of("certfile", clientFile.toString()),
                                    certificates.ca()))
                    .isInstanceOf(PeerAnswer.Silent.class);
        }
    }

    private PeerAnswer askWith(RestServer server, Map<String, String> ctl, Path cafile)
            throws Exception {
        PeerSettings settings =
                PeerSettings.of(
                        ConfigDocument.of(ctl),
                        ConfigDocument.of(Map.of("cafile", cafile.toString())));
        try (HttpPeerClient client = new HttpPeerClient(settings)) {
            return ask(server, client);
        }
    }

    @Test
    void the_metric_shows_the_expiry_of_the_served_certificate() throws Exception {
        Path expired = certificates.signExpired("former").both();
        Path current = Files.copy(expired, folder.resolve("measured.pem"));
        try (RestServer server = RestServer.start(settings(current, "none"), node, () -> {})) {
            assertThat(send(server, context(null, Verification.NONE), "GET /metrics"))
                    .contains(expiryOf(expired));

            Files.copy(serverFile, current, StandardCopyOption.REPLACE_EXISTING);
            node.time.advance(Duration.ofMinutes(1));
            assertThat(send(server, context(null), "GET /metrics")).contains(expiryOf(serverFile));

            Files.writeString(current, "half a certificate");
            node.time.advance(Duration.ofMinutes(1));
            assertThat(send(server, context(null), "GET /metrics")).contains(expiryOf(serverFile));

            server.reload(RestSettings.on(new HostPort("127.0.0.1", 0)));
            assertThat(server.metrics()).noneMatch(metric -> metric.name().contains("certificate"));
        }
    }

    private String expiryOf(Path file) throws IOException {
        X509Certificate first = (X509Certificate) PemFiles.certificates(file).getFirst();
        return "patroni_restapi_certificate_expiry{scope=\"%s\",name=\"pg0\"} %d\n"
                .formatted(node.status().scope(), first.getNotAfter().toInstant().getEpochSecond());
    }

    @Test
    void another_service_of_the_same_authority_gets_no_password() throws Exception {
        PeerSettings settings =
                PeerSettings.of(
                        ConfigDocument.EMPTY,
                        ConfigDocument.of(
                                Map.of("auth", "u:p", "cafile", certificates.ca().toString())));
        try (OtherServer other =
                        new OtherServer(
                                TlsManagers.context(
                                                TlsManagers.keyManager(otherFile, otherFile, null),
                                                null)
                                        .getServerSocketFactory());
                HttpPeerClient client = new HttpPeerClient(settings)) {
            other.serve(404, _ -> "");
            var _ =
                    client.forward(
                            new Peer(PG0, "https://127.0.0.1:" + other.port() + "/patroni"),
                            "POST",
                            "/reload",
                            null,
                            Deadline.after(time, Duration.ofSeconds(20)));
            assertThat(other.requests).containsExactly("GET /patroni");
        }
    }

    @Test
    void required_certificates_guard_every_request() throws Exception {
        try (RestServer server =
                RestServer.start(settings(serverFile, "required"), node, () -> {})) {
            assertThat(ask(server, clientFile, certificates.ca(), Verification.FULL))
                    .isInstanceOf(PeerAnswer.Answered.class);
            assertThat(ask(server, null, certificates.ca(), Verification.FULL))
                    .isInstanceOf(PeerAnswer.Silent.class);
        }
    }

    @Test
    void optional_certificates_guard_changes() throws Exception {
        try (RestServer server =
                RestServer.start(settings(serverFile, "optional"), node, () -> {})) {
            assertThat(send(server, context(null), "GET /primary")).startsWith("HTTP/1.1 200");
            assertThat(send(server, context(null), "POST /reload"))
                    .startsWith("HTTP/1.1 403")
                    .endsWith("client certificate required");
            assertThat(send(server, context(clientFile), "POST /reload"))
                    .startsWith("HTTP/1.1 202");
        }
    }

    @Test
    void renewed_certificates_are_used_after_a_reload() throws Exception {
        Path current = folder.resolve("current.pem");
        Files.copy(serverFile, current);
        RestSettings settings = settings(current, "none");
        try (RestServer server = RestServer.start(settings, node, () -> {})) {
            assertThat(shown(server)).isEqualTo("CN=server");
            Files.copy(otherFile, current, StandardCopyOption.REPLACE_EXISTING);
            server.reload(settings);
            assertThat(shown(server)).isEqualTo("CN=other");
            Files.writeString(current, "half a certificate");
            assertThatThrownBy(() -> server.reload(settings))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("current.pem");
            assertThat(shown(server)).isEqualTo("CN=other");
        }
    }

    /// One file is written after the other: no client may meet a pair that doesn't fit.
    @Test
    void a_renewed_certificate_waits_for_its_key() throws Exception {
        Certificates.Signed before = certificates.sign("before", "127.0.0.1");
        Certificates.Signed after = certificates.sign("after", "127.0.0.1");
        Path certfile = Files.copy(before.certificate(), folder.resolve("pair.crt"));
        Path keyfile = Files.copy(before.key(), folder.resolve("pair.key"));
        Map<String, Object> section = new HashMap<>();
        section.put("listen", "127.0.0.1:0");
        section.put("certfile", certfile.toString());
        section.put("keyfile", keyfile.toString());
        try (RestServer server =
                RestServer.start(RestSettings.of(ConfigDocument.of(section)), node, () -> {})) {
            Files.copy(after.certificate(), certfile, StandardCopyOption.REPLACE_EXISTING);
            node.time.advance(Duration.ofMinutes(1));
            assertThat(shown(server)).isEqualTo("CN=before");
            Files.copy(after.key(), keyfile, StandardCopyOption.REPLACE_EXISTING);
            node.time.advance(Duration.ofMinutes(1));
            assertThat(shown(server)).isEqualTo("CN=after");
        }
    }

    /// Somebody renews them and tells nobody.
    @Test
    void renewed_files_take_effect_for_requests_to_peers() throws Exception {
        Certificates next = Certificates.authority(folder.resolve("next"));
        RestSettings renewed = settings(next, next.sign("peer", "127.0.0.1").both(), "required");
        Path own = Files.copy(clientFile, folder.resolve("own.pem"));
        Path known = Files.copy(certificates.ca(), folder.resolve("known.crt"));
        PeerSettings settings = new PeerSettings(null, own, null, null, known, Verification.CHAIN);
        ManualTime later = new ManualTime();
        try (RestServer server = RestServer.start(renewed, node, () -> {});
                HttpPeerClient client = new HttpPeerClient(settings, later)) {
            assertThat(ask(server, client)).isInstanceOf(PeerAnswer.Silent.class);
            Files.copy(
                    next.sign("client", "127.0.0.1").both(),
                    own,
                    StandardCopyOption.REPLACE_EXISTING);
            Files.copy(next.ca(), known, StandardCopyOption.REPLACE_EXISTING);
            later.advance(Duration.ofMinutes(1));
            assertThat(ask(server, client)).isInstanceOf(PeerAnswer.Answered.class);
        }
    }

    /// As Patroni's configurations have them.
    @Test
    void ciphers_are_configured_by_their_openssl_names() throws Exception {
        Map<String, Object> section = new HashMap<>();
        section.put("listen", "127.0.0.1:0");
        section.put("certfile", serverFile.toString());
        section.put("ciphers", "ECDHE-RSA-AES256-GCM-SHA384:ECDHE-RSA-CHACHA20-POLY1305:!aNULL");
        try (RestServer server =
                RestServer.start(RestSettings.of(ConfigDocument.of(section)), node, () -> {})) {
            assertThat(cipher(server, "TLSv1.2"))
                    .isEqualTo("TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384");
            assertThat(cipher(server, "TLSv1.3")).startsWith("TLS_AES_");
        }
    }

    @Test
    void without_cafile_no_client_certificate_is_trusted() throws Exception {
        Map<String, Object> section = new HashMap<>();
        section.put("listen", "127.0.0.1:0");
        section.put("certfile", serverFile.toString());
        section.put("verify_client", "optional");
        try (RestServer server =
                RestServer.start(RestSettings.of(ConfigDocument.of(section)), node, () -> {})) {
            assertThat(send(server, context(clientFile), "GET /primary"))
                    .startsWith("HTTP/1.1 200");
            assertThat(send(server, context(clientFile), "POST /reload"))
                    .startsWith("HTTP/1.1 403");

            section.put("verify_client", "required");
            server.reload(RestSettings.of(ConfigDocument.of(section)));
            assertThatThrownBy(() -> send(server, context(clientFile), "GET /primary"))
                    .isInstanceOf(IOException.class);
        }
    }

    private static String cipher(RestServer server, String protocol) throws IOException {
        try (SSLSocket socket = connect(server, context(null))) {
            socket.setEnabledProtocols(new String[] {protocol});
            socket.startHandshake();
            return socket.getSession().getCipherSuite();
        }
    }

    @Test
    void listener_changes_between_plain_and_tls() throws Exception {
        try (RestServer server = RestServer.start(settings(serverFile, "none"), node, () -> {})) {
            server.reload(RestSettings.on(new HostPort("127.0.0.1", 0)));
            assertThat(RawHttp.get(server.address(), "/primary").status()).isEqualTo(200);
            server.reload(settings(serverFile, "none"));
            assertThat(send(server, context(null), "GET /primary")).startsWith("HTTP/1.1 200");
        }
    }

    @Test
    @Tag("slow")
    void an_unfinished_handshake_blocks_no_other_client() throws Exception {
        RestSettings usual = settings(serverFile, "none");
        RestSettings impatient =
                new RestSettings(
                        usual.listen(),
                        usual.connectAddress(),
                        null,
                        usual.tls(),
                        List.of(),
                        false,
                        false,
                        Map.of(),
                        usual.serverTokens(),
                        usual.backlog(),
                        new RestSettings.Limits(1024, Duration.ofSeconds(5), Duration.ofHours(1)),
                        Set.of());
        try (RestServer server = RestServer.start(impatient, node, () -> {});
                Socket silent = RawHttp.connect(server.address())) {
            silent.getOutputStream().write(0x16);
            assertThat(send(server, context(null), "GET /primary")).startsWith("HTTP/1.1 200");
            assertThat(silent.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void files_that_cannot_be_used_are_named() {
        Path missing = folder.resolve("missing.pem");
        assertThatThrownBy(() -> RestServer.start(settings(missing, "none"), node, () -> {}))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("missing.pem");
        assertThatThrownBy(
                        () -> RestServer.start(settings(certificates.ca(), "none"), node, () -> {}))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("contains no PEM private key");
    }

    private static SSLContext context(@Nullable Path certfile) throws IOException {
        return context(certfile, Verification.CHAIN);
    }

    private static SSLContext context(@Nullable Path certfile, Verification verification)
            throws IOException {
        return ClientTls.context(
                new PeerSettings(null, certfile, null, null, certificates.ca(), verification),
                new SystemTime());
    }

    private static SSLSocket connect(RestServer server, SSLContext context) throws IOException {
        SSLSocket socket =
                (SSLSocket)
                        context.getSocketFactory()
                                .createSocket("127.0.0.1", server.address().getPort());
        socket.setSoTimeout(20_000);
        return socket;
    }

    private static String shown(RestServer server) throws IOException {
        try (SSLSocket socket = connect(server, context(null))) {
            socket.startHandshake();
            X509Certificate certificate =
                    (X509Certificate) socket.getSession().getPeerCertificates()[0];
            return certificate.getSubjectX500Principal().getName();
        }
    }

    private static String send(RestServer server, SSLContext context, String request)
            throws IOException {
        try (SSLSocket socket = connect(server, context)) {
            socket.getOutputStream()
                    .write(
                            (request + " HTTP/1.1\r\nConnection: close\r\n\r\n")
                                    .getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
