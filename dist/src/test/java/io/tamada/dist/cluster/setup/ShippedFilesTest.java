package io.tamada.dist.cluster.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.dist.Programs;
import io.tamada.dist.cluster.fixture.Backends;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.harness.AcknowledgedWrites;
import io.tamada.harness.Cluster;
import io.tamada.harness.ClusterBuilder;
import io.tamada.harness.Dcs;
import io.tamada.harness.Member;
import io.tamada.harness.Shell;
import io.tamada.harness.Sql;
import io.tamada.io.tls.PemTls;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.net.InetAddress;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A cluster from each sample and each generator rejects unauthenticated clients, and loses no
/// acknowledged commit when its primary's host is lost. Only addresses, paths, passwords and the
/// watchdog differ from the shipped files.
@Tag("integration")
class ShippedFilesTest {

    private static final String STRANGER = "127.0.0.9";

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    static List<String> others() throws IOException {
        try (Stream<Path> samples = Files.list(Programs.agent().resolveSibling("../examples"))) {
            return Stream.concat(
                            samples.map(file -> file.getFileName().toString())
                                    .filter(name -> !name.endsWith("-voter.yml"))
                                    .sorted(),
                            Stream.of("--generate-config", "--generate-members"))
                    .toList();
        }
    }

    @Test
    void the_generated_sample_is_safe() throws Exception {
        a_cluster_from_each_sample_refuses_strangers_and_loses_no_commit(
                "--generate-sample-config");
    }

    @ParameterizedTest
    @MethodSource("others")
    @Tag("full")
    void a_cluster_from_each_sample_refuses_strangers_and_loses_no_commit(String source)
            throws Exception {
        int size =
                switch (source) {
                    case "five-members.yml" -> 5;
                    case "three-members.yml", "--generate-members" -> 3;
                    default -> 2;
                };
        List<ConfigDocument> files =
                ShippedFiles.of(source, size, Files.createDirectory(folder.resolve("files")));
        String section =
                Stream.of("raft", "etcd3", "etcd", "consul", "zookeeper", "exhibitor")
                        .filter(name -> files.getFirst().at(name) != null)
                        .findFirst()
                        .orElse("kubernetes");
        Cluster cluster;
        if (section.equals("kubernetes")) {
            // A client of the API server always has an account, whose rights are not in the file.
            cluster = start(Backends.on(section, clusters, folder), files);
        } else {
            Dcs dcs =
                    new GuardedDcs(clusters, Files.createDirectory(folder.resolve("dcs")))
                            .start(section, size);
            cluster = start(clusters.in(folder).dcs(dcs), files);
            theDcsRefusesAStranger(cluster, dcs);
        }
        for (Member member : cluster.members()) {
            refusesAStranger(member);
        }
        losesNothingWithThePrimary(cluster);
    }

    private static Cluster start(ClusterBuilder builder, List<ConfigDocument> files)
            throws IOException {
        Cluster cluster =
                builder.membersOnOnePort(files.size())
                        .files(files::get)
                        .settings("watchdog: {mode: 'off'}")
                        .start();
        cluster.awaitSynchronousStandby();
        return cluster;
    }

    /// The stranger knows the addresses, as a member without a vote would.
    private void theDcsRefusesAStranger(Cluster cluster, Dcs dcs) throws Exception {
        Path file =
                Files.writeString(
                        folder.resolve("stranger.yml"),
                        "scope: demo\n" + dcs.section(Integer.MAX_VALUE, folder));
        List<String> edit = List.of("edit-config", "--force", "-s", "by=stranger");
        Shell.Result attempt =
                new Shell(folder, Map.of()).attempt("", Programs.control(), "-c", file, edit);
        cluster.ctl("edit-config", "--force", "-s", "also_by=operator");

        assertThat(attempt.code()).as(attempt.both()).isNotZero();
        assertThat(cluster.ctl("show-config")).contains("operator").doesNotContain("stranger");
    }

    private static void refusesAStranger(Member member) throws Exception {
        try (HttpClient client =
                HttpClient.newBuilder()
                        .localAddress(InetAddress.ofLiteral(STRANGER))
                        .sslContext(new PemTls("stranger", null, null, null, false).context())
                        .build()) {
            for (String route : List.of("GET /config", "PATCH /config", "POST /restart")) {
                String[] words = route.split(" ", -1);
                HttpRequest request =
                        HttpRequest.newBuilder(member.rest().uri(words[1]))
                                .method(words[0], HttpRequest.BodyPublishers.ofString("{}"))
                                .build();
                assertThat(
                                client.send(request, HttpResponse.BodyHandlers.discarding())
                                        .statusCode())
                        .as(route)
                        .isEqualTo(401);
            }
        }
        for (String from : List.of(STRANGER, "127.0.0.1")) {
            String url =
                    "jdbc:postgresql://%s/postgres?localSocketAddress=%s"
                            .formatted(member.postgresAddress(), from);
            assertThatThrownBy(() -> DriverManager.getConnection(url, "postgres", "guess").close())
                    .isInstanceOfSatisfying(
                            SQLException.class, e -> assertThat(e.getSQLState()).startsWith("28"));
        }
    }

    /// The standbys get no WAL in the primary's last moments, so a commit that did not wait for
    /// them would be lost.
    private static void losesNothingWithThePrimary(Cluster cluster) throws Exception {
        Member primary = cluster.awaitPrimary();
        try (AcknowledgedWrites writes = new AcknowledgedWrites(cluster.members());
                Connection operator = Sql.connectAsSuperuser(primary.postgresAddress())) {
            writes.awaitMore(10);
            String senders = "SELECT string_agg(pid::text, ' ') FROM pg_stat_replication";
            Shell.PLAIN.run("sh", "-c", "kill -STOP " + Sql.query(operator, senders));
            int before = writes.count();
            String waiting = "SELECT 1 FROM pg_stat_activity WHERE wait_event = 'SyncRep'";
            Eventually.await(
                    "a commit waits, or several have not waited",
                    () -> writes.count() > before + 3 || !Sql.query(operator, waiting).isEmpty());
            primary.killHost();
            cluster.awaitPrimaryAmong(cluster.membersExcept(primary));
            writes.awaitMore(10);
            assertThat(writes.lost()).isEmpty();
        }
    }
}
