package demo;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// Runs the host's programs.
@NullMarked
final class Commands {

    private static final int SECONDS_MAX = 90;

    private Commands() {}

    /// Returns the output.
    ///
    /// @param prefix a command that wraps it, such as [Host#enter]
    /// @throws IOException if it fails or times out
    static String run(List<String> prefix, Object... words)
            throws IOException, InterruptedException {
        List<String> command =
                Stream.concat(prefix.stream(), Stream.of(words).map(String::valueOf)).toList();
        Path output = Files.createTempFile("chaos", ".out");
        try {
            Process process =
                    new ProcessBuilder(command)
                            .directory(Path.of("/").toFile())
                            .redirectErrorStream(true)
                            .redirectOutput(output.toFile())
                            .start();
            if (!process.waitFor(SECONDS_MAX, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                throw new IOException(List.of(words) + " timed out");
            }
            if (process.exitValue() != 0) {
                throw new IOException(List.of(words) + ": " + Files.readString(output).strip());
            }
            return Files.readString(output);
        } finally {
            Files.delete(output);
        }
    }

    /// Ignores the processes that have exited.
    static void signal(String name, List<ProcessHandle> processes)
            throws IOException, InterruptedException {
        run(
                List.of("sh", "-c", "kill -$0 \"$@\" || true", name),
                processes.stream()
                        .filter(ProcessHandle::isAlive)
                        .map(ProcessHandle::pid)
                        .toArray());
    }
}
