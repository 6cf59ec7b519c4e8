package io.tamada.pg.config.trial;

import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A line of `pg_hosts.conf`: host names, a certificate, a key, and optionally a CA file and a
/// passphrase command.
final class HostsLine {

    /// A field ends at white space outside quotes, unless a comma continues its list.
    private static final Pattern FIELD =
            Pattern.compile("\\G\\s*+((?:\"[^\"]*+\"|,\\s*+|[^\\s\"#,]++)++)");

    private static final int FILES = 3;

    private HostsLine() {}

    /// Returns the line with absolute paths. A server resolves relative ones against its data
    /// directory, and a trial runs in another.
    static String withPathsFrom(Path directory, String line) {
        Matcher field = FIELD.matcher(line);
        if (!field.find() || field.group(1).matches("include(_if_exists|_dir)?")) {
            return line;
        }
        String prefix = '"' + directory.toString().replace("\"", "\"\"") + "/";
        StringBuilder result = new StringBuilder();
        int copied = 0;
        for (int i = 0; i < FILES && field.find(); i++) {
            String path = field.group(1).replace("\"", "");
            if (!path.isEmpty() && !path.startsWith("/") && !path.equals("\\")) {
                result.append(line, copied, field.start(1)).append(prefix).append(path).append('"');
                copied = field.end(1);
            }
        }
        return result.append(line, copied, line.length()).toString();
    }
}
