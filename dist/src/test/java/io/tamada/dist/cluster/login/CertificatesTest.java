package io.tamada.dist.cluster.login;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.cluster.fixture.AgentLogs;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.dist.cluster.fixture.Procedure;
import io.tamada.harness.Account;
import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import io.tamada.harness.Shell;
import io.tamada.io.tls.PemTls;
import io.tamada.testkit.Certificates;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Follows `docs/security.md` to replace the CA of a cluster that uses TLS for its REST API,
/// PostgreSQL and the DCS.
@Tag("integration")
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@Tag("full")
class CertificatesTest {

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();
    private Cluster cluster;

    @BeforeEach
    void start() throws Exception {
        // The documented settings have the superuser verify the server, which takes TCP.
        cluster = clusters.in(folder.resolve("cluster")).superuserOverTcp().build();
        Certificates first = Certificates.authority(folder.resolve("first"));
        Certificates next = Certificates.authority(folder.resolve("next"));
        Certificates.Signed before = first.sign("node", "127.0.0.1");
        Certificates.Signed after = next.sign("node", "127.0.0.1");
        Procedure rest = new Procedure("security.md", "REST API");
        Procedure others = new Procedure("security.md", "TLS for PostgreSQL and Raft");
        for (Member member : cluster.members()) {
            install(first, before, member.folder());
            install(next, after, Files.createDirectory(member.folder().resolve("next")));
            String address = "127.0.0.1:" + member.restPort();
            member.edit(
                    rest.where("0.0.0.0:8008", address)
                            .where("10.0.0.1:8008", address)
                            .where("10.0.0.0/24", "127.0.0.0/8")
                            .settings(member));
            member.edit(others.settings(member));
        }
        cluster.start();
        cluster.awaitHealthy();
    }

    private static void install(Certificates authority, Certificates.Signed signed, Path folder)
            throws IOException {
        Files.copy(authority.ca(), folder.resolve("ca.crt"));
        Files.copy(signed.certificate(), folder.resolve("node.crt"));
        Path key = Files.copy(signed.key(), folder.resolve("node.key"));
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void the_certificate_authority_is_replaced_without_an_outage() throws Exception {
        Member[] all = cluster.members().toArray(Member[]::new);
        List<String> started = cluster.startTimes();
        Procedure renewal = new Procedure("security.md", "Renew certificates");

        for (Member member : all) {
            // This is what the generator's files, which only root can read, are to the agent.
            for (String name : List.of("ca.crt", "node.crt", "node.key")) {
                Files.setPosixFilePermissions(
                        member.folder().resolve("next").resolve(name), Set.of());
            }
        }
        renewal.runNext("chown", all);
        renewal.runNext("chmod", all);
        renewal.run("cat /etc/tamada/next/ca.crt >>/etc/tamada/ca.crt", all);
        renewal.run("tamadactl reload demo --force", all[0]);
        isWell();
        renewal.run("mv /etc/tamada/next/node.* /etc/tamada/", all);
        renewal.run("tamadactl reload demo --force", all[0]);
        isWell();
        renewal.run("mv /etc/tamada/next/ca.crt /etc/tamada/ca.crt", all);
        renewal.run("tamadactl reload demo --force", all[0]);
        renewal.ends();

        // From here on each new connection is judged by the new authority alone.
        isWell();
        assertThat(cluster.startTimes()).as("PostgreSQL was not restarted").isEqualTo(started);
        for (Member member : all) {
            Eventually.await(
                    member.name() + "'s PostgreSQL shows the new certificate",
                    () -> showsCertificateOf(member, folder.resolve("next/ca.crt")));
        }
        Member leader = cluster.awaitPrimary();
        Procedure trial = new Procedure("getting-started.md", "5. Test a switchover");
        trial.run("tamadactl -c /etc/tamada/node.yml switchover demo --force", all[0]);
        cluster.awaitHealthy();
        assertThat(cluster.awaitPrimary()).isNotSameAs(leader);
        assertThat(trial.run("tamadactl -c /etc/tamada/node.yml why", all[0]))
                .contains(leader.name());
        trial.ends();
        isWell();
        AgentLogs.assertNoAlarm(cluster);
    }

    /// To an operator, and to a load balancer that trusts whom its machine trusts.
    private void isWell() throws Exception {
        Shell.Result list = cluster.control("", "list");
        assertThat(list.err()).isEmpty();
        assertThat(list.out().lines().filter(line -> line.contains("| streaming"))).hasSize(2);
        assertThat(cluster.storeServers()).isEqualTo(3);
        for (Member member : cluster.members()) {
            Eventually.await(member.name() + " is healthy", () -> readiness(member) == 200);
        }
    }

    private static int readiness(Member member) throws IOException, InterruptedException {
        Path authorities = member.folder().resolve("ca.crt");
        try (HttpClient client =
                HttpClient.newBuilder()
                        .sslContext(new PemTls("check", authorities, null, null, true).context())
                        .build()) {
            return client.send(
                            HttpRequest.newBuilder(member.rest().uri("/readiness"))
                                    .timeout(Duration.ofSeconds(5))
                                    .build(),
                            HttpResponse.BodyHandlers.discarding())
                    .statusCode();
        }
    }

    private boolean showsCertificateOf(Member member, Path authority) throws Exception {
        return new Shell(folder, Map.of("PGPASSWORD", Account.SUPERUSER.password()))
                .run(
                        "psql",
                        "host=127.0.0.1 port=%d user=postgres dbname=postgres sslmode=verify-ca sslrootcert=%s"
                                .formatted(member.postgresPort(), authority),
                        "-Atc",
                        "SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()")
                .equals("t\n");
    }

    /// Only PostgreSQL uses this key, so the agent itself accepts the reload.
    @Test
    void a_reload_fails_while_postgres_cannot_read_its_key() throws Exception {
        Member member = cluster.standbys().getFirst();
        Path key =
                Files.copy(member.folder().resolve("node.key"), member.folder().resolve("pg.key"));
        member.edit("postgresql: {parameters: {ssl_key_file: %s}}".formatted(key));
        String[] reload = {"reload", Cluster.SCOPE, member.name(), "--force"};
        assertThat(cluster.ctl(reload)).contains(member.name() + ": reloaded");

        Files.setPosixFilePermissions(key, Set.of());
        Shell.Result failed = cluster.control("", reload);
        assertThat(failed.code()).isEqualTo(3);
        assertThat(failed.out()).contains("would fail to restart", "pg.key");

        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        assertThat(cluster.ctl(reload)).contains(member.name() + ": reloaded");
    }
}
