package io.tamada.pg.config.trial;

import io.tamada.pg.settings.ServerConfig;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// The result of a [ConfigTrial].
///
/// @param accepted the configuration to install
/// @param corrections messages about single values that are not used as written
/// @param warnings connections that the accepted configuration would refuse
/// @param outcome the result of the trial start with the accepted configuration
public record ConfigTrialResult(
        ServerConfig wanted,
        ServerConfig accepted,
        List<String> corrections,
        List<Rejection> rejections,
        List<String> warnings,
        TrialOutcome outcome,
        List<RefusedCommand> refusedCommands) {

    /// Settings that are not installed, and the reason.
    public record Rejection(Set<String> settings, String reason) {

        String text() {
            return ServerConfig.paths(settings) + ": " + reason;
        }
    }

    /// A recovery command that is not installed, because the shell cannot run it.
    ///
    /// @param previous the command that is used instead; empty if there is none that works
    public record RefusedCommand(String name, String command, String previous) {

        /// The message leaves out the command, because it may contain a password.
        Rejection rejection() {
            return new Rejection(
                    Set.of(name), "its program was not found or is not executable on this host");
        }

        @Override
        public String toString() {
            return name;
        }
    }

    /// Whether the trial has passed entirely, so that repeating it is pointless unless the host
    /// changes.
    boolean hasFullyPassed() {
        return rejections.isEmpty()
                && refusedCommands.isEmpty()
                && outcome instanceof TrialOutcome.Passed;
    }

    /// Returns a message for each rejected setting or command.
    public Stream<String> rejectionTexts() {
        return Stream.concat(
                        rejections.stream(),
                        refusedCommands.stream().map(RefusedCommand::rejection))
                .map(Rejection::text);
    }
}
