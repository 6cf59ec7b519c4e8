package io.tamada.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// An installation of Tamada or Patroni.
///
/// @param agent runs a member
/// @param ctl is the operator's command
public record Software(Path agent, Path ctl) {

    private static final int COMMAND_MINUTES_MAX = 3;

    /// The exit code and output of a command.
    public record Result(int code, String out, String err) {

        /// The standard output of a command that succeeded.
        ///
        /// @throws IOException when it failed
        public String output() throws IOException {
            if (code != 0) {
                throw new IOException("exit code " + code + ": " + (out + err).strip());
            }
            return out;
        }
    }

    /// @param distribution the unpacked distribution
    public static Software tamada(Path distribution) {
        return new Software(
                distribution.resolve("bin/tamada"), distribution.resolve("bin/tamadactl"));
    }

    /// @param programs the directory that holds `patroni` and `patronictl`
    public static Software patroni(Path programs) {
        return new Software(programs.resolve("patroni"), programs.resolve("patronictl"));
    }

    public boolean isPatroni() {
        return ctl.endsWith("patronictl");
    }

    /// Runs the operator's command with a member's configuration and environment.
    ///
    /// @param input what the operator types
    public Result control(Member member, String input, String... arguments)
            throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(List.of(ctl.toString(), "-c", member.configuration().toString()));
        command.addAll(List.of(arguments));
        return run(command, member.environment(), input);
    }

    private static Result run(List<String> command, Map<String, String> environment, String input)
            throws IOException, InterruptedException {
        Path in = Files.writeString(Files.createTempFile("ctl", ".in"), input);
        Path out = Files.createTempFile("ctl", ".out");
        Path err = Files.createTempFile("ctl", ".err");
        try {
            ProcessBuilder builder =
                    new ProcessBuilder(command)
                            .redirectInput(in.toFile())
                            .redirectOutput(out.toFile())
                            .redirectError(err.toFile());
            builder.environment().putAll(environment);
            Process process = builder.start();
            if (!process.waitFor(COMMAND_MINUTES_MAX, TimeUnit.MINUTES)) {
                process.destroyForcibly();
            }
            return new Result(process.waitFor(), Files.readString(out), Files.readString(err));
        } finally {
            Files.delete(in);
            Files.delete(out);
            Files.delete(err);
        }
    }
}
