package io.tamada.pg.server;

import io.tamada.pg.process.Command;
import io.tamada.pg.process.CommandResult;
import io.tamada.pg.storage.ControlFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs the server's `archive_command` and `restore_command` while the server is stopped.
public final class ArchiveCommands {

    private static final System.Logger LOG = System.getLogger(ArchiveCommands.class.getName());
    private static final Pattern READY =
            Pattern.compile("([0-9A-F]{24}(\\.partial)?|[0-9A-F]{8}\\.history)\\.ready");

    /// History files come first: no other member may have them, and without them a later recovery
    /// ends on the previous timeline.
    private static final Comparator<Path> ORDER =
            Comparator.comparing((Path file) -> !file.toString().contains(".history"))
                    .thenComparing(Comparator.naturalOrder());

    private static final Pattern PLACEHOLDER = Pattern.compile("%([pfr%])");

    private final PostgresInstance instance;

    public ArchiveCommands(PostgresInstance instance) {
        this.instance = instance;
    }

    /// Archives pending WAL before a rewind or crash recovery removes it.
    public void archiveReady() throws InterruptedException {
        String command = command();
        String problem = command.isEmpty() ? null : archiveReady(command);
        if (problem != null) {
            LOG.log(System.Logger.Level.WARNING, problem);
        }
    }

    /// Archives all WAL up to the shutdown checkpoint of the stopped server. PostgreSQL does not
    /// archive the segment with that record, so a cluster that restores from the archive would be
    /// promoted without it.
    ///
    /// @return null on success or if archiving is off, otherwise the reason
    @Nullable String archiveShutdownCheckpoint() throws IOException, InterruptedException {
        if (!isOn()) {
            return null;
        }
        String command = command();
        if (command.isEmpty()) {
            return instance.configured("archive_library").isEmpty()
                    ? null
                    : "the agent cannot run archive_library";
        }
        ControlFile.Read control = instance.control.readAll(Binaries.QUICK);
        String segment =
                control == null ? null : control.values().get("Latest checkpoint's REDO WAL file");
        if (control == null || segment == null || control.control().shutdown() == null) {
            return "PostgreSQL did not write a shutdown checkpoint";
        }
        // The segment must never be continued on this timeline.
        instance.files.markStandby(instance.version());
        String problem = archiveReady(command);
        return problem != null ? problem : archive(command, segment);
    }

    private boolean isOn() throws InterruptedException {
        return Set.of("on", "always").contains(instance.configured("archive_mode"));
    }

    /// Returns the `archive_command`; empty if there is none or archiving is off.
    private String command() throws InterruptedException {
        String command = isOn() ? instance.configured("archive_command") : "";
        return command.equals("(disabled)") ? "" : command;
    }

    private @Nullable String archiveReady(String command) throws InterruptedException {
        try (Stream<Path> files = Files.list(status())) {
            List<Path> ready =
                    files.filter(f -> READY.matcher(f.getFileName().toString()).matches())
                            .sorted(ORDER)
                            .toList();
            for (Path file : ready) {
                String problem =
                        archive(command, file.getFileName().toString().replace(".ready", ""));
                if (problem != null) {
                    return problem;
                }
            }
            return null;
        } catch (IOException e) {
            return "could not archive WAL: " + e;
        }
    }

    /// The result omits the command's output, because it is published and must contain no secrets.
    private @Nullable String archive(String command, String wal)
            throws IOException, InterruptedException {
        CommandResult result =
                instance.runner.run(shell(command, wal), instance.settings.startTimeout);
        if (!result.succeeded()) {
            return new CommandResult(result.exitCode(), "", "")
                    .problem("archive_command for " + wal);
        }
        Files.write(status().resolve(wal + ".done"), new byte[0]);
        Files.deleteIfExists(status().resolve(wal + ".ready"));
        return null;
    }

    private Path status() {
        return instance.data.walDirectory().resolve("archive_status");
    }

    public boolean restore(String command, String wal) throws InterruptedException {
        return instance.writers.run(shell(command, wal)).succeeded();
    }

    private Command shell(String command, String wal) {
        String line = fill(command, wal, instance.data.walDirectory().resolve(wal).toString());
        return Command.of("/bin/sh", "-c", line).in(instance.data.root());
    }

    /// `%p` is the path, `%f` the name, `%r` a WAL file older than any, `%%` a percent sign.
    public static String fill(String command, String wal, String path) {
        StringBuilder line = new StringBuilder();
        Matcher m = PLACEHOLDER.matcher(command);
        while (m.find()) {
            String value =
                    switch (m.group(1)) {
                        case "p" -> path;
                        case "f" -> wal;
                        case "r" -> "000000010000000000000001";
                        default -> "%";
                    };
            m.appendReplacement(line, Matcher.quoteReplacement(value));
        }
        return m.appendTail(line).toString();
    }
}
