package io.tamada.pg.bootstrap;

import io.tamada.ha.model.Finding;
import io.tamada.ha.model.internal.SlotNames;
import io.tamada.ha.port.TaskProgress;
import io.tamada.pg.data.DataReplacement;
import io.tamada.pg.data.Intent;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.Programs;
import io.tamada.pg.internal.Credentials;
import io.tamada.pg.login.Logins;
import io.tamada.pg.login.ToolLogin;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.os.Wait;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.settings.Binaries;
import io.tamada.pg.settings.ProgramOptions;
import io.tamada.pg.source.LoginRehearsal;
import io.tamada.pg.source.SourceDataDirectory;
import io.tamada.pg.sql.PgVersion;
import io.tamada.pg.sql.RemoteSession;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Copies a running server with `pg_basebackup`.
final class BaseBackup {

    private static final System.Logger LOG = System.getLogger(BaseBackup.class.getName());

    private static final int ATTEMPTS = 2;
    private static final Duration PAUSE = Duration.ofSeconds(5);

    /// The pause before the source is checked again. The WAL sender of a standby that has just been
    /// stopped may still be running there.
    private static final Duration SHORT_PAUSE = Duration.ofSeconds(1);

    private static final Duration CONNECTION_CHECK_TIMEOUT = Duration.ofSeconds(30);
    private static final Set<String> FORBIDDEN =
            Set.of(
                    "pgdata",
                    "format",
                    "wal-method",
                    "xlog-method",
                    "gzip",
                    "version",
                    "dbname",
                    "host",
                    "port",
                    "username",
                    "password");

    private static final Pattern PROGRESS = Pattern.compile("\\s*(\\d+)/(\\d+) kB \\((\\d+)%\\).*");

    private final PgInstance instance;
    private final Logins logins;
    private final CommandRunner runner;
    private final DataDirectory data;
    private final Programs programs;
    private final Binaries binaries;

    BaseBackup(PgInstance instance, Logins logins, CommandRunner runner) {
        this.instance = instance;
        this.logins = logins;
        this.runner = runner;
        data = instance.data();
        programs = instance.programs();
        binaries = instance.binaries();
    }

    BackupLayout layout(ServerAddress source, ProgramOptions options, Intent intent)
            throws InterruptedException {
        return BackupLayout.of(logins, programs.version(), source, options, intent);
    }

    /// Finds why the backup would fail after it has begun.
    Optional<Finding> obstacle(ServerAddress source, ProgramOptions options, Intent intent)
            throws IOException, InterruptedException {
        CloneObstacles obstacles = new CloneObstacles(instance.settings(), data);
        Optional<Finding> login = obstacles.checkTlsFiles(() -> needsCertificate(source));
        if (login.isPresent()) {
            return login;
        }
        try (RemoteSession session =
                logins.openForRepair(
                        logins.asRewind(source).withTimeout(SourceDataDirectory.TIMEOUT))) {
            return obstacles.checkBaseBackup(
                    layout(source, options, intent), options, new SourceDataDirectory(session));
        } catch (SQLException e) {
            LOG.log(
                    System.Logger.Level.INFO,
                    "Skipped the checks of the source before the base backup: {0}",
                    Sql.problem(e));
            return Optional.empty();
        }
    }

    /// Whether the source refuses a login without the client certificate. A source that is busy or
    /// unreachable gives false.
    private boolean needsCertificate(ServerAddress source) {
        Credentials role = instance.settings().replication.withoutCertificate();
        try (RemoteSession _ = logins.openForRepair(logins.replication(source, role))) {
            return false;
        } catch (SQLException e) {
            return LoginRehearsal.isRefusal(e);
        }
    }

    /// Replaces the data after checking that the source accepts a base backup.
    ///
    /// @return why it has failed; the data is then unchanged or the directory is empty
    Optional<Finding> run(
            ServerAddress source,
            ProgramOptions options,
            DataReplacement replacement,
            TaskProgress progress)
            throws IOException, InterruptedException {
        Optional<Finding> occupied =
                data.isEmpty()
                        ? Optional.empty()
                        : layout(source, options, replacement.intent())
                                .obstacle(data.root(), replacement.intent());
        Optional<Finding> refusal =
                occupied.isPresent()
                        ? occupied.map(CloneObstacles::dataUnchanged)
                        : checkSource(source, options);
        if (refusal.isPresent()) {
            return refusal;
        }
        try {
            return copy(source, options, replacement, progress);
        } catch (InterruptedException e) {
            replacement.abandon("the base backup was cancelled");
            throw e;
        }
    }

    private Optional<Finding> copy(
            ServerAddress source,
            ProgramOptions options,
            DataReplacement replacement,
            TaskProgress progress)
            throws IOException, InterruptedException {
        String problem = "";
        BackupLayout layout = layout(source, options, replacement.intent());
        List<String> arguments = new ArrayList<>(layout.arguments());
        for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
            if (attempt > 1) {
                Wait.pause(PAUSE);
            }
            replacement.start(
                    layout.walDirectories(),
                    layout.tablespaces(),
                    "replacing it with a base backup of " + source.urlForm());
            CommandResult result = attempt(source, options, arguments, replacement, progress);
            if (result.succeeded()) {
                return Optional.empty();
            }
            problem = result.problem("base backup of " + source.urlForm());
            LOG.log(System.Logger.Level.WARNING, problem);
            if (result.err().contains("CREATE_REPLICATION_SLOT") && !options.has("slot")) {
                // The source has no free slot for the temporary one. The member's own slot retains
                // the WAL.
                arguments.add("--no-slot");
            }
        }
        replacement.abandon("the base backup did not finish");
        return CloneObstacles.of(problem);
    }

    /// Checks that the source accepts a base backup, before the old data is deleted.
    ///
    /// @return empty if the backup can start, or if there is no data to lose
    Optional<Finding> checkSource(ServerAddress source, ProgramOptions options)
            throws IOException, InterruptedException {
        Optional<Finding> missing = binaries.missing("pg_basebackup");
        if (missing.isPresent() || data.isEmpty()) {
            return missing;
        }

        Optional<Finding> problem = Optional.empty();
        for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
            if (attempt > 1) {
                Wait.pause(SHORT_PAUSE);
            }
            // Check capacity first: the WAL sender of the trial connection would be counted.
            problem = checkCapacity(source, options);
            if (problem.isEmpty()) {
                problem = checkConnection(source, options);
            }
            if (problem.isEmpty()) {
                return problem;
            }
        }
        return problem.map(CloneObstacles::dataUnchanged);
    }

    /// Tests the connection with `pg_basebackup` itself: it connects with all its options and then
    /// fails on a target directory that is not empty. Before PostgreSQL 11 it checks the directory
    /// first.
    private Optional<Finding> checkConnection(ServerAddress source, ProgramOptions options)
            throws IOException, InterruptedException {
        try (ToolLogin login =
                logins.forTool(
                        source, instance.settings().replication, instance.settings().database)) {
            Command command =
                    Command.of(arguments(login.directory(), login.conninfo(), options))
                            .with(login.environment())
                            .with("LC_ALL", "C");
            CommandResult result = runner.run(command, CONNECTION_CHECK_TIMEOUT);
            if (result.err().contains("exists but is not empty")) {
                return Optional.empty();
            }
            return CloneObstacles.of(result.problem("base backup of " + source.urlForm()));
        }
    }

    /// Checks that the source has two free WAL senders (one for the WAL stream), and a free slot or
    /// this member's slot to retain the WAL. The local server's WAL sender counts as free.
    private Optional<Finding> checkCapacity(ServerAddress source, ProgramOptions options) {
        boolean ownSlot =
                data.version().atLeast(100_000) && !options.has("no-slot") && !options.has("slot");
        String query =
                String.format(
                        Locale.ROOT,
                        "SELECT concat_ws(' and ',"
                                + " CASE WHEN current_setting('max_wal_senders')::int < 2 +"
                                + " (SELECT count(*) FROM pg_stat_replication"
                                + " WHERE application_name IS DISTINCT FROM %s)"
                                + " THEN 'max_wal_senders' END,"
                                + " CASE WHEN current_setting('max_replication_slots')::int < %d +"
                                + " (SELECT count(*) FROM pg_replication_slots)"
                                + " AND NOT EXISTS (SELECT FROM pg_replication_slots WHERE slot_name = %s AND restart_lsn IS NOT NULL)"
                                + " THEN 'max_replication_slots' END)",
                        Sql.literal(instance.settings().name.value()),
                        ownSlot ? 1 : 0,
                        Sql.literal(SlotNames.of(instance.settings().name)));
        try (RemoteSession connection = logins.openForRepair(logins.asRewind(source))) {
            String lacking = connection.one(query);
            if (lacking == null || lacking.isEmpty()) {
                return Optional.empty();
            }
            return CloneObstacles.obstacle(
                    source.urlForm() + " has no capacity for a base backup",
                    "increase " + lacking + " on it, or release unused WAL senders or slots");
        } catch (SQLException e) {
            LOG.log(
                    System.Logger.Level.INFO,
                    "Could not check the free WAL senders and slots of the source server: {0}",
                    Sql.problem(e));
            return Optional.empty();
        }
    }

    private CommandResult attempt(
            ServerAddress source,
            ProgramOptions options,
            List<String> more,
            DataReplacement replacement,
            TaskProgress progress)
            throws IOException, InterruptedException {
        try (ToolLogin login =
                logins.forTool(
                        source, instance.settings().replication, instance.settings().database)) {
            Command command =
                    Command.of(arguments(Path.of("."), login.conninfo(), options))
                            .plus(more)
                            .with(login.environment())
                            .with("LC_ALL", "C")
                            .onErrorLine(new ProgressParser(progress)::line);
            return replacement.runInside(command);
        }
    }

    private List<String> arguments(Path into, String conninfo, ProgramOptions options)
            throws InterruptedException {
        PgVersion version = programs.version();
        Set<String> except = new HashSet<>(FORBIDDEN);
        boolean onServer =
                options.values("compress").stream().anyMatch(how -> how.startsWith("server"));
        if (!version.atLeast(150_000) || !onServer) {
            except.add("compress");
        }
        options.forbidden(except)
                .forEach(name ->
                        LOG.log(
                                System.Logger.Level.ERROR,
                                "postgresql.basebackup: option {0} is not allowed and is ignored",
                                name));
        List<String> argv =
                new ArrayList<>(
                        List.of(
                                binaries.path("pg_basebackup"),
                                "--pgdata=" + into,
                                version.atLeast(100_000)
                                        ? "--wal-method=stream"
                                        : "--xlog-method=stream",
                                "--no-password",
                                "--dbname=" + conninfo));
        if (version.atLeast(100_000)) {
            // The whole tree is flushed before the clone counts as finished.
            argv.add("--no-sync");
        }
        if (!options.has("progress") && !options.has("no-estimate-size")) {
            argv.add("--progress");
        }
        if (!options.has("checkpoint")) {
            // Do not delay the replica. Setting `checkpoint: spread` reduces the load on a busy
            // primary.
            argv.add("--checkpoint=fast");
        }
        argv.addAll(options.arguments(except));
        return argv;
    }

    /// Converts the progress output of `pg_basebackup` to percent done, rate and remaining time.
    static final class ProgressParser {
        private final TaskProgress progress;
        private long firstKilobytes = -1;
        private long firstNanos;
        private long loggedTenths;
        private String last = "";

        ProgressParser(TaskProgress progress) {
            this.progress = progress;
        }

        void line(String line) {
            String text = describe(line, System.nanoTime());
            if (text != null && !text.equals(last)) {
                last = text;
                progress.detail(text);
                log(text);
            }
        }

        /// Logs one line per 10 percent of progress.
        private void log(String text) {
            long tenths = Long.parseLong(text.substring(0, text.indexOf('%'))) / 10;
            if (tenths > loggedTenths) {
                loggedTenths = tenths;
                LOG.log(System.Logger.Level.INFO, "Base backup: {0}", text);
            }
        }

        @Nullable String describe(String line, long nowNanos) {
            Matcher m = PROGRESS.matcher(line);
            if (!m.matches()) {
                return null;
            }
            long done = Long.parseLong(m.group(1));
            long total = Long.parseLong(m.group(2));
            if (firstKilobytes < 0) {
                firstKilobytes = done;
                firstNanos = nowNanos;
            }
            double seconds = (nowNanos - firstNanos) / 1e9;
            String text = String.format(Locale.ROOT, "%s%% of %d MB", m.group(3), total / 1024);
            if (seconds < 1 || done <= firstKilobytes) {
                return text;
            }
            double rate = (done - firstKilobytes) / seconds;
            return String.format(
                    Locale.ROOT,
                    "%s, %.1f MB/s, %.0f s left",
                    text,
                    rate / 1024,
                    Math.max(0, (total - done) / rate));
        }
    }
}
