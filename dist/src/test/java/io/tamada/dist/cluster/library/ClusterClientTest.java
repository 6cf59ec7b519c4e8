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
                clusters.onEtcd(folder)
                        .dynamic("{synchronous_mode: true, synchronous_mode_strict: true}")
                        .start();
        cluster.awaitSynchronousStandby();
        return cluster;
    }

    private ClusterClient client(Cluster cluster) {
        return clusters.closing(
                ClusterClient.fromConfig(cluster.members().getFirst().configuration()).open());
    }

    /// Asserts that `tamadactl`, the REST command and the console's plan refuse as the client has.
    ///
    /// @param command the arguments of `tamadactl`
    /// @param plan the query of `GET /plan`
    private static void assertOthersRefuse(
            Cluster cluster,
            OperationResult refusal,
            String command,
            String path,
            Map<String, Object> body,
            String plan)
            throws Exception {
        assertThat(cluster.control("", (command + " --force").split(" ")).err())
                .contains(refusal.message());
        assertRestRefuses(cluster.awaitPrimary(), refusal, path, body, plan);
    }

    private static void assertRestRefuses(
            Member leader,
            OperationResult refusal,
            String path,
            Map<String, Object> body,
            String plan)
            throws Exception {
        String code = refusal.reason().name().toLowerCase(Locale.ROOT);
        assertThat(leader.rest().post(path, body).headers().firstValue("Tamada-Error"))
                .hasValue(code);
        assertThat(leader.rest().read("/plan?" + plan))
                .contains("\"possible\": false", code, refusal.message());
    }

    private static void assertAllRefuseWrongMembers(
            Cluster cluster, ClusterClient client, String leader) throws Exception {
        OperationResult switchover = client.switchover(SwitchoverRequest.to("nobody"));
        assertRefused(switchover, Reason.NO_SUCH_MEMBER);
        assertOthersRefuse(
                cluster,
                switchover,
                "switchover --candidate nobody",
                "/switchover",
                Map.of("leader", leader, "candidate", "nobody"),
                "action=switchover&candidate=nobody");

        OperationResult failover = client.failover("nobody");
        assertRefused(failover, Reason.NO_SUCH_MEMBER);
        assertOthersRefuse(
                cluster,
                failover,
                "failover --candidate nobody",
                "/failover",
                Map.of("candidate", "nobody"),
                "action=failover&candidate=nobody");

        OperationResult removal = client.removeMember(leader);
        assertRefused(removal, Reason.IS_LEADER);
        assertOthersRefuse(
                cluster,
                removal,
                "remove-member demo " + leader,
                "/remove-member",
                Map.of("member", leader),
                "action=remove_member&member=" + leader);

        // Like patronictl, tamadactl does not offer the leader for this at all.
        OperationResult clone = client.reinitialize(leader, false);
        assertRefused(clone, Reason.IS_LEADER);
        assertRestRefuses(
                cluster.awaitPrimary(),
                clone,
                "/reinitialize",
                Map.of("force", false),
                "action=reinitialize&member=" + leader);
    }

    private static void assertAllRefuseToScheduleInAPause(
            Cluster cluster, ClusterClient client, String leader, String standby) throws Exception {
        String at = "2100-01-01T00:00:00Z";
        OperationResult switchover =
                client.switchover(
                        SwitchoverRequest.to(standby).scheduledAt(OffsetDateTime.parse(at)));
        assertRefused(switchover, Reason.PAUSED);
        assertOthersRefuse(
                cluster,
                switchover,
                "switchover --candidate " + standby + " --scheduled " + at,
                "/switchover",
                Map.of("leader", leader, "candidate", standby, "scheduled_at", at),
                "action=switchover&scheduled=true&candidate=" + standby);

        OperationResult restart =
                client.restart(leader, new RestartOptions(false, null, OffsetDateTime.parse(at)));
        assertRefused(restart, Reason.PAUSED);
        assertOthersRefuse(
                cluster,
                restart,
                "restart demo " + leader + " --scheduled " + at,
                "/restart",
                Map.of("schedule", at),
                "action=restart&scheduled=true&member=" + leader);
    }

    @Test
    void operator_actions_work_and_a_pool_follows_a_failover() throws Exception {
        Cluster cluster = start();
        ClusterClient client = client(cluster);
        String first = cluster.awaitPrimary().name();
        List<ClusterState> seen = new CopyOnWriteArrayList<>();
        clusters.closing(client.watch(seen::add));

        assertAllRefuseWrongMembers(cluster, client, first);
        assertThat(client.failover(first).reason()).isEqualTo(Reason.ALREADY_DONE);
        assertRefused(client.restart("nobody", RestartOptions.NOW), Reason.NO_SUCH_MEMBER);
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
        assertAllRefuseToScheduleInAPause(cluster, client, first, asynchronous);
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
    void a_rolling_restart_raises_and_lowers_a_parameter_and_continues_after_a_failure()
            throws Exception {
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
    void a_restart_right_after_a_change_applies_it() throws Exception {
        Cluster cluster = clusters.pair(folder).start();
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
