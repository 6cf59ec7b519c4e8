package io.tamada.pg.format;

import java.util.List;
import java.util.regex.Pattern;

/// Selects the messages that are safe to publish from the output of a PostgreSQL program. The
/// user's commands that it runs, such as `restore_command`, write to the same stream and may print
/// secrets.
public final class ServerMessages {
    /// The server puts two spaces after the severity, in every language. Other messages begin with
    /// the program's name, or come from the dynamic linker or the shell that starts it.
    private static final Pattern OWN =
            Pattern.compile(
                    "(\\p{Lu}{3,}|\\p{Lo}) ?:  \\S|^(\\S*/)?(postgres|postmaster|pg_rewind)[: ]|^\"root\" execution|^\\S*(sh: .*exec:|setsid: )");

    /// The server quotes a command that has failed.
    private static final Pattern COMMAND = Pattern.compile("(command)(?: [\"«»].*[\"«»]| was: .*)");

    /// The server quotes the token at which it fails to parse a line, which may be part of a
    /// password.
    private static final Pattern WORD =
            Pattern.compile(
                    "(name=value format|authentication option name|RADIUS secret list|LDAP URL):? .*|, near token .*");

    private ServerMessages() {}

    /// Returns a message without the quoted commands and secrets of the user.
    public static String publishable(String message) {
        return WORD.matcher(COMMAND.matcher(message).replaceAll("$1")).replaceAll("$1").strip();
    }

    public static List<String> in(String output) {
        return output.lines()
                .filter(line -> OWN.matcher(line).find() && !line.contains("STATEMENT:  "))
                .map(ServerMessages::publishable)
                .toList();
    }
}
