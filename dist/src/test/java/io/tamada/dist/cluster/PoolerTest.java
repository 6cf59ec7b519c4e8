package io.tamada.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.dist.Programs;
import io.tamada.harness.Cluster;
import io.tamada.harness.Dcs;
import io.tamada.harness.Member;
import io.tamada.harness.PgBouncer;
import io.tamada.testkit.Eventually;
import io.tamada.testkit.Freezer;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Clients of a real PgBouncer beside each member.
@Tag("integration")
@Tag("full")
@Timeout(value = 8, unit = TimeUnit.MINUTES)
class PoolerTest {

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    private final Map<Member, PgBouncer> poolers = new LinkedHashMap<>();

    private Cluster start(String options) throws Exception {
        return start(options, "{}");
    }

    private Cluster start(String options, String settings) throws Exception {
        Path program = Programs.unpacked("pgbouncer", "bin/pgbouncer");
        Cluster cluster =
                clusters.in(folder)
                        .members(2)
                        .settings(settings)
                        .dcs(Dcs.etcd(clusters.etcd(folder).port()))
                        .build();
        for (Member member : cluster.members()) {
            poolers.put(member, clusters.closing(new PgBouncer(program, member, options)));
        }
        cluster.start();
        cluster.awaitHealthy();
        poolers.values().forEach(pooler -> awaitPointsAt(pooler, cluster.awaitPrimary()));
        return cluster;
    }

    private PgBouncer beside(Member member) {
        return Objects.requireNonNull(poolers.get(member));
    }

    private static void awaitPointsAt(PgBouncer pooler, Member primary) {
        Eventually.await(
                "the pooler reaches " + primary,
                Cluster.TIMEOUT,
                () -> {
                    try (Connection connection = pooler.connect()) {
                        return port(connection) == primary.postgresPort();
                    }
                });
    }

    /// Of the server that has accepted a write.
    private static int port(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row =
                        statement.executeQuery(
                                "INSERT INTO written VALUES (-1) RETURNING inet_server_port()")) {
            assertThat(row.next()).isTrue();
            return row.getInt(1);
        }
    }

    private static Connection longTransaction(PgBouncer pooler) throws SQLException {
        Connection connection = pooler.connect();
        connection.setAutoCommit(false);
        assertThat(port(connection)).isPositive();
        return connection;
    }

    @Test
    void connectionsSurviveASwitchoverAndARestartAndALongTransactionAbandonsThem()
            throws Exception {
        Cluster cluster = start("pause_timeout: 3");
        Member old = cluster.awaitPrimary();
        Member next = cluster.standbys().getFirst();
        String started = old.startTime();
        try (Connection client = beside(old).connect();
                Connection slow = longTransaction(beside(next))) {
            assertThat(cluster.ctl("switchover", "--force"))
                    .contains("Switchover failed", "pgbouncer.pause_timeout");
            assertThat(cluster.ctl("restart", "demo", old.name(), "--force")).contains("Failed");
            assertThat(port(client)).isEqualTo(old.postgresPort());
            assertThat(old.startTime()).isEqualTo(started);
            slow.commit();

            cluster.switchOver(old, next);
            assertThat(port(client)).isEqualTo(next.postgresPort());
            cluster.awaitHealthy();
            assertThat(cluster.ctl("restart", "demo", next.name(), "--force")).contains("Success");
            assertThat(port(client)).isEqualTo(next.postgresPort());
        }
    }

    @Test
    void aForcedSwitchoverAbortsALongTransactionAndIgnoresAFrozenPooler() throws Exception {
        Cluster cluster = start("pause_timeout: 3, on_pause_timeout: force");
        Member old = cluster.awaitPrimary();
        Member next = cluster.standbys().getFirst();
        try (Connection slow = longTransaction(beside(old))) {
            Freezer.freeze(beside(next).process());

            cluster.switchOver(old, next);

            assertThatThrownBy(slow::commit).isInstanceOf(SQLException.class);
        }
        Freezer.thaw(beside(next).process());
        poolers.values().forEach(pooler -> awaitPointsAt(pooler, next));
    }

    @Test
    void aFailoverDropsConnectionsThatHangOnTheOldPrimary() throws Exception {
        Cluster cluster = start("pause_timeout: 3");
        Member old = cluster.awaitPrimary();
        Member next = cluster.standbys().getFirst();
        try (Connection hanging = longTransaction(beside(next))) {
            old.processes().forEach(Freezer::freeze);

            awaitPointsAt(beside(next), next);

            assertThatThrownBy(hanging::commit)
                    .isInstanceOfSatisfying(
                            SQLException.class,
                            e ->
                                    assertThat(e.getCause() instanceof SocketTimeoutException)
                                            .isFalse());
        } finally {
            old.killHost();
        }
    }

    /// The agent has paused the pooler for a switchover that never comes.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aPoolerIsResumedWhenItsAgentIsKilledOrFrozen(boolean killed) throws Exception {
        Cluster cluster = start("pause_timeout: 3, resume_timeout: " + (killed ? 600 : 3));
        Member primary = cluster.awaitPrimary();
        Member standby = cluster.standbys().getFirst();
        assertThat(
                        standby.rest()
                                .post(
                                        "/pooler",
                                        Map.of("action", "pause", "leader", primary.name()))
                                .statusCode())
                .isEqualTo(200);
        assertThat(standby.folder().resolve("pgbouncer.log"))
                .content()
                .contains("PAUSE command issued")
                .doesNotContainPattern("(?s)PAUSE command.*RESUME command");

        if (killed) {
            standby.killAgent();
        } else {
            Freezer.freeze(standby.agent().orElseThrow());
        }

        awaitPointsAt(beside(standby), primary);
        standby.killHost();
    }

    enum Step {
        WAITING_FOR_TRANSACTIONS,
        STOPPING,
        PROMOTING
    }

    /// The resume timeout is too long to be what ends the pause.
    @ParameterizedTest
    @EnumSource(Step.class)
    void noPoolerStaysPausedWhenTheAgentsAreKilledDuringASwitchover(Step step) throws Exception {
        Path promoting = folder.resolve("promoting");
        Cluster cluster =
                start(
                        "pause_timeout: 60, resume_timeout: 600",
                        step == Step.PROMOTING
                                ? "postgresql: {pre_promote: \"sh -c '[ -e %1$s ] || { touch %1$s; sleep 60; }'\"}"
                                        .formatted(promoting)
                                : "{}");
        Member old = cluster.awaitPrimary();
        Member next = cluster.standbys().getFirst();
        ProcessHandle postmaster = old.postmaster().orElseThrow();
        try (Connection slow = longTransaction(beside(old))) {
            Thread.ofVirtual().start(() -> requestSwitchover(cluster, old, next));
            cluster.members()
                    .forEach(member ->
                            Eventually.await(
                                    member + " has paused its pooler",
                                    Cluster.TIMEOUT,
                                    () -> isPaused(member)));
            switch (step) {
                case WAITING_FOR_TRANSACTIONS -> {}
                case STOPPING -> {
                    Freezer.freeze(postmaster);
                    slow.commit();
                    Eventually.await(
                            "the shutdown is requested",
                            Cluster.TIMEOUT,
                            () -> hasPendingInterrupt(postmaster));
                }
                case PROMOTING -> {
                    slow.commit();
                    Eventually.await(
                            "pre_promote runs", Cluster.TIMEOUT, () -> Files.exists(promoting));
                }
            }
            cluster.members().forEach(Member::killAgent);
        }
        if (step == Step.STOPPING) {
            Freezer.thaw(postmaster);
        }
        cluster.members()
                .forEach(member ->
                        Eventually.await(
                                "the pooler of " + member + " is resumed",
                                Cluster.TIMEOUT,
                                () -> !isPaused(member)));

        cluster.start();
        for (PgBouncer pooler : poolers.values()) {
            Eventually.await(
                    "the pooler accepts a write",
                    Cluster.TIMEOUT,
                    () -> {
                        try (Connection connection = pooler.connect()) {
                            return port(connection) > 0;
                        }
                    });
        }
    }

    private static void requestSwitchover(Cluster cluster, Member from, Member to) {
        try {
            cluster.switchOver(from, to);
        } catch (IOException e) {
            // The agent is killed before it responds.
        }
    }

    private static boolean isPaused(Member member) throws IOException {
        String log = Files.readString(member.folder().resolve("pgbouncer.log"));
        return log.lastIndexOf("PAUSE command issued") > log.lastIndexOf("RESUME command issued");
    }

    private static boolean hasPendingInterrupt(ProcessHandle process) throws IOException {
        return Files.readAllLines(Path.of("/proc", Long.toString(process.pid()), "status")).stream()
                .filter(line -> line.startsWith("ShdPnd:"))
                .anyMatch(line -> (Long.parseUnsignedLong(line.substring(7).strip(), 16) & 2) != 0);
    }
}
