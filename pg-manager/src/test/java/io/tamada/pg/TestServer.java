package io.tamada.pg;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.ServerHealth;
import io.tamada.ha.model.ServerHealth.Cause;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.PostmasterFile;
import io.tamada.pg.internal.Credentials;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.server.ServerLog;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.sql.Sql;
import io.tamada.testkit.internal.FreePorts;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A real PostgreSQL server with its own manager, in a temporary directory and on a free loopback
/// port.
public final class TestServer implements AutoCloseable {

    public static final Duration PATIENCE = Duration.ofSeconds(60);
    public static final TimeSource TIME = new SystemTime();

    public final MemberName name;
    final Path folder;
    public final int port;
    public final Map<String, @Nullable Object> section = new LinkedHashMap<>();
    public final Map<String, @Nullable Object> bootstrapSection = new LinkedHashMap<>();
    public PostgresManager manager;

    public TestServer(String name, Path folder) {
        this(name, folder, Map.of());
    }

    public TestServer(String name, Path folder, Map<String, ?> more) {
        this.name = MemberName.of(name);
        this.folder = folder;
        port = FreePorts.next();
        section.put("listen", "127.0.0.1:" + port);
        section.put("connect_address", "127.0.0.1:" + port);
        section.put("data_dir", folder.resolve(name).toString());
        section.put("pgpass", folder.resolve(name + ".pgpass").toString());
        section.put("use_pg_rewind", true);
        section.put(
                "authentication",
                Map.of(
                        "superuser", Map.of("username", "super", "password", "sup er:'\\1"),
                        "replication", Map.of("username", "repl", "password", "rep:\\l'2"),
                        "rewind", Map.of("username", "rewinder", "password", "re wind3")));
        section.put(
                "parameters",
                Map.of(
                        "unix_socket_directories", folder.toString(),
                        "shared_buffers", "16MB",
                        "fsync", false,
                        "wal_keep_size", "64MB",
                        "max_wal_size", "1GB"));
        section.put(
                "pg_hba",
                List.of(
                        "local all all md5",
                        "host all all 127.0.0.1/32 md5",
                        "host all all ::1/128 md5",
                        "host replication all 127.0.0.1/32 md5"));
        section.put("basebackup", List.of("no-sync"));
        section.putAll(more);
        if (!section.containsKey("bin_dir") && !section.containsKey("bin_name")) {
            section.put("bin_dir", UnpackedServer.ofThisMachine().toString());
        }
        section.putIfAbsent("bin_name", Map.of("initdb", initdb().toString()));
        bootstrapSection.put(
                "initdb",
                List.of(Map.of("encoding", "UTF8"), Map.of("locale", "C"), "data-checksums"));
        manager = new PostgresManager(settings(), TIME);
    }

    /// Does the work of `initdb` once for all servers that are made alike.
    private Path initdb() {
        return Scripts.write(
                folder,
                "initdb-" + name,
                """
                real='%s/initdb'; to=$2; shift 2
                test -z "$(ls -A "$to" 2>/dev/null)" || exec "$real" -D "$to" "$@"
                for a; do case $a in
                    --pwfile=*) secret=$(cat "${a#*=}") ;;
                    --waldir=*) exec "$real" -D "$to" "$@" ;;
                    *) options="$options $a" ;;
                esac; done
                made='%s/'$(echo "$("$real" --version)$options$secret" | cksum | tr ' ' -)
                if ! test -d "$made"; then
                    mkdir -p "${made%%/*}"
                    "$real" -D "$made.$$" -N "$@" || exit
                    mv -T "$made.$$" "$made"
                fi
                mkdir -p -m 700 "$to" && cp -a "$made/." "$to"
                """
                        .formatted(
                                section.get("bin_dir"), Path.of("target/initdb").toAbsolutePath()));
    }

    public PostgresSettings settings() {
        return PostgresSettings.of(
                "test", name, ConfigDocument.of(section), ConfigDocument.of(bootstrapSection));
    }

    public ServerSettings serverSettings() {
        return settings().server();
    }

    public Path serverLog() {
        return ServerLog.file(serverSettings(), new DataDirectory(serverSettings().dataDir));
    }

    /// Its parts apart from the manager's, with a session of their own.
    public ServerParts site() {
        return site(settings());
    }

    public static ServerParts site(PostgresSettings settings) {
        return new ServerParts(settings.server());
    }

    /// A new manager over the same data, as after a restart of the agent.
    public void restartAgent() {
        manager.close();
        manager = new PostgresManager(settings(), TIME);
    }

    public Path data() {
        return Path.of(String.valueOf(section.get("data_dir")));
    }

    public Upstream upstream() {
        return new Upstream.Member(name, settings().connUrl());
    }

    public Deadline soon() {
        return Deadline.after(TIME, Duration.ofSeconds(20));
    }

    public LocalPostgres look() {
        try {
            LocalPostgres seen = manager.look(soon());
            return manager.maintain(seen) ? look() : seen;
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    public TaskResult run(PostgresTask task) {
        return manager.run(task, TaskProgress.SILENT);
    }

    public void succeed(PostgresTask task) {
        TaskResult result = run(task);
        assertThat(result.succeeded()).as(task.title() + ": " + result).isTrue();
    }

    public OrderResult apply(PostgresOrder order) {
        try {
            OrderResult result = manager.apply(order, soon());
            if (order instanceof PostgresOrder.Configure) {
                assertThat(manager.awaitConfigured(Deadline.after(TIME, PATIENCE))).isTrue();
            }
            return result;
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    public void configure(Map<String, ?> dynamic) {
        assertThat(
                        apply(
                                new PostgresOrder.Configure(
                                        ClusterSettings.of(ConfigDocument.of(dynamic)))))
                .isEqualTo(OrderResult.DONE);
    }

    public LocalPostgres.Primary primary() {
        return (LocalPostgres.Primary) answered();
    }

    public LocalPostgres.Standby standby() {
        return (LocalPostgres.Standby) answered();
    }

    /// A look that got its answer: on a busy machine one may come too late.
    private LocalPostgres answered() {
        return await("an answer", s -> !(s instanceof LocalPostgres.Unresponsive));
    }

    /// What is known of the server when it is down and its control file was read.
    public LocalPostgres.Stopped stopped() {
        return (LocalPostgres.Stopped)
                await("the end", s -> s instanceof LocalPostgres.Stopped d && d.control() != null);
    }

    /// Looks until it is as wanted.
    public LocalPostgres await(String what, Predicate<LocalPostgres> wanted) {
        long end = System.nanoTime() + PATIENCE.toNanos();
        LocalPostgres seen = look();
        while (!wanted.test(seen)) {
            if (System.nanoTime() > end) {
                throw new AssertionError(what + " did not come, but " + seen);
            }
            pause();
            seen = look();
        }
        return seen;
    }

    /// The texts of the manager's current problems.
    public List<String> problems() {
        return manager.currentProblems().stream().map(Finding::text).toList();
    }

    /// Looks until new connections fail for this cause; null for until they succeed.
    public void awaitConnections(@Nullable Cause cause) {
        await(
                "connections to be " + cause,
                _ -> {
                    ServerHealth.ConnectionFailure failure = manager.facts().health().connections();
                    return cause == (failure == null ? null : failure.cause());
                });
    }

    /// The one process that this query returns the ID of.
    public OsProcess process(String query) {
        return Objects.requireNonNull(OsProcess.of(Long.parseLong(sql(query))));
    }

    public static void awaitTrue(String what, BooleanSupplier condition) {
        long end = System.nanoTime() + PATIENCE.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > end) {
                throw new AssertionError(what + " did not come");
            }
            pause();
        }
    }

    public static void pause() {
        try {
            Thread.sleep(20);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    public void bootstrap(TestServer... clones) {
        succeed(new PostgresTask.Initialize());
        succeed(new PostgresTask.FinishBootstrap());
        assertThat(apply(new PostgresOrder.AssumeRole(MemberRole.PRIMARY)))
                .isEqualTo(OrderResult.DONE);
        for (TestServer clone : clones) {
            clone.cloneAndStart(this);
        }
    }

    public void cloneAndStart(TestServer source) {
        source.sql(
                "SELECT pg_create_physical_replication_slot('"
                        + name.value()
                        + "', true) WHERE NOT EXISTS"
                        + " (SELECT FROM pg_replication_slots WHERE slot_name = '"
                        + name.value()
                        + "')");
        succeed(new PostgresTask.Clone(source.upstream(), false));
        succeed(new PostgresTask.StartStandby(source.upstream(), false, PATIENCE));
        awaitStreaming();
    }

    /// Takes another source, with the restart that older versions need for it.
    public void follow(Upstream upstream) {
        OrderResult result = apply(new PostgresOrder.Follow(upstream, false));
        if (result instanceof OrderResult.NeedsRestart) {
            succeed(new PostgresTask.Restart(upstream, PATIENCE));
        } else {
            assertThat(result).isEqualTo(OrderResult.DONE);
        }
    }

    public void awaitStreaming() {
        await(
                "streaming",
                s -> s instanceof LocalPostgres.Standby standby && standby.isStreaming());
    }

    /// Waits until it streams this timeline: one that joins streams the rest of the last one first.
    public void awaitStreaming(Timeline timeline) {
        await(
                "streaming timeline " + timeline,
                s ->
                        s instanceof LocalPostgres.Standby standby
                                && standby.isStreaming()
                                && timeline.equals(standby.server().timeline()));
    }

    public String sql(String statement) {
        return sql(statement, serverSettings().superuser);
    }

    public String sql(String statement, Credentials as) {
        try (Connection connection = connect(as)) {
            String trimmed = statement.stripLeading();
            if (trimmed.startsWith("SELECT") || trimmed.startsWith("SHOW")) {
                return String.valueOf(Sql.one(connection, statement));
            }
            Sql.execute(connection, statement);
            return "";
        } catch (SQLException e) {
            throw new AssertionError(statement, e);
        }
    }

    public Connection connect(Credentials as) throws SQLException {
        ServerParts site = site();
        return Sql.open(
                site.logins
                        .target(site.logins.localAddress(false), as, "postgres")
                        .withTimeout(PATIENCE));
    }

    public long postmasterPid() {
        PostmasterFile file = PostmasterFile.read(data());
        return file == null ? 0 : file.pid();
    }

    @Override
    public void close() {
        // They would write into the folder of a test that is over.
        section.remove("callbacks");
        manager.settings(settings());
        boolean _ = manager.fence(soon());
        manager.close();
    }
}
