package io.tamada.pg.config.trial;

import io.tamada.pg.settings.ServerConfig;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// The result of a [ConfigTrial].
///
/// @param accepted the configuration to install
/// @param corrections messages about single values that are not used as written
/// @param warnings connections that the accepted configuration would refuse
/// @param outcome how the accepted configuration fared in the trial start
public record Verdict(
        ServerConfig wanted,
        ServerConfig accepted,
        List<String> corrections,
        List<Culprits.Rejection> rejections,
        List<String> warnings,
        TrialOutcome outcome,
        List<CommandTrial.Refusal> refusedCommands) {

    /// Whether another trial could not change anything, unless the host changes.
    boolean isFinal() {
        return rejections.isEmpty()
                && refusedCommands.isEmpty()
                && outcome instanceof TrialOutcome.Passed;
    }

    Set<String> rejected() {
        Set<String> all = new TreeSet<>();
        rejections.forEach(rejection -> all.addAll(rejection.settings()));
        return all;
    }
}
