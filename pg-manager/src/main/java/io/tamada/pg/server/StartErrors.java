package io.tamada.pg.server;

import java.util.List;
import java.util.regex.Pattern;

/// Extracts the errors with which a server start has failed. A server that was killed has none.
public final class StartErrors {

    /// Excludes "the database system is ...", which is only the error for clients that connect too
    /// early.
    private static final Pattern ERROR =
            Pattern.compile("(?:FATAL|PANIC):(?![^|]*the database system is)[^|]*");

    private StartErrors() {}

    /// Returns the errors without line prefixes and numbers, which vary from run to run.
    public static List<String> of(String problem) {
        return ERROR.matcher(problem)
                .results()
                .map(error -> error.group().replaceAll("\\d+", "").strip())
                .toList();
    }
}
