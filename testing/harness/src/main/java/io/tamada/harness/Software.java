package io.tamada.harness;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// An installation of Tamada or Patroni.
///
/// @param agent runs a member
/// @param ctl is the operator's command
public record Software(Path agent, Path ctl) {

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
    public Shell.Result control(Member member, String input, String... arguments)
            throws IOException, InterruptedException {
        return new Shell(Path.of("").toAbsolutePath(), member.environment())
                .attempt(input, ctl, "-c", member.configuration(), List.of(arguments));
    }
}
