package io.tamada.pg.config.file;

import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A line of `postgresql.conf` that sets a parameter or includes a file, as PostgreSQL's
/// `guc-file.l` reads it.
///
/// @param name as written; PostgreSQL ignores its case
/// @param value without quotes and escapes; empty if the line has none
record ConfLine(String name, String value) {

    private static final Pattern SETTING =
            Pattern.compile(
                    "(?s)\\s*+([\\w.\\P{ASCII}]++)\\s*+=?+\\s*+(?:'((?:[^'\\\\]++|\\\\.|'')*+)'|([^\\s#']*+))");

    private static final Pattern ESCAPE = Pattern.compile("(?s)''|\\\\(?:([0-7]{1,3})|.)");

    /// Parses a line. Returns null for a comment or an empty line.
    static @Nullable ConfLine of(String line) {
        Matcher setting = SETTING.matcher(line);
        if (!setting.lookingAt()) {
            return null;
        }
        String quoted = setting.group(2);
        return new ConfLine(
                setting.group(1),
                quoted == null
                        ? Objects.requireNonNull(setting.group(3))
                        : ESCAPE.matcher(quoted)
                                .replaceAll(found -> Matcher.quoteReplacement(unescape(found))));
    }

    /// Like [#of], but only for the form in which Tamada and Patroni write a parameter. Any other
    /// line has been added by hand.
    static @Nullable ConfLine ofAgent(String line) {
        ConfLine setting = of(line);
        return setting != null && line.startsWith(setting.name + " = '") && line.endsWith("'")
                ? setting
                : null;
    }

    boolean is(String parameter) {
        return name.equalsIgnoreCase(parameter);
    }

    private static String unescape(MatchResult escape) {
        if (escape.group(1) != null) {
            return Character.toString(Integer.parseInt(escape.group(1), 8));
        }
        return switch (escape.group()) {
            case "\\b" -> "\b";
            case "\\f" -> "\f";
            case "\\n" -> "\n";
            case "\\r" -> "\r";
            case "\\t" -> "\t";
            default -> escape.group().substring(1);
        };
    }
}
