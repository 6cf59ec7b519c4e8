package io.tamada.tools.features;

import io.tamada.client.ClientBuilder;
import io.tamada.client.ClusterClient;
import io.tamada.harness.Account;
import io.tamada.harness.AcknowledgedWrites;
import io.tamada.harness.Cluster;
import io.tamada.harness.ClusterBuilder;
import io.tamada.harness.Member;
import io.tamada.harness.Shell;
import io.tamada.harness.Sql;
import io.tamada.testkit.internal.Eventually;
import io.tamada.tools.StepFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A running cluster of three members, and the ways in which the rows use it.
final class Stage implements AutoCloseable {

    static final String INSERT = "INSERT INTO " + AcknowledgedWrites.TABLE + " VALUES (1)";
    static final String SELECT = "SELECT * FROM wide";

    /// For each client of pgbench.
    private static final int COMMITS = 1000;

    private static final Map<String, String> LOGIN =
            Map.of(
                    "PGUSER",
                    Account.APPLICATION.user(),
                    "PGPASSWORD",
                    Account.APPLICATION.password(),
                    "PGDATABASE",
                    "postgres");

    private final Cluster cluster;
    private final Path postgres;
    private final Map<String, Connection> connections = new HashMap<>();
    private @Nullable ClusterClient client;
    private String scope = "";
    private int workMemory = 4096;

    /// A change of the configuration.
    interface Edit {
        void set(String parameter, String value) throws Exception;
    }

    /// A command that names members.
    interface Command {
        void run(Member leader, Member standby) throws Exception;
    }

    /// The times until a standby has left read balancing, and until it has returned.
    record Absence(double leaving, double returning) {}

    Stage(ClusterBuilder builder, Path postgres) throws IOException {
        this.postgres = postgres;
        cluster = builder.build();
    }

    void start(Column column) throws IOException, InterruptedException, SQLException {
        cluster.start();
        cluster.awaitHealthy();
        cluster.members().getFirst().environment().putAll(LOGIN);
        Member leader = leader();
        scope = String.valueOf(leader.settings().at("scope"));
        try (Connection connection = Sql.connect(leader.postgresAddress(), Sql.TIMEOUT)) {
            Sql.query(
                    connection,
                    "CREATE TABLE wide AS SELECT n a, n b, n c, n d, n e, n f, n g, n h, n i, n j FROM generate_series(1, %d) n"
                            .formatted(column.rows()));
        }
        if (column.isLarge()) {
            pgbench("--initialize", "--scale=" + column.scale());
            Map<String, Object> parameters = new HashMap<>();
            for (int i = 0; i < column.parameters(); i++) {
                parameters.put("app.setting_" + i, "value " + i);
            }
            cluster.configure(Map.of("postgresql", Map.of("parameters", parameters)));
            leader.query("CHECKPOINT");
        }
    }

    Member leader() {
        return cluster.awaitPrimary();
    }

    String scope() {
        return scope;
    }

    /// Runs `tamadactl` or `patronictl`.
    void ctl(String... arguments) throws IOException, InterruptedException {
        cluster.ctl(arguments);
    }

    /// Runs `tamadactl doctor`, whose exit code tells its findings.
    void doctor() throws IOException, InterruptedException {
        Shell.Result result = cluster.control("", "doctor");
        if (result.out().isEmpty()) {
            throw new StepFailed("doctor reported nothing: " + result.err());
        }
    }

    ClientBuilder clients() {
        return ClusterClient.fromConfig(cluster.members().getFirst().configuration());
    }

    ClusterClient openClient() {
        return clients().open();
    }

    /// Returns a client that stays open.
    ClusterClient client() {
        if (client == null) {
            client = openClient();
        }
        return client;
    }

    /// @param driver `tamada` or `postgresql`
    String url(String driver) {
        String hosts =
                driver.equals("tamada")
                        ? cluster.members().stream()
                                .map(Member::restAddress)
                                .collect(Collectors.joining(","))
                        : leader().postgresAddress();
        return "jdbc:%s://%s/postgres?user=%s&password=%s"
                .formatted(
                        driver, hosts, Account.APPLICATION.user(), Account.APPLICATION.password());
    }

    /// Returns a connection that stays open until the primary changes.
    Connection connection(String driver) throws SQLException {
        Connection kept = connections.get(driver);
        if (kept == null || !kept.isValid(1)) {
            kept = DriverManager.getConnection(url(driver));
            connections.put(driver, kept);
        }
        return kept;
    }

    /// Returns the time until all servers use a new value.
    double edit(Edit edit) throws Exception {
        String value = ++workMemory + "kB";
        String shown = "SELECT setting || unit FROM pg_settings WHERE name = 'work_mem'";
        // A login for each look would take the CPU from the members.
        List<Member> members = cluster.members();
        try (Connection first = members.get(0).connect("postgres");
                Connection second = members.get(1).connect("postgres");
                Connection third = members.get(2).connect("postgres")) {
            return Clock.time(
                    () -> edit.set("work_mem", value),
                    () ->
                            Sql.query(first, shown).equals(value)
                                    && Sql.query(second, shown).equals(value)
                                    && Sql.query(third, shown).equals(value));
        }
    }

    /// Returns the time of a command, and then waits until the cluster is whole.
    double disturb(Command command) throws Exception {
        Member leader = leader();
        Member standby = cluster.membersExcept(leader).getFirst();
        double millis = Clock.time(() -> command.run(leader, standby));
        Eventually.await(
                "both standbys stream",
                Cluster.TIMEOUT,
                () -> cluster.streaming() == 2 && cluster.isHealthy());
        return millis;
    }

    /// Like [#disturb], until the standby has accepted a write.
    double promote(Command command) throws Exception {
        return disturb((leader, standby) ->
                Clock.time(() -> command.run(leader, standby), () -> writes(standby)));
    }

    /// Takes a standby out of read balancing, and brings it back. Each time lasts until the
    /// standby's health check shows the change.
    Absence exclude(Command command, Command undo) throws Exception {
        Member leader = leader();
        Member standby = cluster.membersExcept(leader).getFirst();
        double leaving =
                Clock.time(
                        () -> command.run(leader, standby),
                        () -> standby.rest().status("/replica") == 503);
        double returning =
                Clock.time(
                        () -> undo.run(leader, standby),
                        () -> standby.rest().status("/replica") == 200);
        return new Absence(leaving, returning);
    }

    static boolean writes(Member member) throws SQLException {
        try (Connection connection = Sql.connect(member.postgresAddress(), Sql.TIMEOUT)) {
            return Sql.query(connection, INSERT).isEmpty();
        }
    }

    /// Returns the commits per second of single-row inserts.
    double commits(int clients, boolean synchronous) throws Exception {
        Path script = Files.writeString(leader().folder().resolve("insert.sql"), INSERT);
        replicate(synchronous);
        String report =
                pgbench(
                        "--no-vacuum",
                        "--transactions=" + COMMITS,
                        "--client=" + clients,
                        "--file=" + script);
        replicate(false);
        Matcher rate = Pattern.compile("tps = ([0-9.]+)").matcher(report);
        if (!rate.find()) {
            throw new StepFailed("pgbench reported no rate: " + report);
        }
        return Double.parseDouble(rate.group(1));
    }

    private void replicate(boolean synchronous) throws IOException {
        cluster.configure(Map.of("synchronous_mode", synchronous));
        Member leader = leader();
        String sql = "SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'sync'";
        Eventually.await(
                "the replication mode has changed",
                Cluster.TIMEOUT,
                () -> leader.query(sql).equals(synchronous ? "1" : "0"));
    }

    private String pgbench(String... options) throws IOException, InterruptedException {
        Member leader = leader();
        return new Shell(leader.folder(), LOGIN)
                .run(
                        postgres.resolve("pgbench"),
                        "--host=" + leader.host().address(),
                        "--port=" + leader.postgresPort(),
                        List.of(options));
    }

    @Override
    public void close() {
        if (client != null) {
            client.close();
        }
        cluster.close();
    }
}
