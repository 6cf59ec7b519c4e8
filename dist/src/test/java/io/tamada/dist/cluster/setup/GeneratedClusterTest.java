package io.tamada.dist.cluster.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tamada.dist.cluster.fixture.AgentLogs;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.io.tls.PemTls;
import io.tamada.testkit.internal.Eventually;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// A cluster from the files of `tamada --generate-members`.
@Tag("integration")
class GeneratedClusterTest {

    private static final String FIRST = "127.0.0.2";

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();
    private final GeneratedHost.Ports ports = GeneratedHost.Ports.free();
    private final List<GeneratedHost> hosts = new ArrayList<>();

    @Test
    void a_generated_cluster_is_healthy_requires_tls_and_can_be_operated() throws Exception {
        List<String> addresses = List.of(FIRST, "127.0.0.3", "127.0.0.4");
        Path members = GeneratedHost.generate(folder, addresses.toArray(String[]::new));
        for (String address : addresses) {
            hosts.add(
                    clusters.closing(
                            new GeneratedHost(
                                    members, "node" + (hosts.size() + 1), address, ports)));
            hosts.getLast().start("tamada");
        }
        GeneratedHost first = hosts.getFirst();
        awaitHealthy();

        logInFromAnotherHost("verify-full");
        assertThatThrownBy(() -> logInFromAnotherHost("disable"))
                .hasMessageContaining("no pg_hba.conf entry for host \"127.0.0.9\"");

        assertThat(fromTheConsole("wrong")).isEqualTo(401);
        assertThat(
                        fromTheConsole(
                                first.settings().at("restapi", "authentication", "password") + ""))
                .isEqualTo(202);

        assertThat(first.control("switchover", "demo", "--force").both())
                .contains("Successfully switched over");
        awaitHealthy();
        for (GeneratedHost host : hosts) {
            AgentLogs.assertNoAlarm(host.log());
        }
        assertThat(first.tamada("doctor").both())
                .doesNotContain(": tls: ", ": addresses: ", ": pg_hba: ");

        String ban =
                "postgresql.pg_hba=[local all all peer, host all all 127.0.0.9/32 reject, 'host all,replication all all scram-sha-256']";
        assertThat(first.control("edit-config", "-s", ban, "--check").both())
                .contains("node1, node2, node3: no objection");
        assertThat(first.control("edit-config", "-s", ban, "--force").code()).isZero();
        Eventually.await(
                "one edit bans the host",
                () ->
                        String.valueOf(catchThrowable(() -> logInFromAnotherHost("verify-full")))
                                .contains("rejects connection"));
    }

    private void awaitHealthy() {
        Eventually.await(
                "the cluster is healthy",
                Duration.ofMinutes(2),
                () -> {
                    String list = hosts.getFirst().control("list").both();
                    return list.contains("Health: healthy, 3 of 3")
                            && list.split("\\| streaming", -1).length == 3;
                });
    }

    private void logInFromAnotherHost(String sslmode) throws Exception {
        GeneratedHost first = hosts.getFirst();
        DriverManager.getConnection(
                        "jdbc:postgresql://%s:%s/postgres?localSocketAddress=127.0.0.9&sslmode=%s&sslrootcert=%s"
                                .formatted(FIRST, ports.postgres(), sslmode, first.file("ca.crt")),
                        "postgres",
                        first.settings().at("postgresql", "authentication", "superuser", "password")
                                + "")
                .close();
    }

    /// Sends an action as a browser does: with the password, and without a client certificate.
    private int fromTheConsole(String password) throws Exception {
        String origin = "https://" + FIRST + ":" + ports.rest();
        byte[] login = ("operator:" + password).getBytes(StandardCharsets.UTF_8);
        PemTls trust = new PemTls("browser", hosts.getFirst().file("ca.crt"), null, null, true);
        try (HttpClient client = HttpClient.newBuilder().sslContext(trust.context()).build()) {
            return client.send(
                            HttpRequest.newBuilder(URI.create(origin + "/reload"))
                                    .header("Origin", origin)
                                    .header("Sec-Fetch-Site", "same-origin")
                                    .header(
                                            "Authorization",
                                            "Basic " + Base64.getEncoder().encodeToString(login))
                                    .POST(HttpRequest.BodyPublishers.noBody())
                                    .build(),
                            HttpResponse.BodyHandlers.discarding())
                    .statusCode();
        }
    }
}
