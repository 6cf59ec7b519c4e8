package io.tamada.dist.cluster.patroni;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.Programs;
import io.tamada.dist.cluster.fixture.BusyReplacement;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.harness.AcknowledgedWrites;
import io.tamada.harness.Cluster;
import io.tamada.harness.ClusterBuilder;
import io.tamada.harness.Dcs;
import io.tamada.harness.Member;
import io.tamada.harness.Software;
import io.tamada.harness.Timings;
import io.tamada.testkit.Certificates;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Installations as they are found in production change from Patroni to Tamada node by node, and
/// back, under strict synchronous writes.
@Tag("integration")
@Tag("full")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class MigrationTest {

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    private ClusterBuilder strict() throws Exception {
        return clusters.onEtcd(folder)
                .timings(new Timings(30, 1, 10))
                .dynamic("{synchronous_mode: true, synchronous_mode_strict: true}");
    }

    /// The configuration is outside the data directory, and the superuser has only peer
    /// authentication.
    @Test
    void a_cluster_with_debians_layout_migrates_and_returns() throws Exception {
        Cluster cluster =
                strict().settings(
                                """
                                postgresql:
                                  pg_hba:
                                  - local all postgres peer map=agent
                                  - host all postgres all reject
                                  - host all all all scram-sha-256
                                  - host replication replicator all scram-sha-256
                                  pg_ident: ['agent %s postgres']
                                  authentication: {superuser: {password: null}}
                                """
                                        .formatted(System.getProperty("user.name")))
                        .build();
        for (Member member : cluster.members()) {
            Path etc = Files.createDirectory(member.folder().resolve("etc"));
            Files.writeString(
                    etc.resolve("postgresql.conf"),
                    "data_directory = '%s'\ninclude_dir = 'conf.d'\n".formatted(member.data()));
            // Patroni would restore a missing base file from the backup in the leader's data, which
            // names another directory on this host. Only Debian's build keeps backups elsewhere.
            Files.copy(etc.resolve("postgresql.conf"), etc.resolve("postgresql.base.conf"));
            Files.writeString(
                    Files.createDirectory(etc.resolve("conf.d")).resolve("own.conf"),
                    "work_mem = 9MB\n");
            member.edit("{postgresql: {config_dir: '%s'}}".formatted(etc));
        }

        migrateAndReturn(cluster);

        for (Member member : cluster.members()) {
            assertThat(member.query("SHOW work_mem")).isEqualTo("9MB");
        }
    }

    /// Every login of an agent is by certificate, each with another form of key.
    @Test
    void a_cluster_with_client_certificates_migrates_and_returns() throws Exception {
        Certificates authority = Certificates.authority(folder.resolve("pki"));
        Certificates.Signed server = authority.sign("server", "127.0.0.1");
        Path superuser = authority.signRsa("postgres", "127.0.0.1").certificate();
        Certificates.Signed replication = authority.sign("replicator", "127.0.0.1");
        Certificates.Signed rewind = authority.signRsa("rewinder", "127.0.0.1");
        Cluster cluster =
                strict().settings(
                                """
                                postgresql:
                                  use_unix_socket: false
                                  parameters: {ssl: 'on', ssl_ca_file: '%s', ssl_cert_file: '%s', ssl_key_file: '%s'}
                                  pg_hba:
                                  - local all all scram-sha-256
                                  - host all app all scram-sha-256
                                  - hostssl all all all cert
                                  - hostssl replication all all cert
                                  authentication: {superuser: %s, replication: %s, rewind: %s}
                                """
                                        .formatted(
                                                authority.ca(),
                                                server.certificate(),
                                                secret(server.key()),
                                                login(
                                                        authority,
                                                        superuser,
                                                        authority.oldRsaKey("postgres")),
                                                login(
                                                        authority,
                                                        replication.certificate(),
                                                        replication.key()),
                                                login(
                                                        authority,
                                                        rewind.certificate(),
                                                        rewind.key())))
                        .build();

        migrateAndReturn(cluster);
    }

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void a_busy_mixed_cluster_survives_the_loss_of_a_patroni_and_a_tamada_leader()
            throws Exception {
        BusyReplacement.play(
                clusters.in(folder, Programs.patroni())
                        .dcs(Dcs.etcd(clusters.etcd(folder).port()))
                        .timings(new Timings(30, 1, 10)),
                folder);
    }

    private static String login(Certificates authority, Path certificate, Path key)
            throws IOException {
        return "{sslmode: verify-ca, sslrootcert: '%s', sslcert: '%s', sslkey: '%s'}"
                .formatted(authority.ca(), certificate, secret(key));
    }

    private static Path secret(Path key) throws IOException {
        return Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
    }

    private static void migrateAndReturn(Cluster cluster) throws Exception {
        for (Member member : cluster.members()) {
            member.start(Programs.patroni());
        }
        awaitProtected(cluster);
        AcknowledgedWrites writes = new AcknowledgedWrites(cluster.members());
        try (writes) {
            for (Software software : List.of(Programs.tamada(), Programs.patroni())) {
                for (Member member : cluster.members()) {
                    writes.awaitMore(5);
                    member.stop();
                    member.start(software);
                    awaitProtected(cluster);
                    assertThat(doctor(member))
                            .doesNotContain(" as user ", "is unreachable", "not streaming");
                }
            }
            writes.awaitMore(5);
        }
        assertThat(writes.lost()).isEmpty();
    }

    private static String doctor(Member member) throws Exception {
        Process doctor =
                new ProcessBuilder(
                                Programs.tamada().agent().toString(),
                                "doctor",
                                member.configuration().toString())
                        .redirectErrorStream(true)
                        .start();
        return new String(doctor.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                .replaceAll("\\s+", " ");
    }

    /// Both standbys stream, and the DCS names the synchronous one.
    private static void awaitProtected(Cluster cluster) {
        cluster.awaitHealthy();
        Eventually.await(
                "a synchronous standby",
                Cluster.TIMEOUT,
                () ->
                        cluster.standbys().stream()
                                .anyMatch(member -> member.rest().status("/sync") == 200));
    }
}
