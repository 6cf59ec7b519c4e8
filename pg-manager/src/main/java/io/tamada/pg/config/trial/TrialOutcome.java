package io.tamada.pg.config.trial;

import io.tamada.pg.format.ServerMessages;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The result of a [TrialStart].
public sealed interface TrialOutcome {

    /// @param warnings what PostgreSQL accepted with a warning, such as an invalid value for a
    ///   parameter of a library
    /// @param tlsOff whether the server is known to refuse TLS
    record Passed(List<String> warnings, boolean tlsOff) implements TrialOutcome {}

    record Failed(String reason) implements TrialOutcome {

        /// Whether another outcome is the same failure. Numbers are ignored, because sizes and keys
        /// vary from run to run.
        boolean isSameFailure(TrialOutcome other) {
            return other instanceof Failed(String that)
                    && reason.replaceAll("\\d+", "").equals(that.replaceAll("\\d+", ""));
        }
    }

    /// The trial could not run, so nothing is known about the configuration.
    record NotRun(String problem) implements TrialOutcome {}

    Pattern LINE = Pattern.compile("([A-Z]+): +(.*)");

    /// Matches the errors of a host that lacks a resource which even the smallest server needs.
    Pattern NO_RESOURCES =
            Pattern.compile(
                    "could not (create|map|open|resize) (anonymous )?(shared memory|semaphore)"
                            + "|could not fork|No space left on device|Too many open files|cannot be run as root|\"root\" execution");

    /// Interprets the server's English output, which has no line prefix.
    ///
    /// @param identFile the name by which the output refers to `pg_ident.conf`
    static TrialOutcome parse(String output, int exitCode, String identFile) {
        List<String> messages = messages(output);
        String noTls = "LOG: hostssl record cannot match";
        List<String> errors =
                messages.stream().filter(m -> !m.startsWith(noTls) && isError(m)).toList();
        if (messages.stream().noneMatch(m -> m.startsWith("LOG: startup process (PID"))) {
            String reason =
                    errors.isEmpty() ? "postgres exited with code " + exitCode : summarize(errors);
            return NO_RESOURCES.matcher(reason).find() ? new NotRun(reason) : new Failed(reason);
        }
        // The server would start, but without any user name map.
        List<String> maps =
                errors.stream()
                        .filter(m ->
                                m.contains(identFile)
                                        || m.startsWith("LOG: invalid regular expression"))
                        .toList();
        return !maps.isEmpty()
                ? new Failed(summarize(maps))
                : new Passed(
                        messages.stream()
                                .filter(m -> m.startsWith("WARNING:"))
                                .map(TrialOutcome::text)
                                .toList(),
                        messages.stream().anyMatch(m -> m.startsWith(noTls)));
    }

    /// Whether a message reports an error. Errors in configuration files have the severity `LOG`,
    /// and some errors have no severity.
    private static boolean isError(String message) {
        if (message.startsWith("LOG:")) {
            return message.startsWith("LOG: invalid")
                    || (message.contains("file \"") && !message.startsWith("LOG: skipping"));
        }
        return !message.startsWith("WARNING:") && !message.startsWith("NOTICE:");
    }

    /// Joins each message with its details.
    private static List<String> messages(String output) {
        List<String> messages = new ArrayList<>();
        for (String line : ServerMessages.in(output)) {
            Matcher m = LINE.matcher(line);
            if (!m.matches()) {
                messages.add(line.replaceFirst("^postgres: ", "").strip());
            } else if (List.of("DETAIL", "HINT", "CONTEXT").contains(m.group(1))
                    && !messages.isEmpty()) {
                messages.add(messages.removeLast() + " (" + m.group(2) + ")");
            } else {
                messages.add(m.group(1) + ": " + m.group(2));
            }
        }
        return messages;
    }

    private static String summarize(List<String> messages) {
        return String.join("; ", messages.stream().limit(4).map(TrialOutcome::text).toList());
    }

    private static String text(String message) {
        return message.replaceFirst("^[A-Z]+: ", "");
    }
}
