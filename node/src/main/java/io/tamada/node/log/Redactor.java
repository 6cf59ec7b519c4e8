package io.tamada.node.log;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;

/// Removes secrets from output.
///
/// Known secrets are replaced wherever they occur, unless they are short enough to match ordinary
/// words. Passwords in connection strings are always replaced.
public final class Redactor {

    static final String MASK = "******";
    private static final int LENGTH_MIN = 6;

    /// Matches a message about a setting, such as `raft.password: must be set`. The word after the
    /// colon is not a password, and must not be masked.
    private static final String SETTING_IN_MESSAGE = "(?<=\\.\\w{0,20})\\w+: [a-z]+ ";

    private static final Pattern PASSWORD =
            Pattern.compile(
                    "(?i)(?!"
                            + SETTING_IN_MESSAGE
                            + ")((?:password|passwd|sslpassword|secret|token)\\s*[=:]\\s*)('[^']*'|\"[^\"]*\"|[^\\s,;&}]+)");
    private static final Pattern IN_URL = Pattern.compile("(://[^\\s:/@]*:)([^\\s@/]+)(@)");

    private final List<String> secrets;

    public Redactor(Collection<String> secrets) {
        this.secrets =
                secrets.stream()
                        .filter(secret -> secret.length() >= LENGTH_MIN)
                        .sorted(Comparator.comparingInt(String::length).reversed())
                        .toList();
    }

    /// Returns the text with all secrets masked.
    public String redacted(String text) {
        String result = text;
        for (String secret : secrets) {
            result = result.replace(secret, MASK);
        }
        if (result.indexOf('=') >= 0 || result.indexOf(':') >= 0) {
            result = PASSWORD.matcher(result).replaceAll("$1" + MASK);
            result = IN_URL.matcher(result).replaceAll("$1" + MASK + "$3");
        }
        return result;
    }
}
