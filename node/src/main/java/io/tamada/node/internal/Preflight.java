package io.tamada.node.internal;

import io.tamada.configuration.Diagnostic;
import io.tamada.configuration.HostPort;
import io.tamada.configuration.LocalConfiguration;
import io.tamada.configuration.keys.PostgresKeys;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.internal.Errors;
import io.tamada.node.doctor.DataDirectoryCheck;
import io.tamada.node.doctor.Programs;
import io.tamada.node.pooler.PoolerSettings;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.os.ServerIdentity;
import io.tamada.pg.os.ServerRecord;
import io.tamada.pg.server.RunningPostmaster;
import io.tamada.rest.RestSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Checks that this host can run the configuration, before anything is created or changed.
///
/// Only what would certainly fail later is fatal. Each finding includes a fix.
final class Preflight {

    private static final Duration PROGRAM_TIMEOUT = Duration.ofSeconds(5);

    /// The executables without which the agent does not start. The others are needed only to create
    /// or repair a data directory.
    private static final List<String> ESSENTIAL = List.of("postgres", "pg_ctl", "pg_controldata");

    private final LocalConfiguration configuration;
    private final Programs programs;
    private final Path dataDir;
    private final List<Diagnostic> findings = new ArrayList<>();

    /// Creates the checks for a configuration.
    ///
    /// @param environment the process environment
    Preflight(LocalConfiguration configuration, Map<String, String> environment) {
        this.configuration = configuration;
        this.dataDir = configuration.dataDir();
        this.programs = new Programs(configuration, environment);
    }

    /// Runs all checks except those of the ports and the operating system user.
    List<Diagnostic> checkFiles() {
        checkSections();
        int first = findings.size();
        DataDirectoryCheck.accessProblem(dataDir)
                .ifPresent(problem -> report(true, problem, "postgresql", "data_dir"));
        checkExecutables();
        checkSocketDirectories();
        if (findings.size() > first && ServerRecord.isRunning(dataDir)) {
            // These findings prevent only the next start of PostgreSQL. The running server still
            // needs an agent, so they are not fatal.
            findings.subList(first, findings.size())
                    .replaceAll(found -> found.as(Diagnostic.Severity.INVALID));
        }
        checkLogDirectory();
        return List.copyOf(findings);
    }

    /// Checks that the listen ports are free. A postmaster of this data directory may already use
    /// its port.
    List<Diagnostic> checkPorts() {
        int first = findings.size();
        checkPort("restapi", "listen");
        if (!ServerRecord.isRunning(dataDir)
                && OsProcess.workingIn(dataDir, ServerIdentity.PROGRAMS).isEmpty()
                && RunningPostmaster.of(dataDir).isEmpty()) {
            checkPort("postgresql", "listen");
        }
        configuration
                .dcsListenSetting()
                .ifPresent(key -> checkPort(configuration.dcsSection(), key));
        return findings.subList(first, findings.size());
    }

    /// Lets each component validate its section, which finds errors that involve several values.
    private void checkSections() {
        // Invalid dynamic settings have already been reported, and are ignored.
        ClusterSettings first =
                ClusterSettings.of(
                        configuration.interpretDynamic(
                                configuration.initialDynamicConfig(), new ArrayList<>()));
        checkSection("postgresql", () -> new LiveSettings(configuration).postgres(first));
        checkSection(
                "pgbouncer",
                () -> PoolerSettings.of(configuration.document().section("pgbouncer")));
        checkSection("restapi", () -> RestSettings.of(configuration.document().section("restapi")));
    }

    private void checkSection(String section, Runnable parser) {
        try {
            parser.run();
        } catch (IllegalArgumentException e) {
            findings.add(configuration.toDiagnostic(section, Errors.text(e)));
        }
    }

    private void checkExecutables() {
        List<String> absent =
                new ArrayList<>(
                        List.of("postgres", "pg_ctl", "initdb", "pg_controldata", "pg_basebackup"));
        var useRewind = PostgresKeys.USE_PG_REWIND;
        if (configuration.flag(useRewind.defaultValue(), useRewind.path())) {
            absent.add("pg_rewind");
        }
        absent.removeIf(program -> programs.find(program) != null);
        if (!absent.isEmpty()) {
            String names = String.join(", ", absent.stream().map(programs::nameOf).toList());
            String directory = programs.directory();
            String problem =
                    "the PostgreSQL executables %s were not found in %s; install PostgreSQL, or set bin_dir to the directory that contains them (Debian: /usr/lib/postgresql/VERSION/bin)"
                            .formatted(names, directory.isBlank() ? "PATH" : "'" + directory + "'");
            report(absent.stream().anyMatch(ESSENTIAL::contains), problem, "postgresql", "bin_dir");
        }
    }

    /// Checks that the socket directories are writable. A new server exits immediately if it cannot
    /// create its socket. An existing server may set another directory in its own configuration
    /// files.
    private void checkSocketDirectories() {
        String[] setting = {"postgresql", "parameters", "unix_socket_directories"};
        Object given = configuration.document().at(setting);
        // The dynamic configuration of an existing cluster may have changed since bootstrap.dcs.
        boolean certain = given != null || !Files.exists(dataDir.resolve("PG_VERSION"));
        if (given == null) {
            given = configuration.initialDynamicConfig().at(setting);
        }
        boolean runsInitdb = configuration.mayInitialize() && text("bootstrap", "method") == null;
        if (given == null && runsInitdb && !Files.exists(dataDir)) {
            given = defaultSocketDirectories();
        }
        for (String each : given == null ? new String[0] : given.toString().split(",")) {
            Path directory = Path.of(each.strip());
            if (directory.isAbsolute()
                    && Files.isDirectory(directory)
                    && !Files.isWritable(directory)) {
                String problem =
                        "%s cannot write to '%s', where PostgreSQL creates its socket; specify a directory that this user can write to"
                                .formatted(user(), directory);
                report(certain, problem, setting);
            }
        }
    }

    /// Returns the compiled-in default, or null if `postgres` does not report it.
    private @Nullable String defaultSocketDirectories() {
        Path server = programs.find("postgres");
        if (server == null) {
            return null;
        }
        try {
            return new CommandRunner()
                    .run(Command.of(server.toString(), "--describe-config"), PROGRAM_TIMEOUT)
                    .out()
                    .lines()
                    .map(line -> line.split("\t", -1))
                    .filter(cells -> cells.length > 4 && cells[0].equals("unix_socket_directories"))
                    .map(cells -> cells[4])
                    .findFirst()
                    .orElse(null);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return null;
        }
    }

    private void checkLogDirectory() {
        String directory = text("log", "dir");
        if (directory != null && !directory.isBlank()) {
            Path path = Path.of(directory);
            if (!Files.isDirectory(path) || !Files.isWritable(path)) {
                String problem =
                        "'%s' is not a directory that %s can write to; create it or change its permissions"
                                .formatted(directory, user());
                report(true, problem, "log", "dir");
            }
        }
    }

    private void checkPort(String... path) {
        String address = text(path);
        HostPort parsed = address == null ? null : HostPort.parse(address, 5432).orElse(null);
        if (parsed == null) {
            return;
        }
        List<String> problems = PortProbe.problems(parsed);
        // PostgreSQL starts as long as it can listen on one of its addresses.
        boolean none = parsed.isWildcard() || problems.size() == parsed.hosts().size();
        problems.forEach(problem -> report(none, problem, path));
    }

    private @Nullable String text(String... path) {
        Object value = configuration.document().at(path);
        return value == null ? null : value.toString();
    }

    private static String user() {
        return "user '" + System.getProperty("user.name", "?") + "'";
    }

    /// Adds a finding.
    ///
    /// @param fatal false for a finding that fails validation but is only a warning at startup
    private void report(boolean fatal, String text, String... path) {
        var severity = fatal ? Diagnostic.Severity.REFUSED : Diagnostic.Severity.INVALID;
        String setting = String.join(".", path);
        findings.add(new Diagnostic(severity, configuration.locationOf(path), setting, text));
    }
}
