package io.tamada.dist.cluster.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.Programs;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.harness.Cluster;
import io.tamada.harness.Dcs;
import io.tamada.harness.Member;
import io.tamada.harness.Timings;
import io.tamada.testkit.internal.EtcdServer;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.Freezer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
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
    private static final String ROWS = "SELECT count(*) FROM public.t";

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

    /// The standbys stay well, but can't log in to replicate any more.
    private static void stopReplication(Member primary) throws SQLException {
        String role = primary.query("SELECT usename FROM pg_stat_replication LIMIT 1");
        execute(
                primary,
                "ALTER ROLE \"" + role + "\" NOLOGIN",
                "SELECT pg_terminate_backend(pid) FROM pg_stat_replication");
    }

    private static void awaitLog(Member member, String text) {
        Eventually.await(member + " logs: " + text, () -> member.log().contains(text));
    }

    @Test
    void a_takeover_from_patroni_releases_no_waiting_commit() throws Exception {
        Cluster cluster =
                clusters.in(folder)
                        .members(2)
                        .dcs(Dcs.etcd(clusters.etcd(folder).port()))
                        .timings(new Timings(30, 1, 10))
                        .dynamic(STRICT)
                        .build();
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
    void an_override_of_the_synchronous_standbys_is_undone() throws Exception {
        Cluster cluster = clusters.in(folder).members(2).dynamic(STRICT).start();
        cluster.awaitSynchronousStandby();
        Member primary = cluster.awaitPrimary();
        String names = primary.query("SHOW synchronous_standby_names");

        execute(
                primary,
                "ALTER SYSTEM SET synchronous_standby_names = ''",
                "SELECT pg_reload_conf()");

        awaitLog(primary, "Removed synchronous_standby_names from");
        cluster.awaitSynchronousStandby();
        assertThat(primary.query("SHOW synchronous_standby_names")).isEqualTo(names);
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
    void restored_keys_do_not_promote_a_stale_member() throws Exception {
        EtcdServer etcd = clusters.etcd(folder);
        Cluster cluster =
                clusters.in(folder)
                        .members(2)
                        .dcs(Dcs.etcd(etcd.port()))
                        .dynamic("{synchronous_mode: true}")
                        .start();
        cluster.awaitSynchronousStandby();
        Member old = cluster.awaitPrimary();
        Member current = cluster.membersExcept(old).getFirst();
        cluster.switchOver(old, current);
        cluster.awaitHealthy();
        stopReplication(current);
        insertRows(current);
        List<ProcessHandle> agents =
                List.of(old.agent().orElseThrow(), current.agent().orElseThrow());
        String keys = "/service/" + Cluster.SCOPE + "/";

        agents.forEach(Freezer::freeze);
        etcd.control("del", keys + "history");
        etcd.control("del", keys + "status");
        etcd.control(
                "put",
                keys + "sync",
                "{\"leader\":\"%s\",\"sync_standby\":\"%s\"}"
                        .formatted(old.name(), current.name()));
        etcd.control("put", keys + "leader", old.name());
        agents.forEach(Freezer::thaw);

        awaitLog(current, "demoted self");
        String timeline = "SELECT left(pg_walfile_name(pg_current_wal_lsn()), 8)::int";
        Eventually.await("a promotion", () -> cluster.awaitPrimary().query(timeline).equals("3"));
        Member leader = cluster.awaitPrimary();
        assertThat(leader).isEqualTo(current);
        assertThat(leader.query(ROWS)).isEqualTo("100");
    }

    @Test
    void a_copy_of_the_leader_does_not_start_its_server() throws Exception {
        Cluster cluster =
                clusters.in(folder).members(2).dcs(Dcs.etcd(clusters.etcd(folder).port())).start();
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

    @Test
    void a_switchover_to_a_standby_that_does_not_stream_fails() throws Exception {
        Cluster cluster = clusters.in(folder).members(2).start();
        Member primary = cluster.awaitPrimary();
        Member stale = cluster.membersExcept(primary).getFirst();
        stopReplication(primary);
        insertRows(primary);

        int status =
                primary.rest()
                        .post(
                                "/switchover",
                                Map.of("leader", primary.name(), "candidate", stale.name()))
                        .statusCode();

        assertThat(status).isEqualTo(503);
        assertThat(cluster.awaitPrimary()).isEqualTo(primary);
        assertThat(primary.query(ROWS)).isEqualTo("100");
    }
}
