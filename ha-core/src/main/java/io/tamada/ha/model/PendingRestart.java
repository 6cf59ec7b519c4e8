package io.tamada.ha.model;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/// Parameter changes that take effect only after a PostgreSQL restart.
///
/// @param reasons the current and new value of each parameter, in human-readable units
public record PendingRestart(Map<String, Change> reasons) {

    public record Change(String oldValue, String newValue) {}

    public static final PendingRestart NONE = new PendingRestart(Map.of());

    public PendingRestart {
        reasons = Collections.unmodifiableMap(new TreeMap<>(reasons));
    }

    public boolean isPending() {
        return !reasons.isEmpty();
    }
}
