package io.tamada.dcs.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import io.tamada.io.tls.PemTls;
import io.tamada.testkit.Certificates;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RenewedAuthoritiesTest {

    private static ApiReply asked(KubernetesApi api, int seconds) throws InterruptedException {
        Duration patience = Eventually.scaled(Duration.ofSeconds(seconds));
        return api.sendRequest(
                ApiRequest.get("default", "configmaps", "a"),
                Deadline.after(new SystemTime(), patience));
    }

    private static HttpsServer server(Certificates.Signed own) throws IOException {
        HttpsServer server =
                HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(
                new HttpsConfigurator(
                        new PemTls("test", null, own.certificate(), own.key(), true).context()));
        server.createContext(
                "/",
                exchange -> {
                    byte[] body = "{}".getBytes(StandardCharsets.UTF_8);
                    exchange.sendResponseHeaders(200, body.length);
                    exchange.getResponseBody().write(body);
                    exchange.close();
                });
        server.start();
        return server;
    }

    @Test
    @Tag("slow")
    void a_renewed_ca_certificate_takes_effect_without_a_restart(@TempDir Path folder)
            throws Exception {
        Certificates before = Certificates.authority(folder.resolve("before"));
        Certificates now = Certificates.authority(folder.resolve("now"));
        Path account = Files.createDirectory(folder.resolve("account"));
        Files.writeString(account.resolve("token"), "token");
        Path authorities = Files.copy(before.ca(), account.resolve("ca.crt"));
        HttpsServer server = server(now.sign("server", "127.0.0.1"));
        KubernetesSettings settings =
                KubernetesSettings.of(
                        ConfigDocument.of(Map.of("labels", Map.of("application", "tamada"))));
        Map<String, String> environment =
                Map.of(
                        "KUBERNETES_SERVICE_HOST",
                        "127.0.0.1",
                        "KUBERNETES_SERVICE_PORT",
                        Integer.toString(server.getAddress().getPort()));
        try (KubernetesApi api =
                new KubernetesApi(settings, Credentials.of(settings, environment, account))) {
            // A refusal takes the whole deadline, and a JVM's first handshake can take longer.
            Eventually.await(
                    "a handshake is refused",
                    () ->
                            asked(api, 3)
                                    .toString()
                                    .contains(
                                            "TLS failure: the peer's certificate is not trusted"));
            Files.writeString(authorities, Files.readString(now.ca()));
            Files.setLastModifiedTime(authorities, FileTime.from(Instant.now().plusSeconds(5)));
            assertThat(asked(api, 60)).isInstanceOf(ApiReply.Answered.class);
        } finally {
            server.stop(0);
        }
    }
}
