package io.tamada.operations.config;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Formats the message with which a configuration change is refused.
public final class ConfigRefusalText {

    private static final Pattern FALLBACK =
            Pattern.compile(
                    ": using .*$|(:|; it is) ignored$|; the default is used$|(?<=: )ignored; ");

    private ConfigRefusalText() {}

    /// Joins the problems into one message. Phrases such as "the default is used" are removed,
    /// because a refused change is not stored and the current values stay.
    public static String of(List<String> problems) {
        return problems.stream()
                .map(problem -> FALLBACK.matcher(problem).replaceAll(""))
                .collect(Collectors.joining("; "));
    }
}
