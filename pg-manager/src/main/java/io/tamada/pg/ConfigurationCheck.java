package io.tamada.pg;

import io.tamada.ha.model.PendingRestart;
import java.util.List;

/// What a member would do with other settings. Each message begins with the setting's name.
///
/// @param rejected the settings that would not take effect as written, with the reasons
/// @param alreadyRejected those of `rejected` that the present settings have too
/// @param warnings connections that would be refused, and what could not be tried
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
