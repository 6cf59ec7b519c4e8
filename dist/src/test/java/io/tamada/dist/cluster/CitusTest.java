package io.tamada.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.harness.Cluster;
import io.tamada.harness.Dcs;
import io.tamada.harness.Member;
import io.tamada.testkit.Eventually;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// A coordinator and one group of workers, two members each: the coordinator's table of nodes
/// follows whoever leads them.
@Tag("integration")
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@Tag("full")
class CitusTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();
    private Cluster coordinators;
    private Cluster workers;

    /// A row of the table.
    private record Node(int group, boolean primary, int id) {}

    private static final Node UNKNOWN = new Node(-1, false, -1);

    @BeforeEach
    void start() throws IOException {
        Path programs = CitusStandIn.install(folder.resolve("postgresql"));
        Dcs dcs = Dcs.etcd(clusters.etcd(folder).port());
        coordinators = group(0, programs, dcs);
        workers = group(1, programs, dcs);
        coordinators.start();
        workers.start();
        coordinators.awaitHealthy();
        workers.awaitHealthy();
    }

    private Cluster group(int number, Path programs, Dcs dcs) throws IOException {
        return clusters.in(folder.resolve("group" + number))
                .members(2)
                .dcs(dcs)
                .postgres(programs)
                .settings("citus: {group: %d, database: shop}".formatted(number))
                .build();
    }

    @Test
    void theTableOfNodesFollowsThePrimaries() throws Exception {
        awaitTable(workers.awaitPrimary());
        int row = node(workers.awaitPrimary()).id();
        Member first = workers.awaitPrimary();
        Member second = other(workers, first);

        // Whoever asks where to write waits for the end of the switchover, and is never sent away.
        AtomicBoolean over = new AtomicBoolean();
        AtomicInteger found = new AtomicInteger();
        CompletableFuture<Void> client = CompletableFuture.runAsync(() -> route(over, found));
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

    /// By port.
    private Map<Integer, Node> nodes() throws SQLException {
        Map<Integer, Node> nodes = new TreeMap<>();
        try (Connection connection = coordinator();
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

    /// Looks up the workers' primary as Citus does for a write, again and again.
    ///
    /// @param found counts how often
    private void route(AtomicBoolean over, AtomicInteger found) {
        try (Connection connection = coordinator();
                Statement statement = connection.createStatement()) {
            while (!over.get()) {
                try (ResultSet row =
                        statement.executeQuery(
                                "SELECT nodename FROM pg_dist_node"
                                        + " WHERE groupid = 1 AND noderole = 'primary' FOR SHARE")) {
                    assertThat(row.next()).isTrue();
                    assertThat(row.getString(1)).isEqualTo("127.0.0.1");
                    found.incrementAndGet();
                }
            }
        } catch (SQLException e) {
            throw new AssertionError("a query was not held back but failed", e);
        }
    }
}
