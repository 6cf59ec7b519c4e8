package io.tamada.dist.cluster.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.Programs;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.dist.cluster.fixture.SampleCluster;
import io.tamada.harness.AcknowledgedWrites;
import io.tamada.harness.Cluster;
import io.tamada.harness.JsonTree;
import io.tamada.harness.Member;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// A real Prometheus with the shipped job, alerts and dashboard queries watches a failover, over
/// TLS.
@Tag("integration")
@Tag("full")
@Timeout(600)
class PrometheusTest {

    private static final Path SHIPPED = Path.of("target/tamada/integrations").toAbsolutePath();

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();
    private final int port = FreePorts.next();

    @Test
    void the_panels_have_data_and_the_alerts_follow_a_failover() throws Exception {
        Path program = Programs.unpacked("prometheus", "usr/bin/prometheus");
        Cluster cluster = SampleCluster.start(clusters.in(folder), true);
        clusters.closing(new AcknowledgedWrites(cluster.members()));
        scrape(program, cluster);
        Member old = cluster.awaitPrimary();
        awaitValue("min(tamada_cluster_health)", "0");
        awaitAlerts();

        old.killHost();
        Member next = cluster.awaitPrimaryAmong(cluster.membersExcept(old));
        awaitValue("patroni_primary{name='" + next.name() + "'}", "1");
        awaitValue("max(patroni_postgres_timeline)", "2");
        // The lost host was also a voter of the embedded DCS.
        awaitAlerts("ClusterDegraded", "MemberDown", "FailoverAtRisk");
        awaitPanels();

        old.start();
        awaitValue("sum(patroni_postgres_running)", "3");
        awaitAlerts();
        assertThat(
                        get("rules").at("data", "groups").items().stream()
                                .flatMap(group -> group.at("rules").items().stream()))
                .hasSizeGreaterThan(10)
                .allSatisfy(rule ->
                        assertThat(rule.at("health").text()).as("%s", rule).isEqualTo("ok"));
    }

    private void scrape(Path program, Cluster cluster) throws IOException {
        String targets =
                cluster.members().stream()
                        .map(m -> "'" + m.restAddress() + "'")
                        .collect(Collectors.joining(", "));
        Path ca = cluster.members().getFirst().folder().resolve("ca.crt");
        Path configuration =
                Files.writeString(
                        folder.resolve("prometheus.yml"),
                        "global: {evaluation_interval: 2s}\nrule_files: ['%s']\nscrape_configs:\n%s"
                                .formatted(
                                        SHIPPED.resolve("prometheus/alerts.yml"),
                                        Files.readString(SHIPPED.resolve("prometheus/scrape.yml"))
                                                .replace(
                                                        "/etc/prometheus/tamada-ca.crt",
                                                        ca.toString())
                                                .replaceFirst(
                                                        "targets: .*",
                                                        "targets: [" + targets + "]")));
        Process process =
                new ProcessBuilder(
                                program.toString(),
                                "--config.file=" + configuration,
                                "--storage.tsdb.path=" + folder.resolve("tsdb"),
                                "--web.listen-address=127.0.0.1:" + port)
                        .redirectErrorStream(true)
                        .redirectOutput(folder.resolve("prometheus.log").toFile())
                        .start();
        clusters.closing(() -> process.destroyForcibly().onExit().join());
    }

    private void awaitPanels() throws IOException {
        JsonTree dashboard =
                JsonTree.of(Files.readString(SHIPPED.resolve("grafana/dashboard.json")));
        List<String> queries =
                dashboard.at("panels").items().stream()
                        .flatMap(panel -> panel.at("targets").items().stream())
                        .map(target -> target.at("expr").text().replace("$scope", Cluster.SCOPE))
                        .toList();
        assertThat(queries).hasSizeGreaterThan(10);
        for (String query : queries) {
            Eventually.await(query + " has data", Cluster.TIMEOUT, () -> !results(query).isEmpty());
        }
    }

    /// An alert that is pending counts, because most fire only after minutes.
    private void awaitAlerts(String... names) {
        Eventually.await(
                "the alerts are " + List.of(names),
                Cluster.TIMEOUT,
                () -> {
                    assertThat(
                                    get("alerts").at("data", "alerts").items().stream()
                                            .map(alert -> alert.at("labels", "alertname").text()))
                            .containsExactlyInAnyOrder(names);
                    return true;
                });
    }

    private void awaitValue(String query, String value) {
        Eventually.await(
                query + " is " + value,
                Cluster.TIMEOUT,
                () ->
                        results(query).stream()
                                .map(result -> result.at("value").items().getLast().text())
                                .toList()
                                .equals(List.of(value)));
    }

    private List<JsonTree> results(String query) throws IOException {
        return get("query?query=" + URLEncoder.encode(query, StandardCharsets.UTF_8))
                .at("data", "result")
                .items();
    }

    private JsonTree get(String path) throws IOException {
        try (var in =
                URI.create("http://127.0.0.1:" + port + "/api/v1/" + path).toURL().openStream()) {
            return JsonTree.of(new String(in.readAllBytes(), StandardCharsets.UTF_8));
        }
    }
}
