package io.tamada.node.doctor;

import static io.tamada.pg.format.Programs.checkMajorVersion;

import io.tamada.configuration.Diagnostic;
import io.tamada.configuration.LocalConfiguration;
import io.tamada.configuration.keys.PostgresKeys;
import io.tamada.ha.limits.PostgresVersions;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Finding;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.settings.BootstrapSettings;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.settings.ShellWords;
import io.tamada.pg.sql.PgVersion;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks the PostgreSQL executables, and the commands in the configuration.
public final class ProgramsCheck implements HostCheck {

    /// The executables without which the agent does not start. The others are needed only to create
    /// or repair a data directory.
    private static final List<String> ESSENTIAL = List.of("postgres", "pg_ctl", "pg_controldata");

    ProgramsCheck() {}

    @Override
    public List<Finding> run(DiagnosticContext context) throws InterruptedException {
        List<Finding> found = new ArrayList<>();
        Programs programs = new Programs(context.local(), context.environment());
        checkVersions(context, programs, found);
        checkCommands(context, programs, found);
        return found;
    }

    /// Returns the finding of the preflight checks if an executable is missing.
    public static Optional<Diagnostic> missingExecutables(
            LocalConfiguration local, Programs programs) {
        List<String> absent =
                Stream.of(
                                "postgres",
                                "pg_ctl",
                                "initdb",
                                "pg_controldata",
                                "pg_basebackup",
                                "pg_rewind")
                        .filter(program ->
                                !program.equals("pg_rewind")
                                        || local.flag(
                                                PostgresKeys.USE_PG_REWIND.defaultValue(),
                                                PostgresKeys.USE_PG_REWIND.path()))
                        .filter(program -> programs.find(program) == null)
                        .toList();
        if (absent.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                new Diagnostic(
                        absent.stream().anyMatch(ESSENTIAL::contains)
                                ? Diagnostic.Severity.REFUSED
                                : Diagnostic.Severity.INVALID,
                        local.locationOf("postgresql", "bin_dir"),
                        "postgresql.bin_dir",
                        "the PostgreSQL executables %s were not found in %s; install PostgreSQL, or set bin_dir to the directory that contains them (Debian: /usr/lib/postgresql/VERSION/bin)"
                                .formatted(
                                        String.join(
                                                ", ",
                                                absent.stream().map(programs::nameOf).toList()),
                                        programs.directory().isBlank()
                                                ? "PATH"
                                                : "'" + programs.directory() + "'")));
    }

    private static void checkVersions(
            DiagnosticContext context, Programs programs, List<Finding> found)
            throws InterruptedException {
        Path server = programs.find("postgres");
        if (server == null) {
            return;
        }
        PgVersion version = programs.version(server);
        if (!version.isKnown()) {
            found.add(
                    Topic.PROGRAMS.problem(
                            server + " --version did not report a PostgreSQL version",
                            "the file cannot be run or is not PostgreSQL, so the server cannot be started",
                            "run it manually to see the error, or correct postgresql.bin_dir"));
            return;
        }
        if (version.atLeast((PostgresVersions.NEWEST + 1) * 10_000)) {
            found.add(
                    Topic.PROGRAMS.warning(
                            server
                                    + " is PostgreSQL "
                                    + version.majorText()
                                    + ", and this release knows versions up to "
                                    + PostgresVersions.NEWEST,
                            "it has not been tested with this version, and refuses a major upgrade to it",
                            "upgrade Tamada"));
        }

        for (String name :
                List.of("pg_ctl", "initdb", "pg_controldata", "pg_basebackup", "pg_rewind")) {
            Path program = programs.find(name);
            PgVersion own = program == null ? PgVersion.UNKNOWN : programs.version(program);
            if (own.isKnown() && own.major() != version.major()) {
                found.add(
                        Topic.PROGRAMS.problem(
                                "%s is version %s, but %s is version %s"
                                        .formatted(
                                                program,
                                                own.majorText(),
                                                server,
                                                version.majorText()),
                                "executables of another major version reject the data directory when they are needed",
                                "set postgresql.bin_dir to a directory with the executables of one version"));
            }
        }
        ServerSettings settings = context.settings();
        if (settings != null && settings.repair.useRewind() && programs.find("pg_rewind") == null) {
            found.add(
                    Topic.PROGRAMS.problem(
                            "pg_rewind was not found next to "
                                    + server
                                    + ", but use_pg_rewind is on",
                            "a former primary with diverged WAL must be reinitialized to rejoin the cluster",
                            "install it (it is part of the server package), or set use_pg_rewind to false"));
        }
        String why = "PostgreSQL starts only from a data directory of the same major version";
        checkMajorVersion(new DataDirectory(context.dataDir()), version)
                .map(other -> Topic.DATA_DIRECTORY.problem(other.message(), why, other.remedy()))
                .ifPresent(found::add);
    }

    private static void checkCommands(
            DiagnosticContext context, Programs programs, List<Finding> found) {
        ConfigDocument postgresql = context.postgresql();
        Map<String, @Nullable Object> commands = new LinkedHashMap<>();
        if (postgresql.at("callbacks") instanceof Map<?, ?> callbacks) {
            callbacks.forEach(
                    (event, command) -> commands.put("postgresql.callbacks." + event, command));
        }
        for (String key : List.of("pre_promote", "before_stop")) {
            commands.put("postgresql." + key, postgresql.at(key));
        }
        if (postgresql.at("create_replica_methods") instanceof List<?> methods) {
            for (Object method : methods) {
                String name = String.valueOf(method);
                if (!name.equals("basebackup")) {
                    Object command =
                            Objects.requireNonNullElse(postgresql.at(name, "command"), name);
                    commands.put("postgresql." + name + ".command", command);
                }
            }
        }
        ServerSettings settings = context.settings();
        if (settings != null && context.mayBootstrap()) {
            BootstrapSettings.Custom method = settings.bootstrap.custom();
            if (method != null) {
                commands.put("bootstrap." + method.name() + ".command", method.command());
            }
            commands.put("bootstrap.post_bootstrap", settings.bootstrap.postCommand());
        }
        commands.forEach((setting, command) -> checkCommand(programs, setting, command, found));
    }

    private static void checkCommand(
            Programs programs, String setting, @Nullable Object value, List<Finding> found) {
        if (value == null || value.toString().isBlank()) {
            return;
        }
        String program;
        try {
            program = ShellWords.split(value.toString()).getFirst();
        } catch (IllegalArgumentException _) {
            // The validation reports it.
            return;
        }
        if (programs.canRun(program)) {
            return;
        }
        found.add(
                Topic.PROGRAMS.problem(
                        "%s: '%s' was not found or is not executable by this user"
                                .formatted(setting, program),
                        "the command fails when the agent needs it",
                        "correct the path, or make it executable (chmod +x)"));
    }
}
