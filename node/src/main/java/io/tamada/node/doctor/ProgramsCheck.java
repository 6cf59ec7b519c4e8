package io.tamada.node.doctor;

import static io.tamada.pg.format.Programs.checkMajorVersion;

import io.tamada.ha.limits.PostgresVersions;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Finding;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.settings.BootstrapSettings;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.settings.ShellWords;
import io.tamada.pg.sql.PgVersion;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Checks the PostgreSQL executables, and the commands in the configuration.
final class ProgramsCheck implements HostCheck {

    @Override
    public List<Finding> run(DiagnosticContext context) throws InterruptedException {
        CheckReport report = new CheckReport("programs");
        Programs programs = new Programs(context.local(), context.environment());
        checkVersions(context, programs, report);
        checkCommands(context, programs, report);
        return report.findings();
    }

    private static void checkVersions(
            DiagnosticContext context, Programs programs, CheckReport report)
            throws InterruptedException {
        Path server = programs.find("postgres");
        if (server == null) {
            return;
        }
        PgVersion version = programs.version(server);
        if (!version.isKnown()) {
            report.problem(
                    server + " --version did not report a PostgreSQL version",
                    "the file cannot be run or is not PostgreSQL, so the server cannot be started",
                    "run it manually to see the error, or correct postgresql.bin_dir");
            return;
        }
        if (version.atLeast((PostgresVersions.NEWEST + 1) * 10_000)) {
            report.warning(
                    "%s is PostgreSQL %s, and this release knows versions up to %s"
                            .formatted(server, version.majorText(), PostgresVersions.NEWEST),
                    "it has not been tested with this version, and refuses a major upgrade to it",
                    "upgrade Tamada");
        }

        for (String name :
                List.of("pg_ctl", "initdb", "pg_controldata", "pg_basebackup", "pg_rewind")) {
            Path program = programs.find(name);
            PgVersion own = program == null ? PgVersion.UNKNOWN : programs.version(program);
            if (own.isKnown() && own.major() != version.major()) {
                report.problem(
                        "%s is version %s, but %s is version %s"
                                .formatted(program, own.majorText(), server, version.majorText()),
                        "executables of another major version reject the data directory when they are needed",
                        "set postgresql.bin_dir to a directory with the executables of one version");
            }
        }
        ServerSettings settings = context.settings();
        if (settings != null && settings.repair.useRewind() && programs.find("pg_rewind") == null) {
            report.problem(
                    "pg_rewind was not found next to " + server + ", but use_pg_rewind is on",
                    "a former primary with diverged WAL must be reinitialized to rejoin the cluster",
                    "install it (it is part of the server package), or set use_pg_rewind to false");
        }
        String why = "PostgreSQL starts only from a data directory of the same major version";
        CheckReport ofData = report.under(DataDirectoryCheck.TOPIC);
        checkMajorVersion(new DataDirectory(context.dataDir()), version)
                .ifPresent(other -> ofData.problem(other.message(), why, other.remedy()));
    }

    private static void checkCommands(
            DiagnosticContext context, Programs programs, CheckReport report) {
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
                    Object given = postgresql.at(name, "command");
                    commands.put("postgresql." + name + ".command", given == null ? name : given);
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
        commands.forEach((setting, command) -> checkCommand(programs, setting, command, report));
    }

    private static void checkCommand(
            Programs programs, String setting, @Nullable Object value, CheckReport report) {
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
        if (!programs.canRun(program)) {
            report.problem(
                    setting + ": '" + program + "' was not found or is not executable by this user",
                    "the command fails when the agent needs it",
                    "correct the path, or make it executable (chmod +x)");
        }
    }
}
