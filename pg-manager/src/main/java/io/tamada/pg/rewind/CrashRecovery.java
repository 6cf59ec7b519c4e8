package io.tamada.pg.rewind;

import io.tamada.ha.port.TaskResult;
import io.tamada.pg.process.Command;
import io.tamada.pg.process.CommandResult;
import io.tamada.pg.process.CommandRunner;
import io.tamada.pg.server.ArchiveCommands;
import io.tamada.pg.server.LockFiles;
import io.tamada.pg.server.OrphanedProcesses;
import io.tamada.pg.server.PostgresInstance;
import io.tamada.pg.server.ServerRuntimeState;
import io.tamada.pg.server.StartObstacles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Lets the data recover without opening it to anybody: the server in single-user mode, ended at
/// once.
public final class CrashRecovery {

    private static final Pattern QUOTED = Pattern.compile("\"([^\"]*)\"");

    private CrashRecovery() {}

    public static TaskResult run(PostgresInstance site, ServerRuntimeState memory)
            throws InterruptedException {
        String obstacle = site.obstacle();
        if (obstacle == null) {
            obstacle = StartObstacles.inconsistent(site);
        }
        if (obstacle == null && site.postmaster.find() != null) {
            obstacle = "a server runs on " + site.data.root();
        }
        if (obstacle != null) {
            return new TaskResult.Failed(obstacle, false);
        }
        String left = OrphanedProcesses.on(site);
        if (left != null) {
            return new TaskResult.Failed(left, true);
        }
        new ArchiveCommands(site).archiveReady();
        new LockFiles(site).releaseData();
        try {
            site.data.closeToOthers();
            emptyArchiveStatus(site);
            site.files.writeRecoveryMarks(null, false, site.version());
            List<String> argv =
                    new ArrayList<>(
                            List.of(
                                    site.binaries.path("postgres"),
                                    "--single",
                                    "-D",
                                    site.data.root().toString()));
            argv.addAll(lastOptions(site));
            argv.addAll(
                    List.of("-c", "archive_mode=on", "-c", "archive_command=false", "template1"));
            CommandResult result =
                    site.runner.run(
                            Command.of(argv)
                                    .in(site.data.root())
                                    .with(site.postmaster.overlookingStale()),
                            CommandRunner.UNLIMITED);
            memory.forgetUp();
            return result.succeeded()
                    ? TaskResult.success()
                    : new TaskResult.Failed(
                            result.problem("crash recovery in single-user mode"), false);
        } catch (IOException e) {
            return new TaskResult.Failed("crash recovery could not be prepared: " + e, true);
        }
    }

    private static void emptyArchiveStatus(PostgresInstance site) throws IOException {
        Path status = site.data.walDirectory().resolve("archive_status");
        if (Files.isDirectory(status)) {
            try (Stream<Path> files = Files.list(status)) {
                // PostgreSQL sends WAL again, but no history.
                for (Path file : files.toList()) {
                    if (!file.toString().endsWith(".history.ready")) {
                        Files.delete(file);
                    }
                }
            }
        }
    }

    /// What the server was last started with, as `-c name=value`: it must not have less than that.
    private static List<String> lastOptions(PostgresInstance site) throws IOException {
        Path file = site.data.file("postmaster.opts");
        return Files.exists(file) ? options(Files.readString(file)) : List.of();
    }

    public static List<String> options(String opts) {
        List<String> result = new ArrayList<>();
        Matcher m = QUOTED.matcher(opts);
        while (m.find()) {
            String word = m.group(1);
            int equals = word.indexOf('=');
            if (word.startsWith("--") && equals > 0) {
                result.add("-c");
                result.add(word.substring(2, equals).replace('-', '_') + word.substring(equals));
            }
        }
        return result;
    }
}
