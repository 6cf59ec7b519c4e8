package io.tamada.client;

import java.time.Instant;
import java.util.List;

/// One version of the dynamic configuration.
///
/// @param time when a member first saw it
/// @param changes one line for each setting that differs from the version before, without secrets;
///   empty for the oldest version that is remembered
public record ConfigRevision(Instant time, List<String> changes) {

    public ConfigRevision {
        changes = List.copyOf(changes);
    }
}
