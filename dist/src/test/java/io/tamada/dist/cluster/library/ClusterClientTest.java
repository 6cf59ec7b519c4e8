package io.tamada.dist.cluster.library;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.tamada.client.Changed;
import io.tamada.client.ClusterClient;
import io.tamada.client.ClusterState;
import io.tamada.client.OperationResult;
import io.tamada.client.Outcome;
import io.tamada.client.Reason;
import io.tamada.client.RestartOptions;
import io.tamada.client.RollingRestartOptions;
import io.tamada.client.SwitchoverRequest;
import io.tamada.client.jdbc.PrimaryDataSource;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.harness.Account;
import io.tamada.harness.AcknowledgedWrites;
import io.tamada.harness.Cluster;
import io.tamada.harness.Dcs;
import io.tamada.harness.Member;
import io.tamada.testkit.internal.Eventually;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// The typed client against real members under synchronous writes.
@Tag("integration")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class ClusterClientTest {

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    private Cluster start() throws Exception {
        Cluster cluster =
                clusters.in(folder)
                        .dcs(Dcs.etcd(clusters.etcd(folder).port()))
                        .dynamic("{synchronous_mode: true, synchronous_mode_strict: true}")
                        .start();
        cluster.awaitSynchronousStandby();
        return cluster;
    }

    private ClusterClient client(Cluster cluster) {
        return clusters.closing(
                ClusterClient.fromConfig(cluster.members().getFirst().configuration()).open());
    }

    /// The client, `tamadactl`, the REST command and the console's plan refuse for the same reason.
    private static void assertAllRefuse(
            Cluster cluster, ClusterClient client, String candidate, boolean later, Reason reason)
            throws Exception {
        Member leader = cluster.awaitPrimary();
        String at = later ? "2100-01-01T00:00:00Z" : "";
        String code = reason.name().toLowerCase(Locale.ROOT);

        OperationResult result =
                client.switchover(
                        new SwitchoverRequest(
                                candidate, later ? OffsetDateTime.parse(at) : null, null));
        assertRefused(result, reason);
        assertThat(
                        cluster.control(
                                        "",
                                        "switchover",
                                        "--force",
                                        "--candidate",
                                        candidate,
                                        "--scheduled",
                                        later ? at : "now")
                                .err())
                .contains(result.message());
        Map<String, Object> body =
                Map.of("leader", leader.name(), "candidate", candidate, "scheduled_at", at);
        assertThat(leader.rest().post("/switchover", body).headers().firstValue("Tamada-Error"))
                .hasValue(code);
        assertThat(
                        leader.rest()
                                .read(
                                        "/plan?action=switchover&candidate=%s&scheduled=%s"
                                                .formatted(candidate, later)))
                .contains("\"possible\": false", code, result.message());
    }

    @Test
    void operatorActionsAndAPoolThatFollowsAFailover() throws Exception {
        Cluster cluster = start();
        ClusterClient client = client(cluster);
        String first = cluster.awaitPrimary().name();
        List<ClusterState> seen = new CopyOnWriteArrayList<>();
        clusters.closing(client.watch(seen::add));

        assertAllRefuse(cluster, client, "nobody", false, Reason.NO_SUCH_MEMBER);
        assertThat(client.failover(first).reason()).isEqualTo(Reason.ALREADY_DONE);
        assertRefused(client.restart("nobody", RestartOptions.NOW), Reason.NO_SUCH_MEMBER);
        assertRefused(client.reinitialize(first, false), Reason.IS_LEADER);
        assertRefused(client.editConfig(Map.of("ttl", "soon")), Reason.INVALID_CONFIG);
        assertThat(client.resume().reason()).isEqualTo(Reason.ALREADY_DONE);
        assertThat(client.pause().outcome()).isEqualTo(Outcome.DONE);
        assertThat(client.state().paused()).isTrue();
        String asynchronous =
                client.candidates().stream()
                        .filter(each -> each.summary().contains("is not a synchronous standby"))
                        .findFirst()
                        .orElseThrow()
                        .name();
        assertAllRefuse(cluster, client, asynchronous, true, Reason.PAUSED);
        assertThat(client.resume().outcome()).isEqualTo(Outcome.DONE);
        assertThat(
                        client.switchover(
                                        SwitchoverRequest.toBest()
                                                .scheduledAt(
                                                        OffsetDateTime.parse(
                                                                "2100-01-01T00:00:00Z")))
                                .outcome())
                .isEqualTo(Outcome.ACCEPTED);
        assertThat(client.cancelSwitchover().message()).startsWith("Success");

        Eventually.await(
                "a switchover is possible",
                () -> client.checkSwitchover(SwitchoverRequest.to(asynchronous)).isPossible());
        String step = "Make " + asynchronous + " a synchronous standby.";
        assertThat(cluster.ctl("switchover", "--dry-run", "--candidate", asynchronous))
                .contains(step);
        assertThat(
                        cluster.awaitPrimary()
                                .rest()
                                .read("/plan?action=switchover&candidate=" + asynchronous))
                .contains(step);
        try (AcknowledgedWrites writes = new AcknowledgedWrites(cluster.members())) {
            writes.awaitMore(10);
            assertThat(client.switchover(SwitchoverRequest.to(asynchronous)).outcome())
                    .isEqualTo(Outcome.DONE);
            writes.awaitMore(10);
            assertThat(writes.lost()).isEmpty();
        }
        cluster.awaitHealthy();
        cluster.awaitSynchronousStandby();
        Member second = cluster.awaitPrimary();
        Eventually.await(
                "the watch and the history",
                () ->
                        seen.getLast().leader().orElseThrow().name().equals(second.name())
                                && client.history().size() == 1);

        Map<String, String> login =
                Map.of(
                        "user",
                        Account.APPLICATION.user(),
                        "password",
                        Account.APPLICATION.password());
        try (PrimaryDataSource primary = new PrimaryDataSource(client, "postgres", login);
                HikariDataSource pool = new HikariDataSource()) {
            pool.setDataSource(primary);
            pool.setMaximumPoolSize(2);
            pool.setConnectionTimeout(Cluster.TIMEOUT.toMillis());
            assertThat(query(pool, "CREATE TABLE visits AS SELECT 1")).isEmpty();
            second.killHost();
            Eventually.await(
                    "the broken connections are replaced",
                    Cluster.TIMEOUT,
                    () ->
                            query(
                                            pool,
                                            "INSERT INTO visits VALUES (2) RETURNING (SELECT min(v::text) FROM visits v)")
                                    .equals("(1)"));
        }
    }

    private static void assertRefused(OperationResult result, Reason reason) {
        assertThat(result.outcome()).as(result.message()).isEqualTo(Outcome.REFUSED);
        assertThat(result.reason()).as(result.message()).isEqualTo(reason);
        assertThat(result.changed()).isEqualTo(Changed.NO);
    }

    private static String query(DataSource pool, String sql) throws SQLException {
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement()) {
            return statement.execute(sql) && statement.getResultSet().next()
                    ? statement.getResultSet().getString(1)
                    : "";
        }
    }

    @Test
    @Tag("full")
    void aRollingRestartRaisesAndLowersAParameterAndContinuesAfterAFailure() throws Exception {
        Cluster cluster = start();
        ClusterClient client = client(cluster);
        AcknowledgedWrites writes = new AcknowledgedWrites(cluster.members());
        try (writes) {
            changeMaxConnections(client, 70);
            assertThat(cluster.ctl("restart", "demo", "--rolling", "--dry-run"))
                    .contains("1. restart standby", "3. switch over from", "Nothing was changed");
            Member broken = cluster.synchronousStandbys().getFirst();
            Member restarted = cluster.asynchronousStandbys().getFirst();
            Path auto = broken.data().resolve("postgresql.auto.conf");
            Files.writeString(auto, "shared_preload_libraries = missing\n");

            OperationResult stopped = client.rollingRestart(RollingRestartOptions.NEEDED);
            assertThat(stopped.message()).contains("stopped at " + broken.name());
            assertThat(stopped.reason()).as(stopped.message()).isEqualTo(Reason.FAILED);
            assertThat(stopped.changed()).isEqualTo(Changed.YES);

            String started = restarted.startTime();
            Files.writeString(auto, "");
            cluster.awaitHealthy();
            assertThat(cluster.ctl("restart", "demo", "--rolling", "--force"))
                    .contains("Rolling restart is complete");
            assertThat(restarted.startTime()).isEqualTo(started);
            assertApplied(cluster, client, "70");

            changeMaxConnections(client, 60);
            assertThat(client.rollingRestart(RollingRestartOptions.NEEDED))
                    .matches(OperationResult::isSuccess);
            assertApplied(cluster, client, "60");
            writes.awaitMore(2);
        }
        assertThat(writes.lost()).isEmpty();
    }

    @Test
    void aRestartRightAfterAChangeAppliesIt() throws Exception {
        Cluster cluster =
                clusters.in(folder).members(2).dcs(Dcs.etcd(clusters.etcd(folder).port())).start();
        ClusterClient client = client(cluster);

        changeMaxConnections(client, 70);
        assertThat(client.rollingRestart(RollingRestartOptions.NEEDED).message())
                .isEqualTo("Rolling restart is complete");
        assertApplied(cluster, client, "70");

        assertThat(client.pause().outcome()).isEqualTo(Outcome.DONE);
        Member standby = cluster.membersExcept(cluster.awaitPrimary()).getFirst();
        changeMaxConnections(client, 80);
        assertThat(standby.rest().post("/restart", Map.of("restart_pending", true)).body())
                .isEqualTo("restarted successfully");
        assertThat(standby.query("SHOW max_connections")).isEqualTo("80");

        changeMaxConnections(client, 90);
        assertThat(client.restart(standby.name(), RestartOptions.NOW.ifPending()).outcome())
                .isEqualTo(Outcome.DONE);
        assertThat(standby.query("SHOW max_connections")).isEqualTo("90");

        changeMaxConnections(client, 100);
        assertThat(client.awaitConfig(_ -> true).outcome()).isEqualTo(Outcome.DONE);
        assertThat(client.members())
                .allSatisfy(member ->
                        assertThat(member.details().pendingRestart().reasons().toString())
                                .contains("100"));
    }

    private static void changeMaxConnections(ClusterClient client, int value) {
        assertThat(
                        client.editConfig(
                                        Map.of(
                                                "postgresql",
                                                Map.of(
                                                        "parameters",
                                                        Map.of("max_connections", value))))
                                .outcome())
                .isEqualTo(Outcome.DONE);
    }

    private static void assertApplied(Cluster cluster, ClusterClient client, String value)
            throws SQLException {
        for (Member member : cluster.members()) {
            assertThat(member.query("SHOW max_connections")).as(member.name()).isEqualTo(value);
        }
        Eventually.await(
                "one switchover, and nothing left to do",
                () ->
                        client.history().size() == 1
                                && client.planRollingRestart(RollingRestartOptions.NEEDED)
                                        .isEmpty());
    }
}
