package io.tamada.rest;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.PendingRestart;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// Tries dynamic configurations on this member, and remembers the previous ones.
public interface ConfigService {

    /// The result of trying a configuration on a member. Each message begins with the setting's
    /// name.
    ///
    /// @param problems new mistakes that are the same on all members
    /// @param notes new remarks that are the same on all members
    /// @param rejected what this member would not apply as written
    /// @param alreadyRejected those of `rejected` that the present configuration has too
    /// @param warnings connections that this member would refuse, and what it could not try
    /// @param overridden the changed settings that this member's local configuration overrides
    record Check(
            List<String> problems,
            List<String> notes,
            List<String> rejected,
            List<String> alreadyRejected,
            List<String> warnings,
            List<String> overridden,
            PendingRestart restart) {}

    /// One change of the dynamic configuration.
    ///
    /// @param time when the member first saw this configuration
    /// @param changes the differences from the previous configuration, without secrets; empty for
    ///   the oldest
    record Change(Instant time, List<String> changes) {}

    /// Tries a complete configuration, and changes nothing.
    Check check(ConfigDocument candidate) throws InterruptedException;

    /// Returns the latest changes, newest first.
    List<Change> history() throws InterruptedException;

    /// Returns the configuration that was in force this many changes before `current`, with the
    /// `pause` of `current`. A secret that has changed since is masked.
    Optional<ConfigDocument> previous(ConfigDocument current, int steps);
}
