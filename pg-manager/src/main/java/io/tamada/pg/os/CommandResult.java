package io.tamada.pg.os;

import java.util.Arrays;
import java.util.List;

/// The result of a command.
///
/// @param exitCode the exit code, or [#NOT_STARTED] or [#TIMED_OUT]
/// @param out standard output, without its middle if it is very long
/// @param err standard error, without its middle if it is very long
public record CommandResult(int exitCode, String out, String err) {

    public static final int NOT_STARTED = -1;
    public static final int TIMED_OUT = -2;

    public boolean succeeded() {
        return exitCode == 0;
    }

    /// Whether the program did not run or did not finish, so that the exit code is not its answer.
    /// A shell or the dynamic linker exits with 126 or 127 if it cannot run a program, and a shell
    /// exits with more than 128 after a signal.
    public boolean isInconclusive() {
        return exitCode < 0 || exitCode >= 126;
    }

    /// Describes a failure in one line: how the command ended, and its last lines of output.
    public String problem(String what) {
        String output = lastLines(err.isBlank() ? out : err);
        String end =
                switch (exitCode) {
                    case NOT_STARTED -> " could not be started";
                    case TIMED_OUT -> " timed out";
                    default -> " failed with exit code " + exitCode;
                };
        return what + end + (output.isEmpty() ? "" : ": " + output);
    }

    private static String lastLines(String text) {
        List<String> lines =
                Arrays.stream(text.split("[\r\n]+", -1))
                        .map(String::strip)
                        .filter(line -> !line.isEmpty())
                        .toList();
        return String.join(" | ", lines.subList(Math.max(0, lines.size() - 3), lines.size()));
    }
}
