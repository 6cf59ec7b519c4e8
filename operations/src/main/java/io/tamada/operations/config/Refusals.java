package io.tamada.operations.config;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Words the refusal of a change of the configuration.
public final class Refusals {

    private static final Pattern FALLBACK =
            Pattern.compile(
                    ": using .*$|(:|; it is) ignored$|; the default is used$|(?<=: )ignored; ");

    private Refusals() {}

    /// Joins the problems without what a member would do instead: the change is not stored, so the
    /// present values stay.
    public static String of(List<String> problems) {
        return problems.stream()
                .map(problem -> FALLBACK.matcher(problem).replaceAll(""))
                .collect(Collectors.joining("; "));
    }
}
