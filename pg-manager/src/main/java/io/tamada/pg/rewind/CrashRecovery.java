package io.tamada.pg.rewind;

import io.tamada.ha.model.Finding;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.archive.Archive;
import io.tamada.pg.config.file.ConfigFileWriter;
import io.tamada.pg.config.file.ConfigFiles;
import io.tamada.pg.data.DataStore;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.Programs;
import io.tamada.pg.internal.PostgresText;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.os.DataWriters;
import io.tamada.pg.os.HostException;
import io.tamada.pg.server.LockFiles;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.server.Postmaster;
import io.tamada.pg.server.ServerLifecycle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Runs crash recovery in single-user mode, so that no client can connect.
final class CrashRecovery {

    private static final Pattern QUOTED = Pattern.compile("\"([^\"]*)\"");

    private final PgInstance instance;
    private final ConfigFileWriter fileWriter;
    private final DataStore store;
    private final DataWriters writers;
    private final ServerLifecycle run;
    private final DataDirectory data;
    private final Programs programs;
    private final Postmaster postmaster;
    private final ConfigFiles files;

    CrashRecovery(PgInstance instance, DataStore store, DataWriters writers, ServerLifecycle run) {
        this.instance = instance;
        fileWriter = new ConfigFileWriter(instance.files());
        this.store = store;
        this.writers = writers;
        this.run = run;
        data = instance.data();
        programs = instance.programs();
        postmaster = instance.postmaster();
        files = instance.files();
    }

    TaskResult run() throws InterruptedException {
        Optional<Finding> obstacle = programs.obstacle().or(() -> store.state().startObstacle());
        if (obstacle.isPresent()) {
            return new TaskResult.Failed(obstacle.get().text(), false);
        }
        if (postmaster.find() != null) {
            return new TaskResult.Failed("a server is running on " + data.root(), false);
        }
        Optional<Finding> writer = store.otherWriter();
        if (writer.isPresent()) {
            return new TaskResult.Failed(writer.get().text(), true);
        }

        new LockFiles(data, postmaster).removeEmptyPidFile();
        try {
            store.restrictPermissions();

            fileWriter.writeRecoveryMarks(null, false, programs.version());
            List<String> argv =
                    new ArrayList<>(
                            List.of(
                                    instance.binaries().path("postgres"),
                                    "--single",
                                    "-D",
                                    data.root().toString()));
            argv.addAll(lastOptions());
            if (Files.exists(files.conf())) {
                argv.add("--config-file=" + files.conf());
            }
            if (restoresEveryPage()) {
                argv.addAll(List.of("-c", "recovery_prefetch=off"));
            }
            // Keep the old WAL: a rewind needs it, and unarchived segments are archived later.
            Archive.keepAllWalSetting(programs.version())
                    .forEach((name, value) -> argv.addAll(List.of("-c", name + "=" + value)));
            argv.addAll(
                    List.of("-c", "archive_mode=on", "-c", "archive_command=false", "template1"));
            CommandResult result =
                    writers.run(
                            Command.of(argv).in(data.root()).with(postmaster.ignoringStalePid()));
            run.forgetProcess();
            return result.succeeded()
                    ? TaskResult.success()
                    : new TaskResult.Failed(
                            result.problem("crash recovery in single-user mode"),
                            result.isInconclusive());
        } catch (IOException e) {
            return new TaskResult.Failed("could not prepare crash recovery: " + e, true);
        }
    }

    /// Whether recovery gets every page from a full-page image in the WAL, and prefetching should
    /// be turned off. Since PostgreSQL 15, recovery would still prefetch a page from the disk if a
    /// second record for it follows soon after the image.
    private boolean restoresEveryPage() throws InterruptedException {
        try {
            return programs.version().atLeast(150_000)
                    && programs.configured(files.conf(), "full_page_writes").equals("on");
        } catch (HostException _) {
            return false;
        }
    }

    /// Returns the options of the last start as `-c name=value`. Recovery must not use lower
    /// limits.
    private List<String> lastOptions() throws IOException {
        Path file = data.file("postmaster.opts");
        return Files.exists(file) ? options(PostgresText.read(file).text()) : List.of();
    }

    static List<String> options(String opts) {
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
