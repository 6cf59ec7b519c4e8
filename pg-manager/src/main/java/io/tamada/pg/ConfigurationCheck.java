package io.tamada.pg;

import io.tamada.ha.model.PendingRestart;
import java.util.List;

/// The result of checking settings on a member without applying them. Each message begins with the
/// setting's name.
///
/// @param rejected the settings that would not take effect as written, with the reasons
/// @param alreadyRejected the entries of `rejected` that also apply to the current settings
/// @param warnings connections that would be refused, and settings that could not be checked
/// @param restart the parameters that would take effect only after a restart
public record ConfigurationCheck(
        List<String> rejected,
        List<String> alreadyRejected,
        List<String> warnings,
        PendingRestart restart) {

    public ConfigurationCheck {
        rejected = List.copyOf(rejected);
        alreadyRejected = List.copyOf(alreadyRejected);
        warnings = List.copyOf(warnings);
    }
}
