package io.tamada.ha.model.internal;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.SlotDefinition;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// Derives replication slot names from member names, and recognizes the names of short-lived slots.
public final class SlotNames {

    /// The first alternative is the format of PostgreSQL's `ReplicationSlotNameForTablesync`.
    private static final Pattern TRANSIENT =
            Pattern.compile("pg_\\d+_sync_\\d+_\\d+|citus_shard_(move|split)_slot_.*");

    private SlotNames() {}

    /// Whether the slot exists only while a subscriber copies a table, or Citus moves or splits a
    /// shard. It is inactive for much of that time, and its name cannot be configured in advance.
    public static boolean isTransient(String slot) {
        return TRANSIENT.matcher(slot).matches();
    }

    /// Returns the permanent logical slots that the cluster's primary should have, in order.
    public static List<String> logical(ClusterSettings cluster) {
        return !cluster.useSlots() || cluster.isStandbyCluster()
                ? List.of()
                : cluster.permanentSlots().entrySet().stream()
                        .filter(slot -> slot.getValue() instanceof SlotDefinition.Logical)
                        .filter(slot -> !"standby".equals(slot.getValue().clusterType()))
                        .map(Map.Entry::getKey)
                        .sorted()
                        .toList();
    }

    /// Returns the slot name of a member. The name is converted to lower case, `-` and `.` become
    /// `_`, and any other character outside `[a-z0-9_]` becomes `u` followed by its code point in
    /// at least four digits. The result is truncated to 63 characters. This must match Patroni.
    public static String of(MemberName member) {
        StringBuilder slot = new StringBuilder();
        member.value()
                .toLowerCase(java.util.Locale.ROOT)
                .codePoints()
                .forEach(c -> {
                    if ((c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '_') {
                        slot.appendCodePoint(c);
                    } else if (c == '-' || c == '.') {
                        slot.append('_');
                    } else {
                        slot.append(String.format(java.util.Locale.ROOT, "u%04d", c));
                    }
                });
        return slot.length() > 63 ? slot.substring(0, 63) : slot.toString();
    }
}
