package io.tamada.dist.cluster.citus;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.health.ClusterHealth.State;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.dist.cluster.fixture.Verdicts;
import io.tamada.harness.Cluster;
import io.tamada.harness.Dcs;
import io.tamada.harness.Member;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// The coordinator's table of nodes follows the leader of each group. The coordinator and each
/// group of workers have two members.
@Tag("integration")
@Timeout(value = 4, unit = TimeUnit.MINUTES)
class CitusTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private static final String LOCK_WAITS =
            "SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND NOT granted";

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();
    private Path programs;
    private Dcs dcs;
    private Cluster coordinators;
    private Cluster workers;

    /// A row of the table.
    private record Node(int group, boolean primary, int id) {}

    private static final Node UNKNOWN = new Node(-1, false, -1);

    @BeforeEach
    void start() throws IOException {
        programs = CitusStandIn.install(folder.resolve("postgresql"));
        dcs = Dcs.etcd(clusters.etcd(folder).port());
        coordinators = group(0);
        workers = group(1);
        coordinators.start();
        workers.start();
        coordinators.awaitHealthy();
        workers.awaitHealthy();
    }

    private Cluster group(int number) throws IOException {
        return clusters.in(folder.resolve("group" + number))
                .members(2)
                .dcs(dcs)
                .postgres(programs)
                .settings("citus: {group: %d, database: shop}".formatted(number))
                .build();
    }

    @Test
    void pg_dist_node_follows_the_primaries() throws Exception {
        awaitTable(workers.awaitPrimary());
        int row = node(workers.awaitPrimary()).id();
        Member first = workers.awaitPrimary();
        Member second = other(workers, first);
        sql("ALTER DATABASE shop SET citus.metadata_sync_mode = nontransactional");

        // Whoever asks where to write waits for the end of the switchover, and is never sent away.
        AtomicBoolean over = new AtomicBoolean();
        AtomicInteger found = new AtomicInteger();
        CompletableFuture<Void> client = CompletableFuture.runAsync(() -> route(1, over, found));
        Eventually.await("a client asks", () -> client.isDone() || found.get() > 0);
        workers.switchOver(first, second);
        awaitTable(second);
        over.set(true);
        client.join();
        assertThat(node(second).id()).as("the shards belong to the row").isEqualTo(row);

        Member coordinator = coordinators.awaitPrimary();
        coordinators.awaitHealthy();
        coordinators.switchOver(coordinator, other(coordinators, coordinator));
        awaitTable(second);

        workers.awaitHealthy();
        second.killHost();
        Eventually.await(
                "the other worker leads",
                PATIENCE,
                () -> workers.primary().filter(now -> now == first).isPresent());
        Eventually.await(
                "the table shows it", PATIENCE, () -> node(first).equals(new Node(1, true, row)));

        assertThat(coordinators.control("", "list").out())
                .contains("+ Citus cluster: demo")
                .contains("| Group |");
        assertThat(coordinators.control("", "upgrade", "--bin-dir", "/usr/bin", "--force").out())
                .contains("a Citus cluster cannot be upgraded");
    }

    @Test
    @Tag("full")
    void a_database_that_is_added_to_the_list_is_created_and_follows_the_primaries()
            throws Exception {
        awaitTable(workers.awaitPrimary());
        sql("UPDATE pg_dist_authinfo SET authinfo = 'sslcert=own.crt'");
        for (Cluster group : List.of(workers, coordinators)) {
            coordinators.ctl(
                    "pause", Cluster.SCOPE, "--group", group == workers ? "1" : "0", "--wait");
            for (Member member : group.members()) {
                member.stop();
                member.edit("citus: {database: null, databases: [shop, billing, shop]}");
                member.start();
            }
            group.awaitHealthy();
            coordinators.ctl(
                    "resume", Cluster.SCOPE, "--group", group == workers ? "1" : "0", "--wait");
        }
        Eventually.await("billing has all servers", PATIENCE, () -> nodes("billing").size() == 4);

        Member first = workers.awaitPrimary();
        Member second = other(workers, first);
        workers.awaitSynchronousStandby();
        workers.switchOver(first, second);
        for (String database : List.of("shop", "billing")) {
            Eventually.await(
                    database + " shows the new primary",
                    PATIENCE,
                    () -> nodes(database).getOrDefault(second.postgresPort(), UNKNOWN).primary());
        }
        assertThat(login(second, "billing")).contains("password=");
        assertThat(login(coordinators.awaitPrimary(), "shop")).isEqualTo("sslcert=own.crt");
        assertThat(coordinators.control("", "list").out()).contains("+ Citus cluster: demo");
    }

    private static String login(Member member, String database) throws SQLException {
        try (Connection connection = member.connect(database);
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT authinfo FROM pg_dist_authinfo")) {
            return row.next() ? row.getString(1) : "";
        }
    }

    @Test
    @Tag("full")
    void two_groups_switch_over_at_once_without_client_errors() throws Exception {
        List<Cluster> both = List.of(workers, secondGroup());
        AtomicBoolean over = new AtomicBoolean();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> clients = new ArrayList<>();
            try {
                for (int group : List.of(1, 2)) {
                    AtomicInteger found = new AtomicInteger();
                    clients.add(threads.submit(() -> route(group, over, found)));
                    Eventually.await("a client asks", () -> found.get() > 0);
                }
                List<Callable<Member>> switchovers = new ArrayList<>();
                for (Cluster group : both) {
                    Member leader = group.awaitPrimary();
                    group.awaitSynchronousStandby();
                    switchovers.add(() -> {
                        group.switchOver(leader, other(group, leader));
                        return other(group, leader);
                    });
                }
                for (Future<Member> promoted : threads.invokeAll(switchovers)) {
                    awaitPrimaryRow(promoted.get());
                }
            } finally {
                over.set(true);
            }
            for (Future<?> client : clients) {
                client.get();
            }
        }
        assertThat(coordinators.logs()).doesNotContain("out of sync");
    }

    @Test
    @Tag("full")
    void a_group_fails_over_while_another_waits_for_a_query_that_cannot_be_terminated()
            throws Exception {
        Cluster second = secondGroup();
        workers.awaitSynchronousStandby();
        second.awaitSynchronousStandby();
        // Like a backend that sends a cancel request to a dead host, this keeps its locks.
        sql("BEGIN; SELECT citus.query(1); PREPARE TRANSACTION 'hanging'");
        Member waiting = failOver(workers);
        Eventually.await(
                "the update of group 1 waits",
                PATIENCE,
                () -> coordinators.awaitPrimary().query(LOCK_WAITS).equals("1"));

        awaitPrimaryRow(failOver(second));
        assertThat(node(waiting).primary()).isFalse();

        sql("ROLLBACK PREPARED 'hanging'");
        awaitPrimaryRow(waiting);
    }

    @Test
    @Tag("full")
    void a_retired_group_is_removed_when_it_has_no_shards_and_stays_removed() throws Exception {
        Member primary = workers.awaitPrimary();
        awaitTable(primary);
        sql("INSERT INTO pg_dist_placement VALUES (1, 1), (2, 1)");
        retire(true);
        assertThat(
                        Verdicts.await(
                                        coordinators.awaitPrimary(),
                                        State.DEGRADED,
                                        "citus_node_differs")
                                .toString())
                .contains("still has shards");
        assertThat(nodes()).hasSize(4);

        sql("SELECT citus_drain_node('127.0.0.1', " + primary.postgresPort() + ")");
        Eventually.await("the group is removed", PATIENCE, () -> nodes().size() == 2);
        Verdicts.awaitRecovery(coordinators);
        workers.awaitSynchronousStandby();
        workers.switchOver(primary, other(workers, primary));
        Eventually.holdsFor("it stays removed", Duration.ofSeconds(5), () -> nodes().size() == 2);

        retire(false);
        awaitTable(other(workers, primary));

        workers.members().forEach(Member::killHost);
        retire(true);
        Eventually.await("a dead group is removed", PATIENCE, () -> nodes().size() == 2);
    }

    private void retire(boolean retired) throws IOException, InterruptedException {
        coordinators.ctl(
                "edit-config",
                Cluster.SCOPE,
                "--group",
                "1",
                "-s",
                "citus_retired=" + retired,
                "--force");
    }

    private Cluster secondGroup() throws IOException {
        Cluster second = group(2);
        second.start();
        second.awaitHealthy();
        Eventually.await("all servers are registered", PATIENCE, () -> nodes().size() == 6);
        return second;
    }

    /// Returns the new primary.
    private static Member failOver(Cluster group) {
        Member lost = group.awaitPrimary();
        lost.killHost();
        return group.awaitPrimaryAmong(group.membersExcept(lost));
    }

    private void awaitPrimaryRow(Member member) {
        Eventually.await("the table shows the new primary", PATIENCE, () -> node(member).primary());
    }

    private void sql(String statements) throws SQLException {
        try (Connection connection = coordinator();
                Statement statement = connection.createStatement()) {
            statement.execute(statements);
        }
    }

    private static Member other(Cluster cluster, Member member) {
        return cluster.membersExcept(member).getFirst();
    }

    /// Waits until all four servers are in the table as what they are.
    private void awaitTable(Member worker) {
        Eventually.await(
                "the table shows " + worker.name() + " as the workers' primary",
                PATIENCE,
                () ->
                        nodes().size() == 4
                                && node(worker).primary()
                                && node(coordinators.awaitPrimary()).primary());
    }

    private Node node(Member member) throws SQLException {
        return nodes().getOrDefault(member.postgresPort(), UNKNOWN);
    }

    private Map<Integer, Node> nodes() throws SQLException {
        return nodes("shop");
    }

    /// By port.
    private Map<Integer, Node> nodes(String database) throws SQLException {
        Map<Integer, Node> nodes = new TreeMap<>();
        try (Connection connection = coordinators.awaitPrimary().connect(database);
                Statement statement = connection.createStatement();
                ResultSet rows =
                        statement.executeQuery(
                                "SELECT nodeport, groupid, noderole = 'primary', nodeid"
                                        + " FROM pg_dist_node WHERE nodename = '127.0.0.1'")) {
            while (rows.next()) {
                nodes.put(
                        rows.getInt(1),
                        new Node(rows.getInt(2), rows.getBoolean(3), rows.getInt(4)));
            }
        }
        return nodes;
    }

    private Connection coordinator() throws SQLException {
        return coordinators.awaitPrimary().connect("shop");
    }

    /// Queries a group through the coordinator, again and again.
    ///
    /// @param found counts how often
    private void route(int group, AtomicBoolean over, AtomicInteger found) {
        try (Connection connection = coordinator();
                Statement statement = connection.createStatement()) {
            while (!over.get()) {
                statement.execute("SELECT citus.query(" + group + ")");
                found.incrementAndGet();
            }
        } catch (SQLException e) {
            throw new AssertionError("a query was not held back but failed", e);
        }
    }
}
