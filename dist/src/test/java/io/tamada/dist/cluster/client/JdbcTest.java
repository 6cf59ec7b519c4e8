package io.tamada.dist.cluster.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.tamada.client.ClusterClient;
import io.tamada.client.jdbc.PrimaryDataSource;
import io.tamada.dist.Programs;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.harness.Account;
import io.tamada.harness.Cluster;
import io.tamada.harness.ClusterBuilder;
import io.tamada.harness.Dcs;
import io.tamada.harness.Member;
import io.tamada.harness.Software;
import io.tamada.harness.Sql;
import io.tamada.harness.Timings;
import io.tamada.jdbc.TamadaDataSource;
import io.tamada.testkit.Certificates;
import io.tamada.testkit.internal.EtcdServer;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.Freezer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.BatchUpdateException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;
import org.postgresql.jdbc.PgResultSet;

/// The JDBC driver and `PrimaryDataSource` against real clusters.
@Tag("integration")
@Timeout(600)
class JdbcTest {

    private static final String INSERT = "INSERT INTO orders VALUES ('x')";
    private static final String PORT = "SHOW port";

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    static String url(Cluster cluster) {
        return cluster.members().stream()
                .map(Member::restAddress)
                .collect(Collectors.joining(",", "jdbc:tamada://", "/postgres"));
    }

    /// Starts all members with Tamada or Patroni.
    static Cluster start(ClusterBuilder builder, String software) throws Exception {
        Software agent = software.equals("Patroni") ? Programs.patroni() : Programs.tamada();
        Cluster cluster = builder.build();
        for (Member member : cluster.members()) {
            member.start(agent);
        }
        cluster.awaitHealthy();
        return cluster;
    }

    private static TamadaDataSource source(Cluster cluster, String parameters) {
        TamadaDataSource source = new TamadaDataSource();
        source.setUrl(url(cluster) + parameters);
        source.setUser(Account.APPLICATION.user());
        source.setPassword(Account.APPLICATION.password());
        return source;
    }

    private PrimaryDataSource viaClient(Member member) {
        Account login = Account.APPLICATION;
        return clusters.closing(
                new PrimaryDataSource(
                        clusters.closing(ClusterClient.fromConfig(member.configuration()).open()),
                        "postgres",
                        Map.of("user", login.user(), "password", login.password())));
    }

    private Connection open(DataSource source) throws SQLException {
        return clusters.closing(source.getConnection());
    }

    private static String query(DataSource source, String sql) throws SQLException {
        try (Connection connection = source.getConnection()) {
            return Sql.query(connection, sql);
        }
    }

    private static void assertGoesTo(DataSource source, Member member) throws SQLException {
        assertThat(query(source, PORT)).isEqualTo(Integer.toString(member.postgresPort()));
    }

    @Test
    void calls_on_a_frozen_primary_end_when_another_member_leads() throws Exception {
        Certificates.Signed tls =
                Certificates.authority(folder.resolve("ca")).sign("pg", "127.0.0.1");
        Files.setPosixFilePermissions(tls.key(), PosixFilePermissions.fromString("rw-------"));
        Cluster cluster =
                clusters.pair(folder)
                        .timings(new Timings(12, 1, 5))
                        .parameters(
                                "ssl: 'on'",
                                "ssl_cert_file: " + tls.certificate(),
                                "ssl_key_file: " + tls.key())
                        .start();
        Member old = cluster.awaitPrimary();
        Member successor = cluster.membersExcept(old).getFirst();
        DataSource source = source(cluster, "?sslmode=require");
        DataSource viaClient = viaClient(successor);
        query(source, "CREATE TABLE orders (item text)");
        assertFollowsTheSpecification(source);
        assertFollowsTheSpecification(viaClient);
        Eventually.await(
                "the table is replicated", () -> successor.query("TABLE orders").isEmpty());

        Connection idle = inTransaction(source);
        Connection single = open(source);
        Connection singleViaClient = open(viaClient);
        Connection committing = inTransaction(source);
        Connection committingBySql = inTransaction(source);
        Connection switching = inTransaction(source);
        Connection working = inTransaction(source);
        Statement batch = open(source).createStatement();
        batch.addBatch(INSERT);
        Statement fetching = inTransaction(source).createStatement();
        fetching.setFetchSize(1);
        ResultSet cursor = fetching.executeQuery("SELECT generate_series(1, 3)");
        assertThat(cursor.next()).isTrue();
        // More than the socket buffers hold, so the thread blocks in a TLS write.
        PreparedStatement large =
                inTransaction(source).prepareStatement("INSERT INTO orders VALUES (?)");
        large.setString(1, "x".repeat(32 << 20));

        Freezer.freezeAll(old::processes);
        clusters.closing(old::killHost);
        Map<String, Future<SQLException>> unknown = new HashMap<>();
        unknown.put("auto-commit", failure(() -> Sql.query(single, INSERT)));
        unknown.put("PrimaryDataSource", failure(() -> Sql.query(singleViaClient, INSERT)));
        unknown.put("commit()", failure(committing::commit));
        unknown.put("COMMIT", failure(() -> Sql.query(committingBySql, "commit")));
        unknown.put("setAutoCommit", failure(() -> switching.setAutoCommit(true)));
        Future<SQLException> batched = failure(batch::executeBatch);
        unknown.put("batch", batched);
        List<Future<SQLException>> rolledBack =
                List.of(
                        failure(() -> Sql.query(working, INSERT)),
                        failure(large::execute),
                        failure(cursor::next));

        assertGoesTo(source, successor);
        assertGoesTo(viaClient, successor);
        for (Map.Entry<String, Future<SQLException>> call : unknown.entrySet()) {
            assertThat(call.getValue().get().getSQLState()).as(call.getKey()).isEqualTo("08007");
        }
        assertThat((Throwable) batched.get()).isInstanceOf(BatchUpdateException.class);
        for (Future<SQLException> call : rolledBack) {
            assertThat(call.get().getSQLState()).isEqualTo("08006");
            assertThat(call.get().getMessage()).contains(successor + " is now the primary");
        }
        assertThat(cursor.isClosed()).isTrue();
        assertThat(idle.isValid(0)).isFalse();
        assertThat(failure(idle::commit).get().getSQLState()).as("never sent").isEqualTo("08006");
        assertThat(query(source, "SELECT count(*) FROM orders")).as("repeated").isEqualTo("0");
    }

    private Connection inTransaction(DataSource source) throws SQLException {
        Connection connection = open(source);
        connection.setAutoCommit(false);
        Sql.query(connection, INSERT);
        return connection;
    }

    private static Future<SQLException> failure(ThrowingCallable call) {
        FutureTask<SQLException> task =
                new FutureTask<>(() -> catchThrowableOfType(SQLException.class, call));
        Thread.ofPlatform().daemon().start(task);
        return task;
    }

    private static void assertFollowsTheSpecification(DataSource source) throws Exception {
        assertThat(failure(() -> source.getConnection("app", "wrong")).get().getSQLState())
                .isEqualTo("28P01");
        try (Connection connection = source.getConnection(null, null);
                PreparedStatement statement = connection.prepareStatement("SELECT current_user");
                ResultSet rows = statement.executeQuery()) {
            assertThat(rows.next()).isTrue();
            assertThat(rows.getString(1)).isEqualTo(Account.APPLICATION.user());
            assertThat(rows.getStatement()).isSameAs(statement);
            assertThat(rows.unwrap(ResultSet.class)).isSameAs(rows);
            assertThat(rows.unwrap(PgResultSet.class).getRow()).isOne();
            assertThat(statement.getResultSet()).isEqualTo(rows).hasSameHashCodeAs(rows);
            assertThat(failure(() -> rows.getInt(2)).get().getSQLState()).isEqualTo("22023");
            assertThat(statement.getConnection()).isSameAs(connection);
            assertThat(connection.getMetaData().getConnection()).isEqualTo(connection);
            assertThat(connection.unwrap(Connection.class)).isSameAs(connection);
            assertThat(connection.unwrap(PGConnection.class).getBackendPID()).isPositive();
            assertThat(failure(() -> Sql.query(connection, "SELECT 1/0")).get().getSQLState())
                    .isEqualTo("22012");
        }
        try (Connection connection = source.getConnection();
                Statement statement = connection.createStatement()) {
            statement.setQueryTimeout(1);
            assertThat(failure(() -> statement.execute("SELECT pg_sleep(600)")).get().getSQLState())
                    .as("a cancel request")
                    .isEqualTo("57014");
        }
    }

    @Test
    @Tag("full")
    void a_primary_without_agents_keeps_its_connections_and_gets_new_ones() throws Exception {
        Cluster cluster = clusters.pair(folder).membersOnOnePort(2).start();
        Member primary = cluster.awaitPrimary();
        Member standby = cluster.membersExcept(primary).getFirst();
        List<DataSource> running = List.of(source(cluster, ""), viaClient(standby));
        List<Connection> held = new ArrayList<>();
        for (DataSource source : running) {
            held.add(open(source));
        }
        query(running.getFirst(), "CREATE TABLE orders (item text)");

        cluster.ctl("pause", "--wait");
        primary.stop();
        Eventually.await(
                "the primary's keys have expired",
                () -> standby.rest().json("/cluster").at("members").items().size() == 1);
        // Other TLS settings give it a watcher of its own, as in an application that starts now.
        TamadaDataSource late = source(cluster, "?restSsl=false&restSslRootCert=unused");
        held.add(open(late));
        for (DataSource source : running) {
            query(source, INSERT);
        }
        standby.stop();
        for (DataSource source : running) {
            query(source, INSERT);
        }

        primary.start();
        standby.start();
        cluster.awaitHealthy();
        cluster.ctl("resume");
        cluster.awaitHealthy();
        Eventually.holdsFor(
                "all connections work",
                Duration.ofSeconds(3),
                () -> {
                    for (Connection connection : held) {
                        Sql.query(connection, INSERT);
                    }
                    return true;
                });
    }

    @ParameterizedTest
    @Tag("full")
    @ValueSource(strings = {"Tamada", "Patroni"})
    void an_application_starts_during_a_dcs_outage_in_failsafe_mode(String software)
            throws Exception {
        EtcdServer etcd = clusters.etcd(folder);
        Cluster cluster =
                start(
                        clusters.in(folder)
                                .members(2)
                                .dcs(Dcs.etcd(etcd.port()))
                                .dynamic("failsafe_mode: true"),
                        software);
        Member primary = cluster.awaitPrimary();
        Member standby = cluster.membersExcept(primary).getFirst();
        for (Member member : cluster.members()) {
            Eventually.await(
                    "the failsafe list is complete",
                    () -> member.rest().json("/failsafe").at(standby.name()).value() != null);
        }
        etcd.close();
        Eventually.await(
                "failsafe mode is active",
                () ->
                        standby.rest().json("/patroni").at("failsafe_mode_is_active").value()
                                != null);

        // Patroni lists no members without the DCS.
        boolean lists = software.equals("Tamada");
        String hosts = standby.postgresAddress() + "," + primary.postgresAddress();
        assertGoesTo(source(cluster, lists ? "" : "?fallbackHosts=" + hosts), primary);
        assertGoesTo(viaClient(lists ? standby : primary), primary);
    }

    @ParameterizedTest
    @Tag("full")
    @ValueSource(strings = {"Tamada", "Patroni"})
    void standbys_serve_while_they_are_eligible(String software) throws Exception {
        Cluster cluster = start(clusters.pair(folder), software);
        Member primary = cluster.awaitPrimary();
        Member standby = cluster.membersExcept(primary).getFirst();
        DataSource any = source(cluster, "?targetServerType=secondary");
        DataSource current = source(cluster, "?targetServerType=preferSecondary&maxLag=1MB");
        Eventually.await(
                "the standby has caught up",
                () -> query(current, PORT).equals(Integer.toString(standby.postgresPort())));
        Connection limited = open(current);
        Connection unlimited = open(any);

        String startup =
                standby.query("SELECT pid FROM pg_stat_activity WHERE backend_type = 'startup'");
        ProcessHandle replay = ProcessHandle.of(Long.parseLong(startup)).orElseThrow();
        Freezer.freeze(replay);
        clusters.closing(() -> Freezer.thaw(replay));
        primary.query("CREATE TABLE filler AS SELECT generate_series(1, 100000)");
        Eventually.await("the lagging standby is retired", () -> !limited.isValid(0));
        assertThat(Sql.query(limited, "SELECT 1")).as("but not aborted").isEqualTo("1");
        assertGoesTo(current, primary);
        assertGoesTo(any, standby);
        assertThat(unlimited.isValid(0)).isTrue();

        standby.edit("tags: {noloadbalance: true}");
        standby.rest().post("/reload", Map.of());
        Eventually.await("the tagged standby is retired", () -> !unlimited.isValid(0));
        any.setLoginTimeout(1);
        assertThatThrownBy(any::getConnection)
                .isInstanceOf(SQLTimeoutException.class)
                .hasMessageContaining("No eligible standby");
    }

    @Test
    @Tag("full")
    void the_rest_api_can_require_a_client_certificate() throws Exception {
        Certificates authority = Certificates.authority(folder.resolve("ca"));
        Certificates.Signed own = authority.sign("member", "127.0.0.1");
        Certificates.Signed client = authority.signRsa("application", "127.0.0.1");
        String files = "certfile: %s, keyfile: %s".formatted(own.certificate(), own.key());
        Cluster cluster =
                clusters.onEtcd(folder)
                        .members(1)
                        .settings(
                                """
                                restapi: {%1$s, cafile: %2$s, verify_client: required}
                                ctl: {%1$s}
                                """
                                        .formatted(files, authority.ca()))
                        .build();
        cluster.start();
        Member member = cluster.members().getFirst();
        Eventually.await("the cluster has a leader", () -> cluster.ctl("list").contains("running"));

        String trusting = "?restSslRootCert=" + authority.ca();
        assertGoesTo(
                source(
                        cluster,
                        trusting
                                + "&restSslCert="
                                + client.certificate()
                                + "&restSslKey="
                                + client.key()),
                member);
        assertGoesTo(source(cluster, trusting + "&restSslCert=" + own.both()), member);
        assertGoesTo(viaClient(member), member);
        assertThatThrownBy(source(cluster, "?restSsl=true")::getConnection)
                .hasMessageContaining("TLS failed with every REST API");
    }
}
