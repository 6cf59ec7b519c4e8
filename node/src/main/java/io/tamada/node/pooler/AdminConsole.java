package io.tamada.node.pooler;

import io.tamada.configuration.HostPort;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.os.Command;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The admin console of one PgBouncer. It connects when needed. Not thread-safe.
final class AdminConsole {

    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final Supplier<String> program;
    private final HostPort address;
    private final PoolerSettings settings;
    private final TimeSource time;
    private @Nullable PsqlSession session;

    /// The results of `SHOW VERSION` and `SHOW CONFIG` at the last login.
    private String version = "";

    private Map<String, String> config = Map.of();

    AdminConsole(
            Supplier<String> program, HostPort address, PoolerSettings settings, TimeSource time) {
        this.program = program;
        this.address = address;
        this.settings = settings;
        this.time = time;
    }

    Command psql() {
        return Command.of(program.get(), "-Xw")
                .with("PGHOST", address.hosts().getFirst())
                .with("PGPORT", Integer.toString(address.port()))
                .with("PGDATABASE", "pgbouncer")
                .with("PGUSER", settings.user())
                .with("PGPASSWORD", settings.password().reveal())
                .with("PGCONNECT_TIMEOUT", "2")
                .with("PGCLIENTENCODING", "UTF8")
                .with("PGOPTIONS", "");
    }

    /// Reads the current state of this PgBouncer.
    ///
    /// @param mayBePaused whether a `PAUSE` may have been sent and not undone
    ObservedPoolerState observe(boolean mayBePaused) throws IOException, InterruptedException {
        List<ObservedPoolerState.Database> databases = new ArrayList<>();
        for (Map<String, String> row : run("SHOW DATABASES").rows()) {
            databases.add(
                    new ObservedPoolerState.Database(
                            row.getOrDefault("name", ""),
                            address(row, "host"),
                            row.getOrDefault("database", ""),
                            "1".equals(row.get("paused"))));
        }
        List<ObservedPoolerState.Server> servers = new ArrayList<>();
        for (Map<String, String> row : run("SHOW SERVERS").rows()) {
            servers.add(
                    new ObservedPoolerState.Server(
                            row.getOrDefault("database", ""),
                            address(row, "addr"),
                            "active".equals(row.get("state")),
                            "1".equals(row.get("close_needed"))));
        }
        boolean showsState = !version.matches(".*PgBouncer 1\\.1[0-8]\\b.*");
        boolean paused =
                showsState
                        ? !"yes".equals(values("SHOW STATE").get("active"))
                        : isPausedWithoutState(mayBePaused, servers);
        return new ObservedPoolerState(paused, databases, servers);
    }

    /// Detects a pause in PgBouncer 1.18 and earlier, which lack `SHOW STATE` and reveal a pause
    /// only in the error message for another `PAUSE`. That command leaves an error in PgBouncer's
    /// log, so it is sent only if a pause is likely. A paused PgBouncer has no idle server
    /// connections.
    private boolean isPausedWithoutState(
            boolean mayBePaused, List<ObservedPoolerState.Server> servers)
            throws IOException, InterruptedException {
        boolean suspected =
                mayBePaused
                        ? servers.stream().allMatch(ObservedPoolerState.Server::active)
                        : servers.isEmpty()
                                && run("SHOW POOLS").rows().stream()
                                        .anyMatch(pool -> !"0".equals(pool.get("cl_waiting")));
        return suspected && run("PAUSE pgbouncer").text().contains("already suspended/paused");
    }

    private static PoolerTarget.Address address(Map<String, String> row, String hostColumn) {
        String port = row.getOrDefault("port", "");
        return new PoolerTarget.Address(
                row.getOrDefault(hostColumn, ""),
                port.matches("\\d{1,5}") ? Integer.parseInt(port) : 0);
    }

    private Map<String, String> values(String statement) throws IOException, InterruptedException {
        Map<String, String> values = new HashMap<>();
        for (Map<String, String> row : run(statement).rows()) {
            values.put(row.getOrDefault("key", ""), row.getOrDefault("value", ""));
        }
        return values;
    }

    /// Whether several processes listen on this address, so that the next login may reach another
    /// one. The listening sockets are counted if possible: `so_reuseport` can be on with a single
    /// process, and systemd can share a port without it.
    boolean isShared() {
        if (isSocket()) {
            return false;
        }
        int listeners = ListeningSockets.count(address.hosts().getFirst(), address.port());
        return listeners == 0
                ? !config.getOrDefault("so_reuseport", "0").equals("0")
                : listeners > 1;
    }

    LoginSource loginSource() throws IOException, InterruptedException {
        if (isOwnAccount() || !LoginSource.looksUpUsers(config)) {
            return LoginSource.ELSEWHERE;
        }
        PsqlSession.Reply users = run("SHOW USERS");
        return LoginSource.of(
                settings.user(),
                config,
                users.isTruncated()
                        ? Set.of()
                        : users.rows().stream()
                                .map(row -> row.getOrDefault("name", ""))
                                .collect(Collectors.toSet()));
    }

    /// Returns the databases that have a pool. `SHOW DATABASES` omits unused ones of the entry `*`.
    List<String> pooledDatabases() throws IOException, InterruptedException {
        return run("SHOW POOLS").rows().stream()
                .map(row -> row.getOrDefault("database", ""))
                .filter(database -> !database.isEmpty() && !database.equals("pgbouncer"))
                .distinct()
                .toList();
    }

    /// Before 1.24, `RELOAD` includes the effect of `RECONNECT` if TLS to the server is allowed.
    boolean reconnectsOnReload() {
        return version.matches(".*PgBouncer 1\\.(1\\d|2[0-3])\\b.*")
                && !"disable".equals(config.get("server_tls_sslmode"));
    }

    private boolean isSocket() {
        return address.hosts().getFirst().startsWith("/");
    }

    /// Whether this is the user `pgbouncer` on a Unix socket. PgBouncer accepts that login from its
    /// own operating system user, without looking it up.
    private boolean isOwnAccount() {
        return settings.user().equals("pgbouncer") && isSocket();
    }

    /// Sends commands. Success does not prove an effect: before 1.25, a failed `RELOAD` succeeds.
    ///
    /// @return the error; null if there is none
    @Nullable String execute(String commands) throws IOException, InterruptedException {
        String output = run(commands).text();
        return output.isEmpty() ? null : output;
    }

    /// Sends `PAUSE`, which takes effect at once, and waits for the transactions to end.
    void pause(BooleanSupplier stillWanted) throws InterruptedException {
        try {
            var _ = run("PAUSE", settings.pauseTimeout(), stillWanted);
        } catch (IOException _) {
            // The next observation shows the result.
        }
    }

    static String quoted(String database) {
        return '"' + database.replace("\"", "\"\"") + '"';
    }

    private PsqlSession.Reply run(String statements) throws IOException, InterruptedException {
        return run(statements, TIMEOUT, () -> true);
    }

    private PsqlSession.Reply run(String statements, Duration timeout, BooleanSupplier stillWanted)
            throws IOException, InterruptedException {
        try {
            return connected().run(statements, Deadline.after(time, timeout), stillWanted);
        } catch (IOException e) {
            disconnect();
            throw e;
        }
    }

    private PsqlSession connected() throws IOException, InterruptedException {
        PsqlSession open = session;
        if (open == null) {
            open = new PsqlSession(psql());
            session = open;
            version = run("SHOW VERSION").text();
            config = values("SHOW CONFIG");
            requireAdmin();
        }
        return open;
    }

    /// Checks that the user is in `admin_users`. A user in `stats_users` can log in and read
    /// everything, so the mistake would otherwise show only in a switchover.
    private void requireAdmin() throws IOException {
        if (!isOwnAccount()
                && !List.of(config.getOrDefault("admin_users", "").split("[,\\s]+", -1))
                        .contains(settings.user())) {
            throw new IOException(settings.user() + " is not in its admin_users");
        }
    }

    /// Closes the connection. An open connection would block PgBouncer's `SHUTDOWN
    /// WAIT_FOR_CLIENTS`.
    void disconnect() {
        if (session != null) {
            session.close();
            session = null;
        }
    }

    @Override
    public String toString() {
        return "PgBouncer at " + address.hosts().getFirst() + ":" + address.port();
    }
}
