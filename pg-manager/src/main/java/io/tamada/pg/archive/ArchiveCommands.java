package io.tamada.pg.archive;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.model.internal.Values;
import io.tamada.pg.config.file.RestoreGate;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.WalQueue;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.os.ScratchDirectory;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.server.ServerLog;
import io.tamada.pg.settings.Binaries;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs `archive_command` and `restore_command` on behalf of the server.
final class ArchiveCommands {

    private static final Pattern PLACEHOLDER = Pattern.compile("%([pfr%])");

    private static final System.Logger LOG = System.getLogger(ArchiveCommands.class.getName());

    private final PgInstance instance;
    private final DataDirectory data;
    private final CommandRunner runner;

    /// The timeout of `archive_command`. Null means `pg_ctl_timeout`, which suits callers that hold
    /// up other work.
    private final @Nullable Duration archiveTimeout;

    ArchiveCommands(PgInstance instance, CommandRunner runner, @Nullable Duration archiveTimeout) {
        this.instance = instance;
        data = instance.data();
        this.runner = runner;
        this.archiveTimeout = archiveTimeout;
    }

    ArchiveCommands with(CommandRunner other, @Nullable Duration timeout) {
        return new ArchiveCommands(instance, other, timeout);
    }

    /// Archives all WAL up to the shutdown checkpoint of the stopped server. PostgreSQL does not
    /// archive the segment with that record, so a cluster that restores from the archive would be
    /// promoted without it.
    ///
    /// @return nothing on success or if archiving is off, otherwise the reason
    Optional<Finding> archiveShutdownCheckpoint(ControlFile controlFile, Archive.StandbyMark mark)
            throws IOException, InterruptedException {
        if (!isOn()) {
            return Optional.empty();
        }
        String command = command();
        if (command.isEmpty()) {
            return instance.programs()
                            .configured(instance.files().conf(), "archive_library")
                            .isEmpty()
                    ? Optional.empty()
                    : Optional.of(notArchived("the agent cannot run archive_library"));
        }
        ControlFile.ControlFileContent control = controlFile.readAll(Binaries.SHORT_TIMEOUT);
        String segment =
                control == null ? null : control.values().get("Latest checkpoint's REDO WAL file");
        if (control == null || segment == null || control.control().shutdown() == null) {
            return Optional.of(notArchived("PostgreSQL did not write a shutdown checkpoint"));
        }
        // Mark the server as a standby first: once this segment is archived, no WAL may be added to
        // it on this timeline.
        mark.write();
        WalQueue wal = new WalQueue(data.walDirectory());
        for (String name :
                Stream.concat(wal.waiting().stream(), Stream.of(segment)).distinct().toList()) {
            String problem =
                    Files.exists(wal.ready(name))
                            ? archive(command, wal.file(name))
                            : archiveAlone(command, wal.file(name));
            if (problem != null) {
                return Optional.of(notArchived(problem));
            }
            wal.markDone(name);
        }
        Files.write(wal.statuses().resolve(segment + ".done"), new byte[0]);
        return Optional.empty();
    }

    static Finding notArchived(String cause) {
        return AlarmCode.NOT_ARCHIVED.finding(
                "the shutdown checkpoint was not archived (" + cause + ")",
                "archive the last WAL segments manually before promoting a cluster that restores from the archive");
    }

    /// Whether the server's own archiver also runs in a standby.
    boolean isArchiveModeAlways() throws IOException, InterruptedException {
        return instance.programs()
                .configured(instance.files().conf(), "archive_mode")
                .equals("always");
    }

    private boolean isOn() throws IOException, InterruptedException {
        return Set.of("on", "always").contains(asPrimary("archive_mode"));
    }

    /// Whether `archive_mode` is `off` for this server as a primary. Returns false if the
    /// configuration cannot be read.
    boolean isOff() throws IOException, InterruptedException {
        return asPrimary("archive_mode").equals("off");
    }

    /// Returns the `archive_command`; empty if there is none, archiving is off or a library does
    /// it.
    String command() throws IOException, InterruptedException {
        String command =
                isOn() && asPrimary("archive_library").isEmpty()
                        ? asPrimary("archive_command")
                        : "";
        return command.equals("(disabled)") ? "" : command;
    }

    /// Returns the value that a parameter has when this server is a primary. The files of a standby
    /// may have a role-specific value that discards WAL.
    private String asPrimary(String name) throws IOException, InterruptedException {
        String value = instance.settings().parameterOfPrimary(name);
        if (value == null) {
            return instance.programs().configured(instance.files().conf(), name);
        }
        return name.equals("archive_mode")
                ? Values.bool(value).map(on -> on ? "on" : "off").orElse(value)
                : value;
    }

    /// Whether the queue is the WAL directory, so that its files can be archived in place.
    boolean canArchiveInPlace(WalQueue queue) {
        return queue.directory().equals(data.walDirectory());
    }

    /// Like [#archive], but hides the other ready files from the command.
    ///
    /// pgBackRest's `archive-async` is left on. A synchronous push takes no lock, and would write
    /// the same temporary file as a worker that the server has left running.
    @Nullable String archiveAlone(String command, Path file) throws InterruptedException {
        try (StagingDirectory outbox = new StagingDirectory(data, file)) {
            return wouldArchiveWrongFile(command, file)
                    ? "archive_command has no %%p, so it would not archive the saved copy of %s"
                            .formatted(file.getFileName())
                    : archive(command, outbox.stage());
        } catch (IOException e) {
            return "could not prepare %s for archive_command: %s"
                    .formatted(file.getFileName(), Errors.text(e));
        }
    }

    /// Whether the command would archive a different file of the same name. A command with `%f` but
    /// no `%p` reads the WAL directory, where a rewind or a clone may have replaced the file.
    private boolean wouldArchiveWrongFile(String command, Path file) throws IOException {
        Path local = data.walDirectory().resolve(String.valueOf(file.getFileName()));
        return command.contains("%f")
                && !command.contains("%p")
                && Files.exists(local)
                && Files.mismatch(local, file) >= 0;
    }

    /// Runs `archive_command` for one file. The command may also archive the other ready files of
    /// that directory.
    ///
    /// The result omits the command's output, because it is published and must contain no secrets.
    ///
    /// @return null on success
    @Nullable String archive(String command, Path file) throws InterruptedException {
        if (command.isEmpty()) {
            return "there is no archive_command that the agent could run";
        }
        CommandResult result =
                runner.runInSession(
                        ServerShell.command(
                                data, command, String.valueOf(file.getFileName()), file, log()),
                        archiveTimeout != null ? archiveTimeout : instance.settings().startTimeout);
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

    private Path log() {
        return ServerLog.file(instance.settings(), data);
    }

    /// Returns the `restore_command` of the standby; empty if it has none.
    String restoreCommand() {
        return instance.files().writtenRecoverySetting(RestoreGate.SETTING);
    }

    /// Returns the command that restores a segment into the WAL directory.
    Command segmentRestoreCommand(String command, String name) {
        return ServerShell.command(data, command, name, data.walDirectory().resolve(name), log());
    }

    CommandResult lookUp(String command, String name) throws IOException, InterruptedException {
        return tryRestore(data, command, name, instance.settings().startTimeout);
    }

    /// Restores a file to a temporary directory, and deletes it. A command that leaves no file has
    /// failed.
    static CommandResult tryRestore(
            DataDirectory data, String command, String name, Duration timeout)
            throws IOException, InterruptedException {
        try (var scratch =
                ScratchDirectory.in(
                        Path.of(System.getProperty("java.io.tmpdir")), "tamada-trial-")) {
            Path file = scratch.path().resolve(name);
            CommandResult result =
                    new CommandRunner()
                            .runWithoutLeftovers(
                                    ServerShell.command(data, command, name, file, null), timeout);
            return result.succeeded() && !Files.exists(file)
                    ? new CommandResult(1, "", "")
                    : result;
        }
    }

    /// Restores one file for the agent's own use. Processes that the command leaves running are
    /// killed, because they would prefetch WAL that nobody reads.
    CommandResult fetch(String command, String name, Path file, Duration timeout)
            throws InterruptedException {
        return runner.runWithoutLeftovers(
                ServerShell.command(data, command, name, file, null), timeout);
    }

    /// Expands the placeholders of a command: `%p` is the path, `%f` the file name, `%r` the oldest
    /// possible WAL file, and `%%` a percent sign.
    static String expandPlaceholders(String command, String wal, String path) {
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
