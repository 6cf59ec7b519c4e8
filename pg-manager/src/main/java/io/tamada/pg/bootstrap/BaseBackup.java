package io.tamada.pg.bootstrap;

import io.tamada.ha.port.TaskProgress;
import io.tamada.pg.config.ProgramOptions;
import io.tamada.pg.process.Command;
import io.tamada.pg.process.CommandResult;
import io.tamada.pg.process.CommandRunner;
import io.tamada.pg.server.PostgresInstance;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import io.tamada.pg.sql.ToolLogin;
import io.tamada.pg.storage.Intent;
import io.tamada.pg.storage.PgVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A copy of a running server by `pg_basebackup`.
public final class BaseBackup {

    private static final System.Logger LOG = System.getLogger(BaseBackup.class.getName());
    private static final int ATTEMPTS = 2;
    private static final Duration PAUSE = Duration.ofSeconds(5);

    /// A server that was stopped here a moment ago may still have its sender.
    private static final Duration MOMENT = Duration.ofSeconds(1);

    private static final Duration ANSWER_MAX = Duration.ofSeconds(30);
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

    /// Replaces the data once it is known that the source lets it be copied.
    ///
    /// @return null when it worked, else why not: the data is as it was, or the directory is empty
    @Nullable String run(
            PostgresInstance site,
            ServerAddress source,
            ProgramOptions options,
            DataReplacement replacement,
            TaskProgress progress)
            throws IOException, InterruptedException {
        String refusal = refusal(site, source, options, replacement.intent());
        if (refusal != null) {
            return refusal;
        }
        try {
            return copy(site, source, options, replacement, progress);
        } catch (InterruptedException e) {
            replacement.abandon("the base backup was cancelled half-way");
            throw e;
        }
    }

    private static @Nullable String copy(
            PostgresInstance site,
            ServerAddress source,
            ProgramOptions options,
            DataReplacement replacement,
            TaskProgress progress)
            throws IOException, InterruptedException {
        String problem = "";
        BackupLayout layout = BackupLayout.of(site, source, options, replacement.intent());
        for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
            if (attempt > 1) {
                Thread.sleep(PAUSE);
            }
            replacement.start(
                    layout.walDirectories(),
                    layout.tablespaces(),
                    "a base backup of " + source.urlForm() + " replaces it");
            CommandResult result = attempt(site, source, options, layout, progress);
            if (result.succeeded()) {

                return null;
            }
            problem = result.problem("base backup of " + source.urlForm());
            LOG.log(System.Logger.Level.WARNING, problem);
        }
        replacement.abandon("the base backup did not finish");
        return problem;
    }

    /// Asks for a base backup while the old data is still there.
    ///
    /// @return null when it can begin, or there is nothing to lose; else why not
    @Nullable String refusal(
            PostgresInstance site, ServerAddress source, ProgramOptions options, Intent intent)
            throws IOException, InterruptedException {
        String missing = site.binaries.missing("pg_basebackup");
        if (missing != null || site.data.isEmpty()) {
            return missing;
        }
        String occupied =
                BackupLayout.of(site, source, options, intent).obstacle(site.data.root(), intent);
        if (occupied != null) {
            return occupied + "; the data is kept as it is";
        }
        String problem = null;
        for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
            if (attempt > 1) {
                Thread.sleep(MOMENT);
            }
            // In this order: the program's own sender would still be counted.
            problem = lacking(site, source, options);
            if (problem == null) {
                problem = connect(site, source, options);
            }
            if (problem == null) {
                return null;
            }
        }
        return problem + "; the data is kept as it is";
    }

    /// The program itself connects, by all its options, and then finds that the directory it should
    /// fill is not empty. Before PostgreSQL 11 it looks at the directory first.
    private static @Nullable String connect(
            PostgresInstance site, ServerAddress source, ProgramOptions options)
            throws IOException, InterruptedException {
        try (ToolLogin login =
                ToolLogin.to(site, source, site.settings.replication, site.settings.database)) {
            Command command =
                    Command.of(arguments(site, login.directory(), login.conninfo(), options))
                            .with(login.environment())
                            .with("LC_ALL", "C");
            CommandResult result = site.runner.run(command, ANSWER_MAX);
            return result.err().contains("exists but is not empty")
                    ? null
                    : result.problem("base backup of " + source.urlForm());
        }
    }

    /// What of the source a base backup would lack: two senders, one of them for the WAL, and a
    /// slot that keeps the WAL until then. That of the server here will be free.
    private static @Nullable String lacking(
            PostgresInstance site, ServerAddress source, ProgramOptions options) {
        boolean ownSlot =
                site.data.version().atLeast(100_000)
                        && !options.has("no-slot")
                        && !options.has("slot");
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
                                + " THEN 'max_replication_slots' END)",
                        Sql.literal(site.settings.name.value()),
                        ownSlot ? 1 : 0);
        try (Connection connection = Sql.open(SourceCheck.target(site, source))) {
            String lacking = Sql.one(connection, query);
            return lacking == null || lacking.isEmpty()
                    ? null
                    : source.urlForm()
                            + " has no room for a base backup: raise its "
                            + lacking
                            + ", or end what uses them up";
        } catch (SQLException e) {
            LOG.log(
                    System.Logger.Level.DEBUG,
                    "The source does not tell what room it has: {0}",
                    Sql.problem(e));
            return null;
        }
    }

    private static CommandResult attempt(
            PostgresInstance site,
            ServerAddress source,
            ProgramOptions options,
            BackupLayout layout,
            TaskProgress progress)
            throws IOException, InterruptedException {
        try (ToolLogin login =
                ToolLogin.to(site, source, site.settings.replication, site.settings.database)) {
            Command command =
                    Command.of(arguments(site, site.data.root(), login.conninfo(), options))
                            .plus(layout.arguments())
                            .with(login.environment())
                            .with("LC_ALL", "C")
                            .tellingLines(new Meter(progress)::line);
            return site.runner.run(command, CommandRunner.UNLIMITED);
        }
    }

    private static List<String> arguments(
            PostgresInstance site, Path into, String conninfo, ProgramOptions options)
            throws InterruptedException {
        PgVersion version = site.version();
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
                                "postgresql.basebackup: option {0} can''t be given: left out",
                                name));
        List<String> argv =
                new ArrayList<>(
                        List.of(
                                site.binaries.path("pg_basebackup"),
                                "--pgdata=" + into,
                                version.atLeast(100_000)
                                        ? "--wal-method=stream"
                                        : "--xlog-method=stream",
                                "--dbname=" + conninfo));
        if (!options.has("progress") && !options.has("no-estimate-size")) {
            argv.add("--progress");
        }
        if (!options.has("checkpoint")) {
            // A replica is wanted now; `checkpoint: spread` in the options spares a busy primary.
            argv.add("--checkpoint=fast");
        }
        argv.addAll(options.arguments(except));
        return argv;
    }

    /// Turns the program's progress lines into a sentence with percent, rate and what remains.
    public static final class Meter {
        private final TaskProgress progress;
        private long firstKilobytes = -1;
        private long firstNanos;
        private long loggedTenths;
        private String last = "";

        public Meter(TaskProgress progress) {
            this.progress = progress;
        }

        void line(String line) {
            String text = sentence(line, System.nanoTime());
            if (text != null && !text.equals(last)) {
                last = text;
                progress.detail(text);
                log(text);
            }
        }

        /// A line for every tenth of the way, however long it takes.
        private void log(String text) {
            long tenths = Long.parseLong(text.substring(0, text.indexOf('%'))) / 10;
            if (tenths > loggedTenths) {
                loggedTenths = tenths;
                LOG.log(System.Logger.Level.INFO, "Base backup: {0}", text);
            }
        }

        public @Nullable String sentence(String line, long nowNanos) {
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
