package io.tamada.dist.cluster.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tamada.dist.Programs;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.harness.Account;
import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import io.tamada.harness.PgBouncer;
import io.tamada.harness.PooledClient;
import io.tamada.harness.Sql;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.Freezer;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Clients of a real PgBouncer beside each member, in the oldest supported version. It runs under
/// its own account where the host has a [SecondAccount].
@Tag("integration")
@Timeout(value = 8, unit = TimeUnit.MINUTES)
class PoolerTest {

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    private final Map<Member, PgBouncer> poolers = new LinkedHashMap<>();

    private Cluster start(String options) throws Exception {
        return start(options, "{}");
    }

    Path program() {
        return Programs.unpacked("pgbouncer", "bin/pgbouncer");
    }

    private Cluster start(String options, String settings) throws Exception {
        Cluster cluster = clusters.pair(folder).settings(settings).build();
        addPoolers(cluster, options);
        return started(cluster);
    }

    Cluster startOneMember() throws IOException {
        Cluster cluster = clusters.onEtcd(folder).members(1).build();
        addPoolers(cluster, "pause_timeout: 30");
        return started(cluster);
    }

    private void addPoolers(Cluster cluster, String options) throws IOException {
        for (Member member : cluster.members()) {
            PgBouncer pooler = clusters.closing(new PgBouncer(member, options));
            poolers.put(member, pooler);
            if (SecondAccount.canRun(program())) {
                for (Path file :
                        List.of(pooler.configuration(), pooler.includeFile(), pooler.usersFile())) {
                    SecondAccount.share(file, folder);
                }
            }
            launch(pooler);
        }
    }

    void launch(PgBouncer pooler) throws IOException {
        pooler.start(
                SecondAccount.canRun(program())
                        ? SecondAccount.running(program())
                        : new String[] {program().toString()});
    }

    private Cluster started(Cluster cluster) throws IOException {
        cluster.start();
        cluster.awaitHealthy();
        poolers.values().forEach(pooler -> awaitPointsAt(pooler, cluster.awaitPrimary()));
        return cluster;
    }

    static void awaitAlarms(Member member, String... codes) {
        Eventually.await(
                member + " has the pooler alarms " + List.of(codes),
                Cluster.TIMEOUT,
                () ->
                        Pattern.compile("\"(pooler_\\w+)\"")
                                .matcher(member.rest().get("/patroni").body())
                                .results()
                                .map(found -> found.group(1))
                                .distinct()
                                .toList()
                                .equals(List.of(codes)));
    }

    static void admin(PgBouncer pooler, String command) throws Exception {
        String psql = Programs.postgres().resolve("psql").toString();
        Process process =
                pooler.client(Account.OPERATOR, "pgbouncer", psql, "-Xc", command).start();
        assertThat(process.waitFor()).as(command).isZero();
    }

    PgBouncer beside(Member member) {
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
    void stopping_agents_causes_no_client_error() throws Exception {
        Cluster cluster = start("pause_timeout: 30");
        Member old = cluster.awaitPrimary();
        Member next = cluster.standbys().getFirst();
        try (Connection busy = longTransaction(beside(next))) {
            int logged = beside(next).log().length();
            next.stop();
            next.start();
            cluster.awaitHealthy();
            Eventually.await(
                    "the new agent has checked its pooler",
                    Cluster.TIMEOUT,
                    () ->
                            beside(next)
                                    .log()
                                    .substring(logged)
                                    .matches(
                                            "(?s).*login attempt: db=pgbouncer.*pgbouncer/operator\\S* closing because.*"));
            assertThat(port(busy)).isEqualTo(old.postgresPort());
            busy.commit();
            assertThat(beside(next).log().substring(logged))
                    .doesNotContain("RELOAD", "RECONNECT", "KILL", "RESUME");
        }

        try (PooledClient here = new PooledClient(beside(old));
                PooledClient there = new PooledClient(beside(next))) {
            List.of(here, there).forEach(PooledClient::awaitCommit);
            old.stop();
            List.of(here, there).forEach(PooledClient::awaitCommit);

            assertThat(here.errors()).isEmpty();
            assertThat(there.errors()).isEmpty();
        }
        awaitPointsAt(beside(old), next);

        int logged = beside(next).log().length();
        next.stop();
        assertThat(beside(next).log().substring(logged))
                .as("the last member has no successor to wait for")
                .doesNotContain("PAUSE command");
    }

    @Test
    @Tag("full")
    void a_failed_reload_is_an_alarm_and_is_repeated() throws Exception {
        Cluster cluster = start("pause_timeout: 30");
        Member old = cluster.awaitPrimary();
        Member next = cluster.standbys().getFirst();
        Path file = beside(old).configuration();
        String valid = Files.readString(file);
        Files.writeString(file, "[users]\ntypo\n" + valid);

        cluster.switchOver(old, next);

        awaitAlarms(old, "pooler_misdirected");
        assertThat(old.log())
                .doesNotContain("now connects to postgres://" + next.postgresAddress());
        Files.writeString(file, valid);
        awaitPointsAt(beside(old), next);
        awaitAlarms(old);
    }

    @Test
    @Tag("full")
    void a_pooler_that_cannot_be_controlled_is_an_alarm_and_an_operators_pause_is_kept()
            throws Exception {
        Cluster cluster = start("pause_timeout: 30");
        Member member = cluster.standbys().getFirst();
        PgBouncer pooler = beside(member);
        String valid = Files.readString(pooler.configuration());
        pooler.close();
        awaitAlarms(member, "pooler_unreachable");

        Files.writeString(pooler.configuration(), valid.replace("admin_users", "stats_users"));
        launch(pooler);
        Eventually.await(
                "the cause is logged",
                Cluster.TIMEOUT,
                () -> member.log().contains("is not in its admin_users"));

        pooler.close();
        Files.writeString(pooler.configuration(), valid);
        launch(pooler);
        awaitAlarms(member);

        admin(pooler, "PAUSE");
        try (PooledClient client = new PooledClient(pooler)) {
            awaitAlarms(member, "pooler_paused");
            admin(pooler, "RESUME");
            client.awaitCommit();
        }
        awaitAlarms(member);
    }

    /// The resume timeout is too long to be what ends the pause, and the lease outlasts the test.
    @ParameterizedTest
    @Tag("full")
    @ValueSource(booleans = {true, false})
    void others_resume_when_the_leaders_agent_is_killed_in_the_pause(boolean returns)
            throws Exception {
        Cluster cluster =
                start(
                        "pause_timeout: 60, resume_timeout: 600",
                        "{watchdog: {mode: 'off'}, bootstrap: {dcs: {ttl: 600}}}");
        Member primary = cluster.awaitPrimary();
        Member standby = cluster.standbys().getFirst();
        try (Connection slow = longTransaction(beside(primary))) {
            pauseForARestart(cluster, primary);
            primary.killAgent();
            slow.commit();
        }
        if (returns) {
            primary.start();
        }

        poolers.values().forEach(pooler -> awaitPointsAt(pooler, primary));
        assertThat(standby.isPrimary()).isFalse();
    }

    @Test
    @Tag("full")
    void the_clients_of_a_standby_cluster_follow_its_leader() throws Exception {
        Member source =
                clusters.in(Files.createDirectory(folder.resolve("source")))
                        .members(1)
                        .start()
                        .awaitPrimary();
        Cluster cluster =
                clusters.pair(folder)
                        .dynamic(
                                "standby_cluster: {host: 127.0.0.1, port: "
                                        + source.postgresPort()
                                        + "}")
                        .build();
        addPoolers(cluster, "pause_timeout: 30");
        cluster.start();
        Eventually.await(
                "one member leads and the other streams",
                Cluster.TIMEOUT,
                () ->
                        cluster.members().stream().anyMatch(PoolerTest::isStandbyLeader)
                                && cluster
                                                .members()
                                                .getFirst()
                                                .rest()
                                                .json("/cluster")
                                                .at("members")
                                                .items()
                                                .stream()
                                                .filter(row ->
                                                        row.at("state").text().equals("streaming"))
                                                .count()
                                        == 2);
        Member old =
                cluster.members().stream()
                        .filter(PoolerTest::isStandbyLeader)
                        .findFirst()
                        .orElseThrow();
        Member next = cluster.membersExcept(old).getFirst();
        try (Connection client = beside(old).connect()) {
            assertThat(Sql.query(client, "SHOW port")).isEqualTo("" + old.postgresPort());

            old.stop();

            assertThat(Sql.query(client, "SHOW port")).isEqualTo("" + next.postgresPort());
        }
        assertThat(beside(next).log()).contains("PAUSE command issued");
    }

    /// One agent misses the promotion, and learns from its PgBouncer what is left to do.
    @Test
    @Tag("full")
    void clients_are_notified_of_the_demotion_and_promotion_of_their_site() throws Exception {
        Cluster cluster = start("pause_timeout: 30");
        Member leader = cluster.awaitPrimary();
        Member other = cluster.standbys().getFirst();

        assertThat(cluster.ctl("demote-cluster", "--restore-command", "false", "--force"))
                .contains("is demoted");
        assertThat(isStandbyLeader(leader)).isTrue();
        awaitGreetsAs(beside(leader), "standby");
        awaitGreetsAs(beside(other), "standby");

        other.stop();
        leader.rest().configure(Collections.singletonMap("standby_cluster", null));
        awaitGreetsAs(beside(leader), "primary");
        awaitGreetsAs(beside(other), "standby");
        other.start();
        awaitGreetsAs(beside(other), "primary");

        cluster.awaitHealthy();
        int logged = beside(other).log().length();
        restart(cluster, leader);
        awaitPointsAt(beside(other), leader);
        assertThat(beside(other).log().substring(logged))
                .contains("PAUSE command")
                .doesNotContain("RELOAD", "RECONNECT");
    }

    private static void awaitGreetsAs(PgBouncer pooler, String role) throws IOException {
        String psql = Programs.postgres().resolve("psql").toString();
        ProcessBuilder client =
                pooler.client(
                        Account.APPLICATION,
                        "postgres",
                        psql,
                        "-Xc",
                        "SELECT 1",
                        "target_session_attrs=" + role);
        Eventually.await(
                "libpq takes the pooler for a " + role,
                Cluster.TIMEOUT,
                () -> client.start().waitFor() == 0);
    }

    private static void restart(Cluster cluster, Member member) throws Exception {
        assertThat(cluster.ctl("restart", "demo", member.name(), "--force")).contains("Success");
    }

    @Test
    @Tag("full")
    void processes_that_share_a_port_are_paused_only_through_their_sockets() throws Exception {
        Cluster cluster = clusters.onEtcd(folder).members(1).build();
        Member member = cluster.members().getFirst();
        PgBouncer first = clusters.closing(new PgBouncer(member, "pause_timeout: 30"));
        String shared =
                Files.readString(first.configuration()) + "so_reuseport = 1\nunix_socket_dir = ";
        Path directory = Files.createDirectory(folder.resolve("second"));
        Path configuration =
                Files.writeString(directory.resolve("pgbouncer.ini"), shared + directory + "\n");
        Path log = directory.resolve("pgbouncer.log");
        Files.writeString(first.configuration(), shared + member.folder() + "\n");
        first.start(program().toString());
        poolers.put(member, first);
        restart(started(cluster), member);
        assertThat(first.log()).as("a single process").contains("PAUSE command");
        awaitAlarms(member);

        Process second =
                new ProcessBuilder(program().toString(), configuration.toString())
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        try {
            awaitAlarms(member, "pooler_address_shared");
            int logged = first.log().length();
            restart(cluster, member);
            assertThat(first.log().substring(logged) + Files.readString(log))
                    .doesNotContain("PAUSE command");

            String port = first.address().substring(first.address().lastIndexOf(':'));
            member.stop();
            member.edit(
                    "pgbouncer: {instances: ['%s', '%s']}"
                            .formatted(member.folder() + port, directory + port));
            member.start();
            cluster.awaitHealthy();
            restart(cluster, member);
            assertThat(List.of(first.log().substring(logged), Files.readString(log)))
                    .allMatch(text -> text.contains("PAUSE command"));
            awaitAlarms(member);
        } finally {
            second.destroyForcibly().onExit().join();
        }
    }

    private static boolean isStandbyLeader(Member member) {
        return member.rest().status("/standby-leader") == 200;
    }

    /// The agent is not in the group through which PgBouncer reads the include file.
    @Test
    @Tag("full")
    void the_include_file_keeps_the_group_of_a_pooler_under_its_own_account() throws Exception {
        assumeTrue(
                SecondAccount.canRun(program()),
                "PgBouncer's own account needs subordinate IDs and newuidmap");
        Cluster cluster = start("pause_timeout: 30");
        Member old = cluster.awaitPrimary();
        Member next = cluster.standbys().getFirst();
        assertThat(Files.getOwner(Path.of("/proc/" + beside(old).process().pid())))
                .isNotEqualTo(Files.getOwner(beside(old).includeFile()));
        try (Connection client = beside(old).connect()) {
            old.stop();

            assertThat(port(client)).isEqualTo(next.postgresPort());
        }
    }

    /// A running transaction keeps the restart in its pause.
    private void pauseForARestart(Cluster cluster, Member primary) {
        Thread.ofVirtual()
                .start(() -> {
                    try {
                        var _ = primary.rest().post("/restart", Map.of());
                    } catch (IOException _) {
                        // The agent is killed before it responds.
                    }
                });
        for (Member member : cluster.members()) {
            Eventually.await(
                    member + " has paused its pooler", Cluster.TIMEOUT, () -> isPaused(member));
        }
    }

    @Test
    @Tag("full")
    void connections_survive_a_switchover_and_a_restart_and_a_long_transaction_abandons_them()
            throws Exception {
        Cluster cluster = start("pause_timeout: 3");
        Member old = cluster.awaitPrimary();
        Member next = cluster.standbys().getFirst();
        String started = old.startTime();
        try (Connection client = beside(old).connect();
                Connection slow = longTransaction(beside(next))) {
            assertThat(cluster.control("", "switchover", "--force").both())
                    .contains("Switchover failed", "pgbouncer.pause_timeout");
            assertThat(cluster.control("", "restart", "demo", old.name(), "--force").out())
                    .contains("Failed");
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
    @Tag("full")
    void a_forced_switchover_aborts_a_long_transaction_and_ignores_a_frozen_pooler()
            throws Exception {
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
    @Tag("full")
    void a_failover_drops_connections_that_hang_on_the_old_primary() throws Exception {
        Cluster cluster = start("pause_timeout: 3");
        Member old = cluster.awaitPrimary();
        Member next = cluster.standbys().getFirst();
        try (Connection hanging = longTransaction(beside(next))) {
            Freezer.freezeAll(old::processes);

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

    /// The leader still wants the pause, so only the timer can end it.
    @ParameterizedTest
    @Tag("full")
    @ValueSource(booleans = {true, false})
    void a_pooler_is_resumed_when_its_agent_is_killed_or_frozen(boolean killed) throws Exception {
        Cluster cluster = clusters.pair(folder).build();
        addPoolers(cluster, "pause_timeout: 200, resume_timeout: " + (killed ? 600 : 3));
        Member primary = started(cluster).awaitPrimary();
        Member standby = cluster.standbys().getFirst();
        if (!killed) {
            standby.stop();
            standby.edit("pgbouncer: {pause_timeout: 10}");
            standby.start();
            cluster.awaitHealthy();
        }
        clusters.closing(longTransaction(beside(primary)));
        pauseForARestart(cluster, primary);

        if (killed) {
            standby.killAgent();
        } else {
            Freezer.freeze(standby.agent().orElseThrow());
        }

        awaitPointsAt(beside(standby), primary);
        cluster.members().forEach(Member::killHost);
    }

    enum Step {
        WAITING_FOR_TRANSACTIONS,
        STOPPING,
        PROMOTING
    }

    /// The resume timeout is too long to be what ends the pause.
    @ParameterizedTest
    @Tag("full")
    @EnumSource(Step.class)
    void no_pooler_stays_paused_when_the_agents_are_killed_during_a_switchover(Step step)
            throws Exception {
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
            Cluster.askForSwitchover(old, next);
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

    private boolean isPaused(Member member) throws IOException {
        String log = beside(member).log();
        return log.lastIndexOf("PAUSE command issued") > log.lastIndexOf("RESUME command issued");
    }

    private static boolean hasPendingInterrupt(ProcessHandle process) throws IOException {
        return Files.readAllLines(Path.of("/proc", Long.toString(process.pid()), "status")).stream()
                .filter(line -> line.startsWith("ShdPnd:"))
                .anyMatch(line -> (Long.parseUnsignedLong(line.substring(7).strip(), 16) & 2) != 0);
    }
}
