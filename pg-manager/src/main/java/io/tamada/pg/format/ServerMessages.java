package io.tamada.pg.format;

import java.util.List;
import java.util.regex.Pattern;

/// Picks what may be published from the output of one of PostgreSQL's programs. The commands that
/// it runs for the user, such as `restore_command`, write to the same stream.
public final class ServerMessages {
    /// The server puts two spaces after the severity, in every language. Other messages begin with
    /// the program's name, or come from the dynamic linker or the shell that starts it.
    private static final Pattern OWN =
            Pattern.compile(
                    "(\\p{Lu}{3,}|\\p{Lo}) ?:  \\S|^(\\S*/)?(postgres|postmaster|pg_rewind)[: ]|^\"root\" execution|^\\S*(sh: .*exec:|setsid: )");

    /// The server quotes a command that has failed.
    private static final Pattern COMMAND = Pattern.compile("(command)(?: [\"«»].*[\"«»]| was: .*)");

    /// It also quotes the word at which it fails to read a line, which may be part of a password.
    private static final Pattern WORD =
            Pattern.compile(
                    "(name=value format|authentication option name|RADIUS secret list|LDAP URL):? .*|, near token .*");

    private ServerMessages() {}

    /// Returns a message without what it quotes of the user's commands and secrets.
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
