package io.tamada.operations.protocol;

import java.util.List;
import java.util.Objects;

/// An entry of the response to `GET /config-history`.
///
/// @param changes the differences from the previous configuration, without secrets
/// @param time when the member first saw this configuration
public record HistoryEntry(List<String> changes, String time) {

    public HistoryEntry {
        changes = Objects.requireNonNullElse(changes, List.of());
        Objects.requireNonNull(time);
    }
}
