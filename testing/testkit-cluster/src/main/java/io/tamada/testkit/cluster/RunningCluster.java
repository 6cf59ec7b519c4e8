package io.tamada.testkit.cluster;

import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Manages the processes of a started [PostgresCluster], and waits for its members.
final class RunningCluster implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final Duration DCS_TIMEOUT = Duration.ofSeconds(5);
    private static final int LOG_LINES = 20;

    private final ClusterOptions options;
    private final Path programs;
    private final ClusterDirectory directory;
    private final MemoryDcs dcs = new MemoryDcs(FreePorts.next());
    private final DistributedConfigStore store = dcs.connect(DCS_TIMEOUT);
    private final List<Member> members = new ArrayList<>();
    private @Nullable Process dcsServer;

    RunningCluster(ClusterOptions options) throws IOException {
        this.options = options;
        programs = PostgresPrograms.directory(options.binaries());
        directory = ClusterDirectory.create(programs);
    }

    void start() throws IOException, SQLException, InterruptedException {
        List<Path> scripts = new ArrayList<>();
        for (InitScript script : options.scripts()) {
            scripts.add(script.file(directory));
        }
        for (int i = 1; i <= options.size(); i++) {
            String name = ClusterDirectory.memberName(i);
            members.add(new Member(name, directory, programs, dcs, options.dynamic()));
        }
        dcsServer = directory.startDcs(dcs.port());
        // The standbys are cloned after the scripts, so that they have the result from the start.
        List<Member> first = scripts.isEmpty() ? members : members.subList(0, 1);
        first.forEach(Member::start);
        Member primary = primary();
        try (Connection superuser = DriverManager.getConnection(url(PostgresCluster.USER))) {
            checkParameters(superuser, primary);
            if (!scripts.isEmpty()) {
                initialize(superuser, primary, scripts);
            }
        }
        members.subList(first.size(), members.size()).forEach(Member::start);
        awaitWhole();
    }

    /// Checks that the test's parameters are in effect. An agent leaves out a parameter that it
    /// rejects, and the test would otherwise not notice.
    private void checkParameters(Connection superuser, Member primary) throws SQLException {
        try (PreparedStatement query =
                superuser.prepareStatement(
                        "SELECT FROM pg_file_settings WHERE lower(name) = ? AND setting = ? AND applied")) {
            for (Map.Entry<String, String> parameter : options.parameters().entrySet()) {
                query.setString(1, parameter.getKey());
                query.setString(2, parameter.getValue());
                try (ResultSet found = query.executeQuery()) {
                    if (!found.next()) {
                        throw rejected(parameter.getKey(), parameter.getValue(), primary);
                    }
                }
            }
        }
    }

    private static IllegalStateException rejected(String name, String value, Member primary) {
        String reasons =
                primary.logs()
                        .lines()
                        .filter(line -> line.contains(name))
                        .collect(Collectors.joining("\n"));
        return new IllegalStateException(
                "the parameter %s = '%s' is invalid, or is set by the agent%s"
                        .formatted(name, value, tail(primary.name(), reasons)));
    }

    /// Runs the init scripts as the application's user, so that it owns the tables. That user is a
    /// superuser during the scripts, so that they can create extensions.
    private void initialize(Connection superuser, Member primary, List<Path> scripts)
            throws IOException, SQLException, InterruptedException {
        try (Statement statement = superuser.createStatement()) {
            statement.execute("ALTER USER " + PostgresCluster.APPLICATION + " SUPERUSER");
            for (Path script : scripts) {
                InitScript.run(script, directory, programs, primary);
            }
            statement.execute("ALTER USER " + PostgresCluster.APPLICATION + " NOSUPERUSER");
        }
    }

    List<Member> members() {
        return List.copyOf(members);
    }

    MemoryDcs dcs() {
        return dcs;
    }

    /// Returns a URL for pgjdbc.
    String url(String userAndDatabase) {
        return members.stream()
                        .map(member -> Member.HOST + ":" + member.port())
                        .collect(
                                Collectors.joining(
                                        ",", "jdbc:postgresql://", login(userAndDatabase)))
                + "&targetServerType=primary&hostRecheckSeconds=1&connectTimeout=10";
    }

    /// Returns a URL for Tamada's driver.
    String tamadaUrl(String userAndDatabase) {
        return members.stream()
                .map(member -> Member.HOST + ":" + member.restPort())
                .collect(Collectors.joining(",", "jdbc:tamada://", login(userAndDatabase)));
    }

    private static String login(String user) {
        return "/" + user + "?user=" + user + "&password=" + PostgresCluster.PASSWORD;
    }

    Member primary() {
        return await("a member accepts writes", this::currentPrimary);
    }

    private Optional<Member> currentPrimary() {
        return members.stream().filter(Member::isPrimary).findFirst();
    }

    Member switchover() {
        Member before = primary();
        return await(
                "a member other than " + before + " accepts writes",
                () -> {
                    handOver(before);
                    return currentPrimary().filter(now -> now != before);
                });
    }

    /// Requests a switchover if this member is the leader and no request is pending. The caller
    /// must retry, because a request is dropped while there is no healthy candidate.
    private void handOver(Member member) throws InterruptedException {
        if (member.isPrimary() && view().filter(view -> view.failover() == null).isPresent()) {
            FailoverRequest request =
                    new FailoverRequest.Switchover(MemberName.of(member.name()), null, null);
            WriteResult _ =
                    store.write(new DcsEntry.Failover(request), Precondition.whatever(), soon());
        }
    }

    void awaitWhole() {
        Member _ =
                await(
                        "one member accepts writes and all others stream",
                        () -> maySafelyLosePrimary() ? primaryOfAll() : Optional.empty());
    }

    private Optional<Member> primaryOfAll() {
        return currentPrimary()
                .filter(primary ->
                        members.stream()
                                .allMatch(member -> member == primary || member.isStreaming()));
    }

    private boolean maySafelyLosePrimary() throws InterruptedException {
        return !options.isSynchronous()
                || members.size() == 1
                || view().filter(view -> !view.sync().value().standbys().isEmpty()).isPresent();
    }

    private Optional<ClusterView> view() throws InterruptedException {
        return store.read(soon()) instanceof ReadResult.Seen(ClusterView view)
                ? Optional.of(view)
                : Optional.empty();
    }

    private static Deadline soon() {
        return Deadline.after(new SystemTime.WithoutSuspendTime(), DCS_TIMEOUT);
    }

    /// Waits for a member. Fails early if a process of the cluster has exited unexpectedly.
    private Member await(String what, Callable<Optional<Member>> source) {
        Optional<Member> found;
        try {
            found =
                    Eventually.value(
                            what,
                            TIMEOUT,
                            () -> {
                                Optional<Member> now = source.call();
                                return now.isPresent() || hasFailed() ? now : null;
                            });
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + logs(), e);
        }
        return found.orElseThrow(
                () -> new IllegalStateException("a process of the cluster has exited" + logs()));
    }

    private boolean hasFailed() {
        Process server = dcsServer;
        return (server != null && !server.isAlive())
                || members.stream().anyMatch(Member::hasExited);
    }

    /// Returns the end of each log, for an error message.
    private String logs() {
        return tail("the DCS", directory.log("dcs"))
                + members.stream()
                        .map(member ->
                                tail(member + "'s agent", member.agentLog())
                                        + tail(member + "'s server", member.serverLog()))
                        .collect(Collectors.joining());
    }

    private static String tail(String name, String log) {
        List<String> lines = log.lines().toList();
        List<String> last = lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size());
        return last.isEmpty() ? "" : "\n--- the log of " + name + "\n" + String.join("\n", last);
    }

    @Override
    public void close() {
        // A test that was interrupted by its timeout must still wait for the processes to end.
        boolean interrupted = Thread.interrupted();
        try {
            store.close();
            members.forEach(Member::kill);
            if (dcsServer != null) {
                dcsServer.destroyForcibly().onExit().join();
            }
            ClusterDirectory.remove(directory.root());
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
