package io.tamada.testkit.internal;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Tests that a parser handles inputs of the maximum size, with the stack and heap that the
/// launchers give the JVM.
///
/// Recursion, backtracking and memory all grow with repetition, so each input repeats a few pieces
/// of the syntax until it has the largest size. The inputs are the same in every run. The system
/// properties are those of [Mutations].
public final class AtLimit {

    /// The stack size that the launchers set, and the smallest of their heap sizes.
    public static final List<String> JVM_OPTIONS =
            List.of("-Xss256k", "-Xmx48m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

    /// The timeout is far above what a linear-time parser needs on a busy host, and far below what
    /// a quadratic one needs.
    private static final int MINUTES_MAX = 3;

    private static final int RANDOM_INPUTS = 3;

    private AtLimit() {}

    /// The code under test.
    @FunctionalInterface
    public interface Parser {
        /// Parses the input, catches the parser's own rejection, and may assert what it got.
        void parse(String input) throws Exception;
    }

    /// Runs the `main` method of a class in such a JVM.
    ///
    /// @throws AssertionError with its output, unless it succeeds
    public static void run(Class<?> main, Path directory) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(JVM_OPTIONS);
        for (String name : List.of("mutations.seed", "mutations.factor")) {
            command.add("-D" + name + "=" + Long.getLong(name, 1));
        }
        String classPath =
                Stream.of("java.class.path", "jdk.module.path")
                        .map(System::getProperty)
                        .filter(Objects::nonNull)
                        .collect(Collectors.joining(File.pathSeparator));
        command.addAll(List.of("-cp", classPath, main.getName(), directory.toString()));
        Path output = directory.resolve("output");
        Process process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
        try {
            if (!process.waitFor(MINUTES_MAX, TimeUnit.MINUTES) || process.exitValue() != 0) {
                throw new AssertionError(Files.readString(output, StandardCharsets.ISO_8859_1));
            }
        } finally {
            process.destroyForcibly();
        }
    }

    /// Like [#each], followed by random sequences of the pieces.
    public static void check(int bytes, String frame, List<String> pieces, Parser parser)
            throws Exception {
        Random random = new Random(Long.getLong("mutations.seed", 1));
        List<String> units = new ArrayList<>(pieces);
        for (int i = 0; i < RANDOM_INPUTS * Integer.getInteger("mutations.factor", 1); i++) {
            units.add(
                    random.ints(2 + random.nextInt(3), 0, pieces.size())
                            .mapToObj(pieces::get)
                            .collect(Collectors.joining()));
        }
        each(bytes, frame, units, parser);
    }

    /// Tries one input for each unit.
    ///
    /// @param bytes the largest size of an input, in UTF-8
    /// @param frame the text around the repeated unit, with `%s` in its place
    public static void each(int bytes, String frame, List<String> units, Parser parser)
            throws Exception {
        for (String unit : units) {
            // The last line of the output names the input that failed or did not end.
            System.out.println((frame + " with " + unit).replace("\n", "\\n"));
            parser.parse(frame.replace("%s", unit.repeat((bytes - size(frame)) / size(unit))));
        }
    }

    private static int size(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }
}
