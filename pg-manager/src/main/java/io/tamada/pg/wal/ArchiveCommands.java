package io.tamada.pg.wal;

import io.tamada.ha.model.internal.Values;
import io.tamada.pg.data.DataRemoval;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.instance.PostgresInstance;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.settings.Binaries;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs the server's `archive_command` and `restore_command` in its stead.
public final class ArchiveCommands {

    private static final Pattern PLACEHOLDER = Pattern.compile("%([pfr%])");

    private static final System.Logger LOG = System.getLogger(ArchiveCommands.class.getName());

    private final PostgresInstance instance;
    private final Duration archiveTimeout;

    /// For a caller that something waits for: `archive_command` gets `pg_ctl_timeout`.
    public ArchiveCommands(PostgresInstance instance) {
        this(instance, instance.settings.startTimeout);
    }

    public ArchiveCommands(PostgresInstance instance, Duration archiveTimeout) {
        this.instance = instance;
        this.archiveTimeout = archiveTimeout;
    }

    /// Archives all WAL up to the shutdown checkpoint of the stopped server. PostgreSQL does not
    /// archive the segment with that record, so a cluster that restores from the archive would be
    /// promoted without it.
    ///
    /// @return null on success or if archiving is off, otherwise the reason
    public @Nullable String archiveShutdownCheckpoint() throws IOException, InterruptedException {
        if (!isOn()) {
            return null;
        }
        String command = command();
        if (command.isEmpty()) {
            return instance.programs.configured(instance.files.conf(), "archive_library").isEmpty()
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
        instance.files.markStandby(instance.programs.version());
        WalQueue wal = new WalQueue(instance.data.walDirectory());
        for (String name :
                Stream.concat(wal.waiting().stream(), Stream.of(segment)).distinct().toList()) {
            String problem = archive(instance.runner, command, wal.file(name));
            if (problem != null) {
                return problem;
            }
            wal.markDone(name);
        }
        Files.write(wal.statuses().resolve(segment + ".done"), new byte[0]);
        return null;
    }

    private boolean isOn() throws IOException, InterruptedException {
        return Set.of("on", "always").contains(asPrimary("archive_mode"));
    }

    /// False also if the configuration cannot be read.
    public boolean isOff() throws IOException, InterruptedException {
        return asPrimary("archive_mode").equals("off");
    }

    /// Returns the `archive_command`; empty if there is none, archiving is off or a library does
    /// it.
    public String command() throws IOException, InterruptedException {
        String command =
                isOn() && asPrimary("archive_library").isEmpty()
                        ? asPrimary("archive_command")
                        : "";
        return command.equals("(disabled)") ? "" : command;
    }

    /// A standby's files may have a value for its role that discards WAL.
    private String asPrimary(String name) throws IOException, InterruptedException {
        String value = instance.settings.parameterOfPrimary(name);
        if (value == null) {
            return instance.programs.configured(instance.files.conf(), name);
        }
        return name.equals("archive_mode")
                ? Values.bool(value).map(on -> on ? "on" : "off").orElse(value)
                : value;
    }

    /// The result omits the command's output, because it is published and must contain no secrets.
    ///
    /// @return null on success
    public @Nullable String archive(CommandRunner runner, String command, Path file)
            throws InterruptedException {
        if (command.isEmpty()) {
            return "there is no archive_command that the agent could run";
        }
        CommandResult result =
                runner.runInSession(
                        ServerShell.command(
                                instance, command, String.valueOf(file.getFileName()), file, true),
                        archiveTimeout);
        if (result.exitCode() == CommandResult.TIMED_OUT || result.exitCode() > 128) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "archive_command for {0} was stopped; if it has left an incomplete file in the archive, delete that file",
                    file.getFileName());
        }
        return result.succeeded()
                ? null
                : new CommandResult(result.exitCode(), "", "")
                        .problem("archive_command for " + file.getFileName());
    }

    public boolean restore(String command, String wal) throws InterruptedException {
        return instance.writers
                .run(
                        ServerShell.command(
                                instance,
                                command,
                                wal,
                                instance.data.walDirectory().resolve(wal),
                                true))
                .succeeded();
    }

    /// Whether this `restore_command` returns a file.
    public boolean has(String command, String name) throws IOException, InterruptedException {
        return tryRestore(command, name, instance.settings.startTimeout).succeeded();
    }

    /// Restores a file to a temporary directory, and deletes it. A command that leaves no file has
    /// failed.
    public CommandResult tryRestore(String command, String name, Duration timeout)
            throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory("tamada-trial-");
        try {
            Path file = directory.resolve(name);
            CommandResult result = fetch(new CommandRunner(), command, name, file, timeout);
            return result.succeeded() && !Files.exists(file)
                    ? new CommandResult(1, "", "")
                    : result;
        } finally {
            DataRemoval.deleteTree(directory);
        }
    }

    /// Restores one file for the agent's own use. What the command leaves running would prefetch
    /// WAL that nobody reads, so it is ended.
    public CommandResult fetch(
            CommandRunner runner, String command, String name, Path file, Duration timeout)
            throws InterruptedException {
        return runner.runWithoutLeftovers(
                ServerShell.command(instance, command, name, file, false), timeout);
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
