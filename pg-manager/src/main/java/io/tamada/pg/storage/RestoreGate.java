package io.tamada.pg.storage;

import io.tamada.ha.storage.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The script through which a standby runs its `restore_command`, and the files that control it.
///
/// PostgreSQL asks the archive before it reads its own WAL or the stream, waits for each answer
/// without a limit, and overwrites its own file with the archive's. The script has three states:
///
/// - *Held*, after a start: it answers that the archive has nothing. It opens by itself when the
///   server has replayed its own WAL and has tried the stream.
/// - *Open*: it runs the command, and passes on only WAL that the server lacks.
/// - *Closed*, for a promotion: it answers that the archive has nothing until the agent says
///   otherwise.
public final class RestoreGate {

    public static final String SETTING = "restore_command";

    private static final String SCRIPT = "tamada.restore";
    private static final Pattern WRAPPED =
            Pattern.compile(
                    "exec /bin/sh '.*?/" + Pattern.quote(SCRIPT) + "' %f %p '(.*)'",
                    Pattern.DOTALL);
    private static final String QUOTE = "'\\''";

    /// Before version 16, PostgreSQL silently cuts a command off at this length.
    private static final int COMMAND_MAX = 1024;

    private static final int NAME_LENGTH = 24;

    private final DataDirectory data;

    public RestoreGate(DataDirectory data) {
        this.data = data;
    }

    /// Returns the value of the setting that runs a user's command through the script, or the
    /// command itself if that would be too long.
    public String wrap(String command) {
        // The path is absolute, because pg_rewind runs the command in another directory.
        String script = data.file(SCRIPT).toAbsolutePath().toString().replace("%", "%%");
        String wrapped = "exec /bin/sh " + quoted(script) + " %f %p " + quoted(unwrap(command));
        int filled =
                wrapped.replaceAll("%[fpr]", "0".repeat(NAME_LENGTH))
                        .getBytes(StandardCharsets.UTF_8)
                        .length;
        return command.isBlank() || (filled >= COMMAND_MAX && !data.version().atLeast(160_000))
                ? command
                : wrapped;
    }

    private static String quoted(String text) {
        return "'" + text.replace("'", QUOTE) + "'";
    }

    /// Returns the user's command in a value of the setting.
    public static String unwrap(String setting) {
        Matcher wrapped = WRAPPED.matcher(setting);
        return wrapped.matches() ? wrapped.group(1).replace(QUOTE, "'") : setting;
    }

    /// Whether a server with this value of the setting reads the archive without the script, and a
    /// reload would not change that.
    ///
    /// @param managed false if the value comes from a file that the agent does not write
    public boolean isBypassedBy(String setting, boolean managed) {
        boolean direct = !setting.isBlank() && unwrap(setting).equals(setting);
        return direct
                && !(managed && data.version().atLeast(140_000) && !wrap(setting).equals(setting));
    }

    /// Whether a process with this command line is the script.
    public static boolean isScript(String commandLine) {
        return commandLine.startsWith("/bin/sh /") && commandLine.contains("/" + SCRIPT + " ");
    }

    /// Writes the script, unless it is up to date.
    public void install() throws IOException {
        try (InputStream in = RestoreGate.class.getResourceAsStream("restore-gate.sh")) {
            DurableFiles.write(
                    data.file(SCRIPT),
                    Objects.requireNonNull(in).readAllBytes(),
                    DurableFiles.permissionsIn(data.root()));
        }
    }

    /// Whether the gate is open. A running server has then replayed all WAL that it started with.
    public boolean isOpen() {
        return Files.exists(state("open"));
    }

    /// Whether the server has asked for a WAL segment since its start.
    public boolean hasSeenSegment() {
        return Files.exists(state("first"));
    }

    public boolean isClosed() {
        return Files.exists(state("closed"));
    }

    /// Puts the server's own WAL and the stream first again.
    public void hold() throws IOException {
        for (String name : new String[] {"asked", "open", "closed"}) {
            Files.deleteIfExists(state(name));
        }
    }

    /// Forgets the last run of a stopped server.
    public void reset() throws IOException {
        hold();
        Files.deleteIfExists(state("first"));
    }

    public void open() throws IOException {
        Files.write(state("open"), new byte[0]);
        Files.deleteIfExists(state("closed"));
    }

    public void close() throws IOException {
        Files.write(state("closed"), new byte[0]);
        Files.deleteIfExists(state("open"));
    }

    private Path state(String name) {
        return data.file("pg_snapshots").resolve("tamada." + name);
    }
}
