package io.tamada.dist.cluster.login;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.health.ClusterHealth;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.dist.cluster.fixture.SampleCluster;
import io.tamada.dist.cluster.fixture.Verdicts;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import io.tamada.harness.PrivateFiles;
import io.tamada.harness.Sql;
import io.tamada.testkit.Certificates;
import io.tamada.testkit.internal.Eventually;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// TLS for PostgreSQL is enabled on the sample cluster in one pass over the members, standbys
/// first.
@Tag("integration")
@Tag("full")
class LoginChangeTest {
    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    @Test
    void a_standby_keeps_its_stream_until_its_new_login_works() throws Exception {
        Cluster cluster = SampleCluster.start(clusters.in(folder), false);
        Certificates authority = Certificates.authority(folder.resolve("authority"));
        Certificates.Signed own = authority.sign("node", "127.0.0.1");
        Files.copy(authority.ca(), folder.resolve("ca.crt"));
        Files.copy(own.certificate(), folder.resolve("node.crt"));
        PrivateFiles.write(folder.resolve("node.key"), Files.readString(own.key()));
        ConfigDocument tls =
                ConfigDocument.of(
                        Map.of(
                                "postgresql",
                                SampleCluster.security(folder).section("postgresql").root()));
        Member primary = cluster.awaitPrimary();
        String senders =
                "SELECT string_agg(pid::text, ' ' ORDER BY pid) FROM pg_stat_replication WHERE state = 'streaming'";
        String before = query(primary, senders);

        for (Member standby : cluster.standbys()) {
            standby.edit(tls);
        }
        cluster.ctl("reload", "--force");
        Verdicts.await(primary, ClusterHealth.State.DEGRADED, "replication_login_refused");
        assertThat(query(primary, senders)).isEqualTo(before);

        primary.edit(tls);
        cluster.ctl("reload", Cluster.SCOPE, primary.name(), "--force");
        Eventually.await(
                "both use TLS",
                Cluster.TIMEOUT,
                () ->
                        query(
                                        primary,
                                        "SELECT count(*) FROM pg_stat_replication JOIN pg_stat_ssl USING (pid) WHERE ssl AND state = 'streaming'")
                                .equals("2"));
        Verdicts.awaitRecovery(cluster);
    }

    /// Over TCP, because the sample admits local users only under their own names.
    private static String query(Member member, String sql) throws SQLException {
        try (Connection connection = Sql.connectAsSuperuser(member.postgresAddress())) {
            return Sql.query(connection, sql);
        }
    }
}
