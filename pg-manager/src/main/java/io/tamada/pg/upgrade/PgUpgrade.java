package io.tamada.pg.upgrade;

import io.tamada.pg.config.file.ConfigFiles;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.login.Logins;
import io.tamada.pg.login.ToolLogin;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.os.FileTrees;
import io.tamada.pg.os.ScratchDirectory;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.SessionOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Runs `pg_upgrade --link`. Its servers listen only on a socket in a private directory.
final class PgUpgrade {

    private static final System.Logger LOG = System.getLogger(PgUpgrade.class.getName());
    private static final String OUTPUT = "pg_upgrade_output.d";
    private static final int JOBS_MAX = 8;
    private static final int LINES_MAX = 12;

    /// Disables background workers, because `pg_upgrade` does not stop those of extensions. It
    /// reads the next transaction ID before it starts the old server, so what they write would
    /// corrupt the new data.
    private static final String NO_WORKERS = "-c max_worker_processes=0";

    private final ServerSettings settings;
    private final Logins logins;
    private final DataDirectory data;
    private final Path oldBinDir;
    private final Installation programs;
    private final Path next;
    private final String user;

    /// @param next the empty new cluster
    /// @param user the role that owns the system catalogs
    PgUpgrade(
            ServerSettings settings,
            Logins logins,
            Path oldBinDir,
            Installation programs,
            Path next,
            String user) {
        this.settings = settings;
        this.logins = logins;
        data = new DataDirectory(settings.dataDir);
        this.oldBinDir = oldBinDir;
        this.programs = programs;
        this.next = next;
        this.user = user;
    }

    /// Runs `pg_upgrade --check` against the running server.
    ///
    /// @return the warnings, which do not prevent the upgrade
    List<UpgradeWarning> check() throws IOException, InterruptedException {
        ServerAddress address = logins.localAddress(true);
        // The new server gets the next port, because both numbers must differ.
        int port = address.firstPort();
        try (ToolLogin login = logins.forTool(address, settings.superuser, settings.database)) {
            return run(
                    command(
                                    login.directory(),
                                    "--check",
                                    "--old-port=" + port,
                                    "--new-port=" + (port % 65_535 + 1))
                            .with(login.environment()));
        }
    }

    /// Converts the stopped server. Nothing but its control file and its WAL changes. The caller
    /// must flush the result: `pg_upgrade` runs the new server with `fsync=off` even after its own
    /// flush.
    void convert() throws IOException, InterruptedException {
        // The options pass through a shell, so they name only files with plain names.
        try (ScratchDirectory scratch = ScratchDirectory.create("tamada-")) {
            Path directory = scratch.path();
            Path hba = Files.writeString(directory.resolve("pg_hba.conf"), "local all all trust\n");
            Path conf =
                    Files.writeString(
                            directory.resolve("postgresql.conf"),
                            "include "
                                    + ConfigFiles.quoted(
                                            new ConfigFiles(() -> settings, data).conf().toString())
                                    + "\n");
            // Without a command the server keeps its WAL, and its shutdowns wait for no archiver.
            String noArchiver =
                    " -c archive_command="
                            + (data.version().atLeast(150_000) ? " -c archive_library=" : "");
            String noTriggers = SessionOptions.forLoginTriggers(data.version().number(), true);
            var _ =
                    run(
                            command(
                                    directory,
                                    "--no-sync",
                                    "--jobs="
                                            + Math.min(
                                                    JOBS_MAX,
                                                    Runtime.getRuntime().availableProcessors()),
                                    "--old-options=-c config_file="
                                            + conf
                                            + " -c hba_file="
                                            + hba
                                            + noArchiver
                                            + noTriggers
                                            + " -c max_logical_replication_workers=0 "
                                            + NO_WORKERS,
                                    "--new-options=" + NO_WORKERS + noTriggers));
        }
    }

    private Command command(Path sockets, String... more) {
        return programs.command(
                        "pg_upgrade",
                        "--link",
                        // Without this option, pg_upgrade deletes the lists to which its warnings
                        // refer.
                        "--retain",
                        "--username=" + user,
                        "--socketdir=" + sockets,
                        "--old-bindir=" + oldBinDir,
                        "--new-bindir=" + programs.binDir(),
                        "--old-datadir=" + data.root(),
                        "--new-datadir=" + next)
                .plus(List.of(more))
                .in(next.resolveSibling("."));
    }

    private List<UpgradeWarning> run(Command command) throws IOException, InterruptedException {
        CommandResult result = Installation.attempt(command);
        if (!result.succeeded()) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "pg_upgrade failed:\n{0}{1}",
                    result.out(),
                    result.err());
            throw new IOException(
                    "pg_upgrade failed: " + errorSummary(result.out() + result.err()) + details());
        }
        List<UpgradeWarning> warnings =
                UpgradeWarning.parse(result.out() + result.err(), next.resolveSibling("."));
        warnings.forEach(warning ->
                LOG.log(System.Logger.Level.WARNING, "pg_upgrade: {0}", warning.fullText()));
        // The output directory contains a dump of the roles, with their passwords.
        FileTrees.delete(next.resolve(OUTPUT));
        return warnings;
    }

    /// Drops the lines of the steps that succeeded, and those that name files which will be
    /// deleted.
    private String errorSummary(String output) {
        return output.lines()
                .map(String::strip)
                .filter(line ->
                        !line.isEmpty()
                                && !line.endsWith(" ok")
                                && !line.matches(
                                        "Performing .*|-+|Failure, exiting|Consult the last.*|the probable cause.*")
                                && !line.contains(next.toString()))
                .limit(LINES_MAX)
                .collect(Collectors.joining(" "))
                .replaceAll("\\s+", " ");
    }

    /// Returns the lists of offending objects and the errors that `pg_upgrade` leaves in files.
    private String details() throws IOException {
        Path output = next.resolve(OUTPUT);
        Set<String> found = new LinkedHashSet<>();
        if (Files.isDirectory(output)) {
            try (Stream<Path> files = Files.walk(output)) {
                List<Path> all = files.toList();
                String kind =
                        all.stream().anyMatch(file -> file.toString().endsWith(".txt"))
                                ? ".txt"
                                : ".log";
                for (Path file :
                        all.stream().filter(each -> each.toString().endsWith(kind)).toList()) {
                    try (Stream<String> lines = Files.lines(file, StandardCharsets.ISO_8859_1)) {
                        lines.filter(line ->
                                        kind.equals(".txt")
                                                || line.matches(
                                                        ".*(ERROR|FATAL|error): (?!.*is starting up).*"))
                                .limit(LINES_MAX)
                                .map(String::strip)
                                .forEach(found::add);
                    }
                }
            }
        }
        return found.stream()
                .limit(LINES_MAX)
                .map(line -> " | " + line)
                .collect(Collectors.joining());
    }
}
