package io.tamada.pg.config.file;

import io.tamada.io.file.DurableFiles;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.internal.SideFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The script through which a standby runs its `restore_command`, and the setting that calls it.
///
/// PostgreSQL chooses a timeline and ends a recovery on the command's answers, and neither can be
/// undone. So the script always runs the command; its head lists how the result can differ.
///
/// Backups copy the setting, and `pg_rewind` runs it in any directory with an absolute `%p`. It
/// therefore names no directory, and runs the command by itself where there is no script.
public final class RestoreGate {

    public static final String SETTING = "restore_command";

    public static final String SCRIPT = SideFile.RESTORE_SCRIPT.fileName();

    /// The working directory of `pg_rewind` may hold other users' files, hence `-O`.
    private static final String CALL =
            "; test -O %1$s && exec /bin/sh %1$s \"$@\"; exec /bin/sh -c \"$3\"".formatted(SCRIPT);

    /// The second form is in the configuration files that 0.6.0 has written.
    private static final Pattern WRAPPED =
            Pattern.compile(
                    "set -- %f .%p. '(.*)'"
                            + Pattern.quote(CALL)
                            + "|exec /bin/sh '.*?/"
                            + Pattern.quote(SCRIPT)
                            + "' %f %p '(.*)'",
                    Pattern.DOTALL);

    // What interrupts the single quotes around the command.
    private static final String QUOTE = "'\\''";

    /// `pg_rewind` reads one line of the setting. The third character of `IFS` is a newline.
    private static final String NEWLINE = "'\"${IFS#??}\"'";

    private static final String DOUBLE_QUOTED_PATH = "'\"%p\"'";

    private static final Pattern INTERRUPTION =
            Pattern.compile(
                    String.join(
                            "|",
                            Pattern.quote(QUOTE),
                            Pattern.quote(NEWLINE),
                            Pattern.quote(DOUBLE_QUOTED_PATH)));

    /// Before version 17, `pg_rewind` or the server silently cuts a command off at this length.
    private static final int COMMAND_MAX = 1024;

    private static final int NAME_LENGTH = 24;

    private final DataDirectory data;

    public RestoreGate(DataDirectory data) {
        this.data = data;
    }

    /// Returns the value of the setting that runs a user's command through the script, or the
    /// command itself if that would be too long.
    public String wrap(String setting) {
        String command = unwrap(setting);
        String quoted = quoted(command);
        String path = quoted.contains(DOUBLE_QUOTED_PATH) ? "\"%p\"" : "'%p'";
        String wrapped = "set -- %f " + path + " " + quoted + CALL;
        int filled =
                wrapped.replaceAll("%[fpr]", "0".repeat(NAME_LENGTH))
                        .getBytes(StandardCharsets.UTF_8)
                        .length;
        return command.isBlank() || (filled >= COMMAND_MAX && !data.version().atLeast(170_000))
                ? command
                : wrapped;
    }

    /// PostgreSQL puts the path into the text before a shell reads it. Each `%p` therefore gets the
    /// kind of quotes that the user gave it, which suits every path that the bare command can take.
    private static String quoted(String command) {
        StringBuilder text = new StringBuilder("'");
        char open = 0;
        boolean escaped = false;
        for (int at = 0; at < command.length(); at++) {
            char c = command.charAt(at);
            if (command.startsWith("%%", at) || (open == '"' && command.startsWith("%p", at))) {
                text.append(command.charAt(++at) == 'p' ? DOUBLE_QUOTED_PATH : "%%");
            } else {
                text.append(c == '\'' ? QUOTE : c == '\n' ? NEWLINE : String.valueOf(c));
            }
            if (!escaped && (c == '"' || c == '\'') && (open == 0 || open == c)) {
                open = open == 0 ? c : 0;
            }
            escaped = !escaped && c == '\\' && open != '\'';
        }
        return text.append('\'').toString();
    }

    /// Returns the user's command in a value of the setting.
    public static String unwrap(String setting) {
        Matcher wrapped = WRAPPED.matcher(setting);
        if (!wrapped.matches()) {
            return setting;
        }
        return INTERRUPTION
                .matcher(Objects.requireNonNullElse(wrapped.group(1), wrapped.group(2)))
                .replaceAll(found ->
                        switch (found.group()) {
                            case QUOTE -> "'";
                            case NEWLINE -> "\n";
                            default -> "%p";
                        });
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

    /// Writes the script, unless it is up to date.
    public void install() throws IOException {
        try (InputStream in = RestoreGate.class.getResourceAsStream("restore-gate.sh")) {
            DurableFiles.write(
                    data.file(SCRIPT),
                    Objects.requireNonNull(in).readAllBytes(),
                    DurableFiles.permissionsIn(data.root()));
        }
    }

    /// Replaces the script of another release, which a running server goes on calling.
    public void update() throws IOException {
        if (Files.exists(data.file(SCRIPT))) {
            install();
        }
    }
}
