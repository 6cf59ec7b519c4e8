package io.tamada.pg.server;

import java.util.List;
import java.util.regex.Pattern;

/// Extracts the errors with which the server has ended a start. A server that was killed has none.
public final class StartErrors {

    /// The exception is what clients get that connect too early.
    private static final Pattern ERROR =
            Pattern.compile("(?:FATAL|PANIC):(?![^|]*the database system is)[^|]*");

    private StartErrors() {}

    /// Leaves out the line prefixes and all numbers, which vary from run to run.
    public static List<String> of(String problem) {
        return ERROR.matcher(problem)
                .results()
                .map(error -> error.group().replaceAll("\\d+", "").strip())
                .toList();
    }
}
