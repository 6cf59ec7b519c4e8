package io.tamada.dist.cluster.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.client.ClusterClient;
import io.tamada.client.jdbc.PrimaryDataSource;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.dist.cluster.fixture.UpgradeFixture;
import io.tamada.harness.Account;
import io.tamada.harness.Cluster;
import io.tamada.harness.ClusterBuilder;
import io.tamada.harness.Dcs;
import io.tamada.harness.Member;
import io.tamada.harness.Sql;
import io.tamada.jdbc.TamadaDataSource;
import io.tamada.testkit.Certificates;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.SQLTransientException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The JDBC driver among clusters whose addresses, names and data change.
@Tag("integration")
@Tag("full")
@Timeout(600)
class JdbcIdentityTest {

    private static final String IDENTIFIER = "SELECT system_identifier FROM pg_control_system()";

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    /// A cluster of one member, with its own DCS.
    private ClusterBuilder site(String name) throws IOException {
        Path own = folder.resolve(name);
        return clusters.in(own).members(1).dcs(Dcs.etcd(clusters.etcd(own).port()));
    }

    private static DataSource source(String hosts, String parameters) {
        TamadaDataSource source = new TamadaDataSource();
        source.setUrl("jdbc:tamada://" + hosts + "/postgres?" + parameters);
        source.setUser(Account.APPLICATION.user());
        source.setPassword(Account.APPLICATION.password());
        return source;
    }

    private DataSource viaClient(Member member) {
        return clusters.closing(
                new PrimaryDataSource(
                        clusters.closing(ClusterClient.fromConfig(member.configuration()).open()),
                        "postgres",
                        Map.of(
                                "user",
                                Account.APPLICATION.user(),
                                "password",
                                Account.APPLICATION.password())));
    }

    private static String query(DataSource source, String sql) throws SQLException {
        try (Connection connection = source.getConnection()) {
            return Sql.query(connection, sql);
        }
    }

    /// The clusters have the same scope, member name, timeline and login.
    @ParameterizedTest
    @ValueSource(strings = {"Tamada", "Patroni"})
    void another_cluster_at_the_address_is_refused_until_it_is_accepted(String software)
            throws Exception {
        Member lost = JdbcTest.start(site("own"), software).awaitPrimary();
        String api = lost.restAddress();
        List<DataSource> pools =
                List.of(
                        source(api, ""),
                        source(api, "targetServerType=any"),
                        source(api, "targetServerType=preferPrimary"),
                        viaClient(lost));
        DataSource tolerant = source(api, "systemIdentifier=any");
        String own = query(tolerant, IDENTIFIER);
        for (DataSource pool : pools) {
            assertThat(query(pool, IDENTIFIER)).isEqualTo(own);
        }
        lost.killHost();

        Member other = site("other").build().members().getFirst();
        other.edit(
                "postgresql: {listen: '%1$s', connect_address: '%1$s'}"
                        .formatted(lost.postgresAddress()));
        other.start();
        Eventually.await(
                "the other cluster leads",
                Cluster.TIMEOUT,
                () -> other.rest().status("/primary") == 200);
        String foreign = query(source(other.restAddress(), ""), IDENTIFIER);
        assertRefuse(pools, foreign);
        assertThatThrownBy(() -> pools.getFirst().getConnection("unknown", "there"))
                .as("its refusal does not end the wait for a failover")
                .isInstanceOf(SQLTimeoutException.class);

        other.stop();
        other.edit("restapi: {listen: '%1$s', connect_address: '%1$s'}".formatted(api));
        other.start();
        assertThat(query(source(api, "systemIdentifier=" + foreign), IDENTIFIER))
                .isEqualTo(foreign);
        assertThat(query(tolerant, IDENTIFIER)).isEqualTo(foreign);
        assertRefuse(pools, foreign);
    }

    private static void assertRefuse(List<DataSource> pools, String foreign) throws SQLException {
        for (DataSource pool : pools) {
            pool.setLoginTimeout(2);
            List<String> reached = new ArrayList<>();
            Eventually.await(
                    "the error names the other cluster",
                    () -> {
                        try {
                            reached.add(query(pool, IDENTIFIER));
                            return true;
                        } catch (SQLTransientException e) {
                            return e.toString().contains("its system identifier is " + foreign);
                        }
                    });
            assertThat(reached).isEmpty();
        }
    }

    @Test
    void a_pool_follows_a_switchover_between_sites() throws Exception {
        Cluster east = site("east").settings("scope: east").start();
        Member first = east.awaitPrimary();
        Cluster west =
                site("west")
                        .settings("scope: west")
                        .dynamic(
                                "standby_cluster: {host: 127.0.0.1, port: %d}"
                                        .formatted(first.postgresPort()))
                        .build();
        Member second = west.members().getFirst();
        second.start();
        Eventually.await(
                "the standby cluster runs", () -> second.rest().status("/standby-leader") == 200);
        DataSource pool = source(second.restAddress() + "," + first.restAddress(), "");
        assertThat(query(pool, "SHOW cluster_name")).isEqualTo("east");
        east.ctl(
                "demote-cluster",
                "east",
                "--host",
                "127.0.0.1",
                "--port",
                Integer.toString(second.postgresPort()),
                "--force");
        west.ctl("promote-cluster", "west", "--force");
        assertThat(query(pool, "SHOW cluster_name")).isEqualTo("west");
    }

    @Test
    void a_published_host_name_aborts_no_connection_and_is_not_used_for_verification()
            throws Exception {
        Certificates authority = Certificates.authority(folder.resolve("ca"));
        Certificates.Signed tls = authority.sign("pg", "localhost");
        Files.setPosixFilePermissions(tls.key(), PosixFilePermissions.fromString("rw-------"));
        Member member =
                site("own")
                        .parameters(
                                "ssl: 'on'",
                                "ssl_cert_file: " + tls.certificate(),
                                "ssl_key_file: " + tls.key())
                        .start()
                        .awaitPrimary();
        String verifying = "sslmode=verify-full&sslrootcert=" + authority.ca();
        DataSource byName = source("localhost:" + member.restPort(), verifying);
        Connection held = clusters.closing(byName.getConnection());
        assertThat(held.getMetaData().getURL()).contains("127.0.0.1");

        member.edit(
                "postgresql: {connect_address: 'localhost:%d'}".formatted(member.postgresPort()));
        member.rest().post("/reload", Map.of());
        Eventually.await(
                "the driver uses the new address",
                () -> {
                    try (Connection connection = byName.getConnection()) {
                        return connection.getMetaData().getURL().contains("localhost");
                    }
                });
        assertThat(Sql.query(held, "SELECT 1")).isEqualTo("1");
        assertThatThrownBy(source(member.restAddress(), verifying)::getConnection)
                .hasMessageContaining("could not be verified");

        member.query("REVOKE EXECUTE ON FUNCTION pg_control_system FROM PUBLIC");
        assertThat(query(byName, "SELECT 1")).isEqualTo("1");
    }

    @Test
    void a_revoked_function_hides_only_its_own_fact() throws Exception {
        Member member = site("own").start().awaitPrimary();
        ServerSocket silent =
                clusters.closing(new ServerSocket(0, 50, InetAddress.getLoopbackAddress()));
        DataSource vouched = source(member.restAddress(), "");
        DataSource bySqlAlone =
                source(
                        "127.0.0.1:" + silent.getLocalPort(),
                        "fallbackHosts=" + member.postgresAddress());

        member.query("REVOKE EXECUTE ON FUNCTION pg_walfile_name FROM PUBLIC");
        assertThat(query(bySqlAlone, "SELECT 1")).isEqualTo("1");

        member.query("REVOKE EXECUTE ON FUNCTION pg_control_system FROM PUBLIC");
        assertThat(query(vouched, "SELECT 1")).isEqualTo("1");
        bySqlAlone.setLoginTimeout(10);
        assertThatThrownBy(bySqlAlone::getConnection).hasMessageContaining("grant EXECUTE");

        member.query("GRANT EXECUTE ON FUNCTION pg_walfile_name TO PUBLIC");
        assertThat(query(vouched, "SELECT 1")).isEqualTo("1");
    }

    @Test
    void pools_follow_a_major_upgrade_and_its_rollback() throws Exception {
        Cluster cluster = site("own").members(2).start();
        Member leader = cluster.awaitPrimary();
        List<DataSource> pools =
                List.of(
                        source(leader.restAddress(), ""),
                        source(
                                cluster.standbys().getFirst().restAddress(),
                                "targetServerType=preferSecondary"),
                        viaClient(leader));
        String before = leader.query(IDENTIFIER);
        assertReach(pools, before);
        UpgradeFixture.command(cluster, "--bin-dir", UpgradeFixture.programs(17).toString());
        assertThat(leader.query(IDENTIFIER)).isNotEqualTo(before);
        assertReach(pools, leader.query(IDENTIFIER));
        UpgradeFixture.command(cluster, "--rollback");
        assertReach(pools, before);
    }

    private static void assertReach(List<DataSource> pools, String identifier) throws SQLException {
        for (DataSource pool : pools) {
            assertThat(query(pool, IDENTIFIER)).isEqualTo(identifier);
        }
    }
}
