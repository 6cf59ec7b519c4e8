package io.tamada.pg.config.trial;

import io.tamada.ha.model.internal.Errors;
import io.tamada.pg.config.file.ConfigFiles;
import io.tamada.pg.internal.ControlledParameter;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.os.ScratchDirectory;
import io.tamada.pg.settings.Binaries;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Validates parameters with the installed server binary, in a temporary directory, before they are
/// written to the real configuration. Only that binary knows the names, values, units and ranges of
/// its version and build.
final class ParameterTrial {

    private static final System.Logger LOG = System.getLogger(ParameterTrial.class.getName());

    /// Two rounds are normally enough: the server reports all unknown names first, and then all
    /// invalid values.
    private static final int ROUNDS_MAX = 5;

    /// These affect the format of the server's error messages, so they are written last.
    private static final Set<String> LOG_FORMAT_PARAMETERS =
            Set.of("log_min_messages", "log_error_verbosity", "log_line_prefix", "log_destination");

    private final Binaries binaries;
    private final CommandRunner runner = new CommandRunner();

    /// A configuration file to validate.
    ///
    /// @param names the parameter on each line
    private record Draft(String text, List<String> names) {}

    ParameterTrial(Binaries binaries) {
        this.binaries = binaries;
    }

    /// Returns the parameters without the values that the server would reject. Such a parameter
    /// keeps its last good value. Without one, a number is clamped to its range and any other value
    /// is dropped. Returns all parameters if the binary cannot be run.
    ///
    /// @param problems receives a message for each value that was replaced or dropped
    Map<String, String> valid(
            Map<String, String> asked, Map<String, String> lastGood, List<String> problems)
            throws InterruptedException {
        Map<String, String> accepted = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        accepted.putAll(asked);
        try {
            for (int round = 0; round < ROUNDS_MAX; round++) {
                Draft draft = draft(accepted);
                List<ParameterError> errors =
                        ParameterError.parse(read(draft.text()), draft.names());
                boolean changed = false;
                for (ParameterError error : errors) {
                    changed |= correct(error, accepted, lastGood, problems);
                }
                if (!changed) {
                    break;
                }
            }
        } catch (IOException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "Could not validate the parameters: {0}",
                    Errors.text(e));
        }
        return accepted;
    }

    private static boolean correct(
            ParameterError error,
            Map<String, String> accepted,
            Map<String, String> lastGood,
            List<String> problems) {
        String name = error.parameter();
        String value = accepted.get(name);
        String replacement = lastGood.get(name);
        if (replacement == null || replacement.equals(value) || error.reason() == null) {
            replacement = error.bound();
        }
        if (replacement == null) {
            replacement = ControlledParameter.defaultValue(name);
        }
        if (value == null || value.equals(replacement)) {
            return false;
        }
        if (replacement == null) {
            accepted.remove(name);
        } else {
            accepted.put(name, replacement);
        }
        problems.add(
                "postgresql.parameters."
                        + name
                        + ": "
                        + error.describe(value)
                        + (replacement == null ? ": ignored" : ": using " + replacement));
        return true;
    }

    private static Draft draft(Map<String, String> values) {
        StringBuilder text = new StringBuilder();
        List<String> names = new ArrayList<>();
        values.entrySet().stream()
                .sorted(Comparator.comparingInt(e -> rank(e.getKey())))
                .forEach(e -> {
                    text.append(e.getKey() + " = " + ConfigFiles.quoted(e.getValue()) + "\n");
                    names.add(e.getKey());
                });
        return new Draft(text.toString(), names);
    }

    private static int rank(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        return LOG_FORMAT_PARAMETERS.contains(lower) || lower.startsWith("lc_") ? 1 : 0;
    }

    /// Returns the server's error output for a configuration.
    private String read(String text) throws IOException, InterruptedException {
        try (ScratchDirectory scratch = ScratchDirectory.create("tamada-")) {
            Path directory = scratch.path();
            Path conf = directory.resolve("postgresql.conf");
            Files.write(conf, text.getBytes(StandardCharsets.UTF_8));
            // With -C, postgres reads its configuration and exits without starting.
            CommandResult result =
                    runner.run(
                            Command.of(
                                            binaries.path("postgres"),
                                            "-C",
                                            "data_directory",
                                            "-D",
                                            directory.toString())
                                    .with("LC_ALL", "C"),
                            Binaries.SHORT_TIMEOUT);
            if (result.exitCode() == CommandResult.NOT_STARTED) {
                throw new IOException(result.problem("postgres"));
            }
            return result.err();
        }
    }
}
