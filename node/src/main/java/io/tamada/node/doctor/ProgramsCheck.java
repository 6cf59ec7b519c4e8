package io.tamada.node.doctor;

import io.tamada.configuration.Diagnostic;
import io.tamada.configuration.LocalConfiguration;
import io.tamada.configuration.keys.PostgresKeys;
import io.tamada.ha.limits.PostgresVersions;
import io.tamada.ha.model.Finding;
import io.tamada.pg.settings.ShellWords;
import io.tamada.pg.sql.PgVersion;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks the PostgreSQL executables and the commands in the configuration.
final class ProgramsCheck implements Check {

    /// The executables without which the agent does not start. The others are needed only to create
    /// or repair a data directory.
    private static final List<String> ESSENTIAL = List.of("postgres", "pg_ctl", "pg_controldata");

    @Override
    public List<Finding> examine(DiagnosticContext context) throws InterruptedException {
        List<Finding> found = new ArrayList<>();
        checkVersions(context, found);
        checkCommands(context, found);
        return found;
    }

    static Optional<Diagnostic> missingExecutables(LocalConfiguration local, Programs programs) {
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

    private static void checkVersions(DiagnosticContext context, List<Finding> found)
            throws InterruptedException {
        Programs programs = new Programs(context);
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

        for (String name : List.of("pg_ctl", "initdb", "pg_controldata", "pg_basebackup")) {
            checkSameVersion(programs, name, server, version, found);
        }
        if (context.isOn(PostgresKeys.USE_PG_REWIND)) {
            if (programs.find("pg_rewind") == null) {
                found.add(
                        Topic.PROGRAMS.problem(
                                "pg_rewind was not found next to "
                                        + server
                                        + ", but use_pg_rewind is on",
                                "a former primary with diverged WAL must be reinitialized to rejoin the cluster",
                                "install it (it is part of the server package), or set use_pg_rewind to false"));
            } else {
                checkSameVersion(programs, "pg_rewind", server, version, found);
            }
        }
    }

    private static void checkSameVersion(
            Programs programs, String name, Path server, PgVersion version, List<Finding> found)
            throws InterruptedException {
        Path program = programs.find(name);
        PgVersion own = program == null ? PgVersion.UNKNOWN : programs.version(program);
        if (own.isKnown() && own.major() != version.major()) {
            found.add(
                    Topic.PROGRAMS.problem(
                            program
                                    + " is version "
                                    + own.majorText()
                                    + ", but "
                                    + server
                                    + " is version "
                                    + version.majorText(),
                            "executables of another major version reject the data directory when they are needed",
                            "set postgresql.bin_dir to a directory with the executables of one version"));
        }
    }

    private static void checkCommands(DiagnosticContext context, List<Finding> found) {
        if (context.postgresql().at("callbacks") instanceof Map<?, ?> callbacks) {
            callbacks.forEach((event, command) ->
                    checkCommand(
                            context,
                            "postgresql.callbacks." + event,
                            command,
                            "the callback will not run when its event occurs",
                            found));
        }
        for (String key : List.of("pre_promote", "before_stop")) {
            checkCommand(
                    context,
                    "postgresql." + key,
                    context.postgresql().at(key),
                    key.equals("pre_promote")
                            ? "a promotion is canceled if this command fails"
                            : "the command will not run before PostgreSQL stops",
                    found);
        }
        if (context.postgresql().at("create_replica_methods") instanceof List<?> methods) {
            methods.stream()
                    .map(String::valueOf)
                    .filter(method -> !method.equals("basebackup"))
                    .forEach(method ->
                            checkCommand(
                                    context,
                                    "postgresql." + method + ".command",
                                    context.postgresql().at(method, "command") == null
                                            ? method
                                            : context.postgresql().at(method, "command"),
                                    "a replica cannot be created with this method",
                                    found));
        }
        for (String key : List.of("post_bootstrap", "post_init")) {
            checkCommand(
                    context,
                    "bootstrap." + key,
                    context.local().document().at("bootstrap", key),
                    "the bootstrap is canceled and the new cluster is discarded if this command fails",
                    found);
        }
        String method = context.text("bootstrap", "method");
        if (method != null) {
            checkCommand(
                    context,
                    "bootstrap." + method + ".command",
                    context.local().document().at("bootstrap", method, "command"),
                    "the cluster cannot be bootstrapped without this command",
                    found);
        }
    }

    private static void checkCommand(
            DiagnosticContext context,
            String setting,
            @Nullable Object value,
            String why,
            List<Finding> found) {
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
        if (new Programs(context).canRun(program)) {
            return;
        }
        found.add(
                Topic.PROGRAMS.problem(
                        setting
                                + ": '"
                                + program
                                + "' was not found or is not executable by this user",
                        why,
                        "correct the path, or make it executable (chmod +x)"));
    }
}
