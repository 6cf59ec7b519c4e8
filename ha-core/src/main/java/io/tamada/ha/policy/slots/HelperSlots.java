package io.tamada.ha.policy.slots;

import io.tamada.ha.model.SlotFacts;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/// Recognizes the slots that PostgreSQL creates and drops by itself. They are inactive for a while
/// in normal use, and their names are not known in advance, so they cannot be configured.
public final class HelperSlots {

    /// Used by a subscriber during the first copy of a table. Source:
    /// `ReplicationSlotNameForTablesync`.
    private static final Pattern TABLE_COPY = Pattern.compile("pg_\\d+_sync_\\d+_\\d+");

    /// Inactive until `pg_createsubscriber` has finished and the subscriber is started.
    private static final Pattern CONVERSION = Pattern.compile("pg_createsubscriber_\\d+_[0-9a-f]+");

    private HelperSlots() {}

    /// Returns the names of those that may still be needed. On a standby they may remain from when
    /// it was a primary, and would retain WAL forever.
    public static List<String> needed(Map<String, SlotFacts> slots, boolean standby) {
        return slots.entrySet().stream()
                .filter(slot -> slot.getValue().logical())
                .filter(slot ->
                        TABLE_COPY.matcher(slot.getKey()).matches()
                                ? hasSubscription(slots, slot.getValue(), standby)
                                : !standby && CONVERSION.matcher(slot.getKey()).matches())
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    /// A table is copied only for a subscription, which has its own slot in the same database.
    private static boolean hasSubscription(
            Map<String, SlotFacts> slots, SlotFacts copy, boolean standby) {
        return slots.entrySet().stream()
                .filter(other -> !TABLE_COPY.matcher(other.getKey()).matches())
                .map(Map.Entry::getValue)
                .anyMatch(other ->
                        Objects.equals(other.database(), copy.database())
                                && (other.active() || !standby));
    }
}
