package io.tamada.dist.cluster.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.Programs;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import io.tamada.harness.Timings;
import io.tamada.testkit.internal.Eventually;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Applies the changes that operators and their tools make to a running cluster. None may lose an
/// acknowledged commit.
@Tag("integration")
@Tag("full")
class RealDeploymentsTest {

    private static final String STRICT = "{synchronous_mode: true, synchronous_mode_strict: true}";
    private static final String WAITING =
            "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'";

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    private static void execute(Member member, String... statements) throws SQLException {
        try (Connection connection = member.connect("postgres");
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    private static void insertRows(Member primary) throws SQLException {
        execute(primary, "CREATE TABLE public.t AS SELECT generate_series(1, 100) AS x");
    }

    private static void awaitLog(Member member, String text) {
        Eventually.await(member + " logs: " + text, () -> member.log().contains(text));
    }

    @Test
    void a_takeover_from_patroni_releases_no_waiting_commit() throws Exception {
        Cluster cluster =
                clusters.pair(folder).timings(new Timings(30, 1, 10)).dynamic(STRICT).build();
        Member primary = cluster.members().getFirst();
        Member standby = cluster.members().getLast();
        primary.start(Programs.patroni());
        cluster.awaitPrimary();
        standby.start(Programs.patroni());
        cluster.awaitSynchronousStandby();
        standby.killHost();
        CompletableFuture<Boolean> commit = new CompletableFuture<>();
        Thread.ofVirtual()
                .start(() -> {
                    try {
                        insertRows(primary);
                        commit.complete(true);
                    } catch (SQLException e) {
                        commit.complete(false);
                    }
                });
        Eventually.await("the commit waits", () -> primary.query(WAITING).equals("1"));

        primary.killAgent();
        primary.start(Programs.tamada());
        awaitLog(primary, "commits will wait");

        assertThat(primary.query(WAITING)).isEqualTo("1");
        assertThat(commit.getNow(false)).isFalse();
    }

    @Test
    void a_member_whose_name_another_standby_uses_is_not_synchronous() throws Exception {
        Cluster cluster = clusters.in(folder).dynamic(STRICT).start();
        cluster.awaitSynchronousStandby();
        Member primary = cluster.awaitPrimary();
        Member member = cluster.synchronousStandbys().getFirst();
        Member outsider = cluster.asynchronousStandbys().getFirst();
        String conninfo =
                outsider.query("SHOW primary_conninfo") + " application_name=" + member.name();
        outsider.killAgent();

        execute(
                outsider,
                "ALTER SYSTEM SET primary_conninfo = $$" + conninfo + "$$",
                "SELECT pg_reload_conf()");

        Eventually.await(
                "the member is no longer synchronous", () -> member.rest().status("/sync") == 503);
        Eventually.await(
                "the alarm",
                () -> primary.rest().get("/patroni").body().contains("another client replicates"));
        assertThat(primary.query("SHOW synchronous_standby_names")).doesNotContain(member.name());
    }

    @Test
    void a_copy_of_the_leader_does_not_start_its_server() throws Exception {
        Cluster cluster = clusters.pair(folder).start();
        Member leader = cluster.awaitPrimary();
        Member copy = cluster.membersExcept(leader).getFirst();
        copy.stop();
        copy.edit(
                "{name: %s, restapi: {connect_address: '%s'}, postgresql: {connect_address: '%s'}}"
                        .formatted(leader.name(), leader.restAddress(), leader.postgresAddress()));

        copy.start();

        Eventually.await(
                "the copy gives up",
                Duration.ofMinutes(2),
                () -> copy.log().contains("there is already a node named"));
        copy.awaitAgentExit();
        assertThat(copy.log()).doesNotContain("wait_for_own_key");
        assertThat(copy.postmaster()).isEmpty();
        insertRows(leader);
    }
}
