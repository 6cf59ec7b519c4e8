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

/// Installs the script through which a standby runs its `restore_command`, and builds the value of
/// the setting that calls it.
///
/// PostgreSQL chooses a timeline and ends recovery based on the command's results, and neither can
/// be undone. The script therefore always runs the command. The comment at the top of the script
/// lists how its result can differ from the command's.
///
/// Backups copy the setting, and `pg_rewind` runs it in an arbitrary directory with an absolute
/// `%p`. The setting therefore names no directory, and runs the command directly if the script is
/// missing.
public final class RestoreGate {

    public static final String SETTING = "restore_command";

    public static final String SCRIPT = SideFile.RESTORE_SCRIPT.fileName();

    /// Runs the script only if the current user owns it (`test -O`), because the working directory
    /// of `pg_rewind` may hold other users' files.
    private static final String CALL =
            "; test -O %1$s && exec /bin/sh %1$s \"$@\"; exec /bin/sh -c \"$3\"".formatted(SCRIPT);

    /// Matches a wrapped command. The second alternative is the form that release 0.6.0 wrote.
    private static final Pattern WRAPPED =
            Pattern.compile(
                    "set -- %f .%p. '(.*)'"
                            + Pattern.quote(CALL)
                            + "|exec /bin/sh '.*?/"
                            + Pattern.quote(SCRIPT)
                            + "' %f %p '(.*)'",
                    Pattern.DOTALL);

    // The escape sequences, which close and reopen the single quotes around the command.
    private static final String QUOTE = "'\\''";

    /// A newline without a literal line break, because `pg_rewind` reads only one line of the
    /// setting. The third character of `IFS` is a newline.
    private static final String NEWLINE = "'\"${IFS#??}\"'";

    private static final String DOUBLE_QUOTED_PATH = "'\"%p\"'";

    private static final Pattern ESCAPE_SEQUENCE =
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

    /// Quotes a command for the shell. PostgreSQL substitutes `%p` before the shell parses the
    /// text. Each `%p` therefore keeps the kind of quotes that the user gave it, so every path that
    /// works with the plain command also works with the wrapped one.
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
        return ESCAPE_SEQUENCE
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

    /// Updates the script if it exists. A running server may still be calling the script of another
    /// release.
    public void update() throws IOException {
        if (Files.exists(data.file(SCRIPT))) {
            install();
        }
    }
}
