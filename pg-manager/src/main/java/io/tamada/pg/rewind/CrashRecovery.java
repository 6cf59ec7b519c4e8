package io.tamada.pg.rewind;

import io.tamada.ha.port.TaskResult;
import io.tamada.pg.archive.Archive;
import io.tamada.pg.instance.PostgresInstance;
import io.tamada.pg.internal.PostgresText;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.server.LockFiles;
import io.tamada.pg.server.ServerRuntimeState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Runs crash recovery in single-user mode, so that no client can connect.
public final class CrashRecovery {

    private static final Pattern QUOTED = Pattern.compile("\"([^\"]*)\"");

    private CrashRecovery() {}

    public static TaskResult run(PostgresInstance instance, ServerRuntimeState memory)
            throws InterruptedException {
        String obstacle = instance.programs.obstacle();
        if (obstacle == null) {
            obstacle = instance.store.state().startObstacle();
        }
        if (obstacle == null && instance.postmaster.find() != null) {
            obstacle = "a server is running on " + instance.data.root();
        }
        if (obstacle != null) {
            return new TaskResult.Failed(obstacle, false);
        }
        String left = instance.orphans.on();
        if (left != null) {
            return new TaskResult.Failed(left, true);
        }

        new LockFiles(instance.data, instance.postmaster).releaseData();
        try {
            instance.store.closeToOthers();

            instance.files.writeRecoveryMarks(null, false, instance.programs.version());
            List<String> argv =
                    new ArrayList<>(
                            List.of(
                                    instance.binaries.path("postgres"),
                                    "--single",
                                    "-D",
                                    instance.data.root().toString()));
            argv.addAll(lastOptions(instance));
            if (Files.exists(instance.files.conf())) {
                argv.add("--config-file=" + instance.files.conf());
            }
            // A rewind needs the old WAL, and the archive gets its share later.
            Archive.retention(instance.programs.version())
                    .forEach((name, value) -> argv.addAll(List.of("-c", name + "=" + value)));
            argv.addAll(
                    List.of("-c", "archive_mode=on", "-c", "archive_command=false", "template1"));
            CommandResult result =
                    instance.writers.run(
                            Command.of(argv)
                                    .in(instance.data.root())
                                    .with(instance.postmaster.ignoringStalePid()));
            memory.run.forgetUp();
            return result.succeeded()
                    ? TaskResult.success()
                    : new TaskResult.Failed(
                            result.problem("crash recovery in single-user mode"),
                            result.isInconclusive());
        } catch (IOException e) {
            return new TaskResult.Failed("could not prepare crash recovery: " + e, true);
        }
    }

    /// Returns the options of the last start as `-c name=value`. Recovery must not use lower
    /// limits.
    private static List<String> lastOptions(PostgresInstance instance) throws IOException {
        Path file = instance.data.file("postmaster.opts");
        return Files.exists(file) ? options(PostgresText.read(file).text()) : List.of();
    }

    public static List<String> options(String opts) {
        List<String> result = new ArrayList<>();
        Matcher m = QUOTED.matcher(opts);
        boolean afterC = false;
        while (m.find()) {
            String word = m.group(1);
            int equals = word.indexOf('=');
            if ((afterC || word.startsWith("--") || word.startsWith("-c")) && equals > 0) {
                result.add("-c");
                result.add(
                        word.substring(afterC ? 0 : 2, equals).replace('-', '_')
                                + word.substring(equals));
            }
            afterC = word.equals("-c");
        }
        return result;
    }
}
