package io.tamada.pg.os;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A command to run. Never put secrets in `argv`: every user of the host can read it.
///
/// @param argv the executable and its arguments
/// @param environment variables added to the agent's environment
/// @param directory the working directory; null for the agent's
/// @param errorLines receives each line of standard error as it arrives, where `\r` also ends a
///   line; may be null
/// @param output receives each line of standard output in the same way
/// @param setting the name under which the output of a user-supplied command is logged; null for
///   other commands
public record Command(
        List<String> argv,
        Map<String, String> environment,
        @Nullable Path directory,
        @Nullable Consumer<String> errorLines,
        @Nullable Consumer<String> output,
        @Nullable String setting) {

    public Command {
        argv = List.copyOf(argv);
        environment = Map.copyOf(environment);
    }

    public static Command of(List<String> argv) {
        return new Command(argv, Map.of(), null, null, null, null);
    }

    public static Command of(String... argv) {
        return of(List.of(argv));
    }

    /// Marks this as a user's command. All its output goes to the log, and nowhere else.
    public Command ofUser(String name) {
        return new Command(argv, environment, directory, errorLines, output, name);
    }

    public Command plus(List<String> arguments) {
        List<String> all = new ArrayList<>(argv);
        all.addAll(arguments);
        return new Command(all, environment, directory, errorLines, output, setting);
    }

    public Command with(String variable, String value) {
        Map<String, String> all = new LinkedHashMap<>(environment);
        all.put(variable, value);
        return new Command(argv, all, directory, errorLines, output, setting);
    }

    public Command with(Map<String, String> variables) {
        Map<String, String> all = new LinkedHashMap<>(environment);
        all.putAll(variables);
        return new Command(argv, all, directory, errorLines, output, setting);
    }

    public Command in(Path where) {
        return new Command(argv, environment, where, errorLines, output, setting);
    }

    public Command onErrorLine(Consumer<String> to) {
        return new Command(argv, environment, directory, to, output, setting);
    }

    public Command onOutputLine(Consumer<String> to) {
        return new Command(argv, environment, directory, errorLines, to, setting);
    }

    /// Returns the executable's name without its directory, for messages.
    public String program() {
        String first = argv.getFirst();
        return first.substring(first.lastIndexOf('/') + 1);
    }
}
