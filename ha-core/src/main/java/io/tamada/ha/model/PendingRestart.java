package io.tamada.ha.model;

import io.tamada.ha.model.internal.SharedParameter;
import io.tamada.ha.model.internal.Values;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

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

    /// Whether a change lowers a parameter that must be at least as high on a standby as on the
    /// primary, such as `max_connections`. The primary must then restart before the standbys can
    /// apply it.
    public boolean lowersSharedLimit() {
        return reasons.keySet().stream()
                .anyMatch(name -> isSharedLimit(name) && increase(name) < 0);
    }

    /// Whether there is a change of any other kind, for which the standbys should restart before
    /// the primary.
    public boolean needsStandbysFirst() {
        return reasons.keySet().stream()
                .anyMatch(name -> !isSharedLimit(name) || increase(name) > 0);
    }

    private long increase(String name) {
        Change change = Objects.requireNonNull(reasons.get(name));
        long before = Values.integer(change.oldValue()).orElse(0);
        return Values.integer(change.newValue()).orElse(before) - before;
    }

    private static boolean isSharedLimit(String name) {
        return Stream.of(SharedParameter.values())
                .anyMatch(p -> p.standbyNeedsPrimaryValue() && p.parameter().equals(name));
    }
}
