package io.tamada.pg.config.trial;

import io.tamada.ha.model.internal.Values;
import io.tamada.pg.config.file.ConfigFiles;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.os.ScratchDirectory;
import io.tamada.pg.settings.Binaries;
import io.tamada.pg.settings.ServerConfig;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.sql.PgVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Starts a postmaster on a configuration, in a temporary directory that has a control file but no
/// data and no WAL.
///
/// The postmaster checks the parameters together, and loads the certificates, the libraries and the
/// access rules. Its startup process then fails to find the WAL directory, and it exits. No other
/// method covers this on all versions: `postgres -C` stops before these steps, single-user mode
/// skips the certificates and access rules, and the views `pg_file_settings` and
/// `pg_hba_file_rules` show only files that are already installed.
final class TrialStart {

    /// Options that isolate the trial from the running server's addresses, files, log and memory,
    /// and prevent background workers from starting. [ParameterTrial] validates the values that
    /// they override.
    private static final List<String> ISOLATION =
            List.of(
                    "listen_addresses=",
                    "port=1",
                    "bonjour=off",
                    "unix_socket_directories=.",
                    "external_pid_file=external.pid",
                    "logging_collector=off",
                    "log_destination=stderr",
                    "log_line_prefix=",
                    "log_min_messages=warning",
                    "log_error_verbosity=default",
                    "lc_messages=C",
                    "huge_pages=off",
                    "shared_buffers=1MB",
                    "wal_buffers=64kB",
                    "max_worker_processes=0",
                    "max_prepared_transactions=0",
                    "max_locks_per_transaction=10",
                    "max_pred_locks_per_transaction=10",
                    "track_activity_query_size=100");

    /// Upper limits during the trial, because each process or slot takes shared memory.
    private static final Map<String, Integer> LIMITS =
            Map.of(
                    "max_connections",
                    1000,
                    "max_wal_senders",
                    200,
                    "max_replication_slots",
                    200,
                    "autovacuum_max_workers",
                    200);

    private static final List<String> DIRECTORIES =
            List.of(
                    "base",
                    "global",
                    "pg_dynshmem",
                    "pg_notify",
                    "pg_stat",
                    "pg_stat_tmp",
                    "pg_tblspc",
                    "conf");

    private static final Pattern TLS_FILE = Pattern.compile("(?i)ssl_\\w+_(file|dir)");
    private static final Pattern RULE_LOCATION =
            Pattern.compile(
                    "line (\\d+) of configuration file \"[^\"]*conf/(pg_hba|pg_ident)\\.conf\"");

    private final ServerSettings settings;
    private final DataDirectory data;
    private final Binaries binaries;
    private final ConfigFiles files;
    private final PgVersion version;
    private final Path directory;

    /// A separate runner, because a command on the server's runner is taken as progress of the
    /// current task.
    private final CommandRunner runner = new CommandRunner();

    private TrialStart(ServerSettings settings, PgVersion version, Path directory) {
        this.settings = settings;
        this.version = version;
        this.directory = directory;
        data = new DataDirectory(settings.dataDir);
        binaries = new Binaries(() -> settings);
        files = new ConfigFiles(() -> settings, data);
    }

    /// @param version the version of the binaries, even if the data has another
    /// @param checkTls whether to run `postgres` once more to determine
    ///   [TrialOutcome.Passed#tlsOff]
    static TrialOutcome run(
            ServerSettings settings, PgVersion version, ServerConfig config, boolean checkTls)
            throws InterruptedException {
        if (!version.isKnown()) {
            return new TrialOutcome.NotRun(
                    "could not run " + new Binaries(() -> settings).path("postgres"));
        }
        try (ScratchDirectory scratch = ScratchDirectory.create("tamada-trial-")) {
            return new TrialStart(settings, version, scratch.path()).run(config, checkTls);
        } catch (IOException e) {
            return new TrialOutcome.NotRun(e.toString());
        }
    }

    private TrialOutcome run(ServerConfig config, boolean checkTls)
            throws IOException, InterruptedException {
        prepareData();
        Path hba = rules(files.hba(), "hba_file", config.hba(), config);
        Path ident = rules(files.ident(), "ident_file", config.ident(), config);
        List<String> options = new ArrayList<>(ISOLATION);
        options.addAll(
                List.of(
                        "config_file=" + writeConf(config),
                        "data_directory=" + directory,
                        "hba_file=" + hba,
                        "ident_file=" + ident));
        if (ServerConfig.hasHostsFile(version)) {
            List<String> hosts =
                    files.effectiveHosts(config).stream()
                            .map(line -> HostsLine.withPathsFrom(data.root(), line))
                            .toList();
            options.add("hosts_file=" + rules(files.hosts(), "hosts_file", hosts, config));
        }
        if (!version.atLeast(150_000)) {
            options.add("stats_temp_directory=pg_stat_tmp");
        }
        if (version.atLeast(140_000)) {
            options.add("min_dynamic_shared_memory=0");
        }
        LIMITS.forEach((name, limit) -> {
            if (Values.integer(config.parameters().get(name)).orElse(0) > limit) {
                options.add(name + "=" + limit);
            }
        });
        TrialOutcome outcome = start(options, ident);
        String perSession = sessionLibraries(config);
        if (outcome instanceof TrialOutcome.Passed && !perSession.isEmpty()) {
            // A missing session library does not prevent the start, but makes every login fail.
            // Preloading it shows whether it exists.
            options.add("shared_preload_libraries=" + perSession);
            if (start(options, ident) instanceof TrialOutcome.Failed failed
                    && failed.reason().startsWith("could not access file")) {
                outcome = failed;
            }
        }
        return switch (outcome) {
            case TrialOutcome.Failed(String reason) ->
                    new TrialOutcome.Failed(readable(reason, config));
            case TrialOutcome.Passed(List<String> warnings, boolean tlsOff) ->
                    new TrialOutcome.Passed(
                            warnings,
                            tlsOff
                                    || (checkTls
                                            && postgres(options, "-C", "ssl")
                                                    .out()
                                                    .strip()
                                                    .equals("off")));
            case TrialOutcome.NotRun _ -> outcome;
        };
    }

    private CommandResult postgres(List<String> options, String... first)
            throws InterruptedException {
        return runner.run(
                Command.of(program("postgres"))
                        .plus(List.of(first))
                        .plus(List.of("-D", directory.toString()))
                        .plus(options.stream().map(option -> "--" + option).toList())
                        .in(directory),
                Binaries.SHORT_TIMEOUT);
    }

    private TrialOutcome start(List<String> options, Path ident) throws InterruptedException {
        CommandResult result = postgres(options);
        return result.exitCode() < 0
                ? new TrialOutcome.NotRun(result.problem("postgres"))
                : TrialOutcome.parse(result.err(), result.exitCode(), ident.toString());
    }

    /// Returns a program's path, made absolute because `bin_dir` may be relative to the agent's
    /// working directory.
    private String program(String name) {
        String path = binaries.path(name);
        return path.contains("/") ? Path.of(path).toAbsolutePath().toString() : path;
    }

    private void prepareData() throws IOException, InterruptedException {
        for (String name : DIRECTORIES) {
            Files.createDirectory(directory.resolve(name));
        }
        Files.writeString(directory.resolve("PG_VERSION"), version.majorText() + "\n");
        if (data.version().major() == version.major()) {
            Files.copy(data.file("global/pg_control"), directory.resolve("global/pg_control"));
        } else {
            createControlFile();
        }
        if (data.hasData()) {
            // The other files may be certificates, which have relative paths by default.
            List<Path> others = new ArrayList<>(data.foreignEntries());
            others.add(data.file("postgresql.auto.conf"));
            others.removeIf(file -> !Files.isRegularFile(file));
            link(others, directory);
        }
        if (Files.isDirectory(settings.configDir)) {
            // Access rules may include the files next to them.
            link(DataDirectory.entries(settings.configDir), directory.resolve("conf"));
        }
    }

    private static void link(List<Path> files, Path into) throws IOException {
        for (Path file : files) {
            Path link = into.resolve(file.getFileName());
            if (!Files.exists(link, LinkOption.NOFOLLOW_LINKS)) {
                Files.createSymbolicLink(link, file);
            }
        }
    }

    /// Creates a control file with `pg_resetwal`, which fills an empty one with the defaults of its
    /// build.
    private void createControlFile() throws IOException, InterruptedException {
        boolean modern = version.atLeast(100_000);
        Path wal = directory.resolve(modern ? "pg_wal" : "pg_xlog");
        Files.createDirectories(wal.resolve("archive_status"));
        Files.createDirectories(wal.resolve("summaries"));
        Files.createFile(directory.resolve("global/pg_control"));
        String program = modern ? "pg_resetwal" : "pg_resetxlog";
        CommandResult result =
                runner.run(
                        Command.of(program(program), "-f", "-D", directory.toString()),
                        Binaries.SHORT_TIMEOUT);
        if (!result.succeeded()) {
            throw new IOException(result.problem(program));
        }
        Files.move(wal, directory.resolve("unused"));
    }

    private Path writeConf(ServerConfig config) throws IOException {
        Map<String, String> values = new TreeMap<>(config.parameters());
        values.replaceAll((name, value) ->
                TLS_FILE.matcher(name).matches() && !value.isEmpty() && !value.startsWith("/")
                        ? data.root() + "/" + value
                        : value);
        StringBuilder text = new StringBuilder();
        Path base = files.included(config.customConf());
        if (base != null) {
            text.append("include ").append(ConfigFiles.quoted(base.toString())).append('\n');
        }
        values.forEach((name, value) -> ConfigFiles.appendSetting(text, name, value));
        return Files.writeString(directory.resolve("trial.conf"), text);
    }

    /// Returns the file with the rules that the server would read.
    private Path rules(
            Path own, String parameter, @Nullable List<String> lines, ServerConfig config)
            throws IOException {
        Path real = Path.of(config.parameters().getOrDefault(parameter, own.toString()));
        if (!real.equals(own) || (lines == null && Files.exists(own))) {
            return real;
        }
        Path file = directory.resolve("conf").resolve(own.getFileName());
        // Remove the symbolic link first, so that the real file is not overwritten.
        Files.deleteIfExists(file);
        return Files.writeString(file, lines == null ? "" : String.join("\n", lines) + "\n");
    }

    private static String sessionLibraries(ServerConfig config) {
        Stream<String> plugins =
                names(config, "local_preload_libraries")
                        .map(name -> name.contains("/") ? name : "$libdir/plugins/" + name);
        return Stream.concat(names(config, "session_preload_libraries"), plugins)
                .map(name -> "\"" + name + "\"")
                .collect(Collectors.joining(","));
    }

    private static Stream<String> names(ServerConfig config, String parameter) {
        return Stream.of(config.parameters().getOrDefault(parameter, "").split(","))
                .map(name -> name.replace("\"", "").strip())
                .filter(name -> !name.isEmpty());
    }

    /// Quotes the rules that a message refers to, and hides the temporary directory.
    private String readable(String reason, ServerConfig config) {
        String quoted =
                RULE_LOCATION
                        .matcher(reason)
                        .replaceAll(m -> {
                            List<String> rules =
                                    m.group(2).equals(ServerConfig.HBA)
                                            ? config.hba()
                                            : config.ident();
                            String line =
                                    rules == null
                                            ? ""
                                            : String.join("\n", rules)
                                                    .lines()
                                                    .skip(Long.parseLong(m.group(1)) - 1)
                                                    .findFirst()
                                                    .orElse("");
                            return Matcher.quoteReplacement(
                                    "line " + m.group(1) + ": " + LockOuts.maskSecrets(line));
                        });
        return quoted.replace(directory + "/conf/", "").replace(directory + "/", "");
    }
}
