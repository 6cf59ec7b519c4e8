package io.tamada.harness;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Runs programs for tests and tools. A word of a command that is a list stands for its items.
///
/// @param environment additional variables
/// @param timeout after which a program is killed
public record Shell(Path directory, Map<String, String> environment, Duration timeout) {

    /// For programs that depend on neither a directory nor a variable.
    public static final Shell PLAIN = new Shell(Path.of("/"), Map.of());

    public Shell(Path directory, Map<String, String> environment) {
        this(directory, environment, Duration.ofMinutes(3));
    }

    /// What a program printed, and its exit code.
    public record Result(int code, String out, String err) {

        /// Returns the standard output.
        ///
        /// @throws IOException if the program failed
        public String output() throws IOException {
            if (code != 0) {
                throw new IOException("exit code " + code + ": " + both().strip());
            }
            return out;
        }

        /// Returns the standard output, followed by the error output.
        public String both() {
            return out + err;
        }
    }

    /// Returns both outputs.
    ///
    /// @throws IOException if the program fails or times out
    public String run(Object... command) throws IOException, InterruptedException {
        return answering("", command);
    }

    /// Like [#run], with something typed in.
    public String answering(String input, Object... command)
            throws IOException, InterruptedException {
        Result result = attempt(input, command);
        if (result.code() != 0) {
            throw new IOException(
                    "%s: exit code %d: %s"
                            .formatted(words(command), result.code(), result.both().strip()));
        }
        return result.both();
    }

    /// Runs a program that may fail. Its outputs go to files, because a server that it leaves
    /// running would keep a pipe open.
    ///
    /// @throws IOException if it cannot start or times out
    public Result attempt(String input, Object... command)
            throws IOException, InterruptedException {
        Path in = Files.writeString(Files.createTempFile("shell", ".in"), input);
        Path out = Files.createTempFile("shell", ".out");
        Path err = Files.createTempFile("shell", ".err");
        try {
            Process process =
                    builder(command)
                            .redirectInput(in.toFile())
                            .redirectOutput(out.toFile())
                            .redirectError(err.toFile())
                            .start();
            try {
                if (!process.waitFor(timeout.toSeconds(), TimeUnit.SECONDS)) {
                    throw new IOException(words(command) + " timed out: " + read(out) + read(err));
                }
                return new Result(process.exitValue(), read(out), read(err));
            } finally {
                process.destroyForcibly();
            }
        } finally {
            Files.delete(in);
            Files.delete(out);
            Files.delete(err);
        }
    }

    /// Starts a program without waiting, and discards its output.
    public Process begin(Object... command) throws IOException {
        return builder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    private ProcessBuilder builder(Object... command) {
        ProcessBuilder builder = new ProcessBuilder(words(command)).directory(directory.toFile());
        builder.environment().putAll(environment);
        return builder;
    }

    private static List<String> words(Object... command) {
        return Stream.of(command)
                .flatMap(word -> word instanceof List<?> list ? list.stream() : Stream.of(word))
                .map(String::valueOf)
                .toList();
    }

    private static String read(Path file) throws IOException {
        return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    }
}
