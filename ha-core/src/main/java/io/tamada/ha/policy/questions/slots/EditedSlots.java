package io.tamada.ha.policy.questions.slots;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.SlotDefinition;
import io.tamada.ha.policy.Observation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Handles logical slots that differ from their definition in type, database or plugin, or whose
/// definition has become invalid. The edit may be a mistake, and a new slot would lack the changes
/// that the consumer has not read. So such a slot is kept as it is, and reported.
public final class EditedSlots {

    /// The names of the setting that defines the permanent slots.
    static final List<String> KEYS =
            List.of("slots", "permanent_slots", "permanent_replication_slots");

    private EditedSlots() {}

    /// Returns the permanent slots. Where a logical slot on this server differs from its
    /// definition, the slot's actual database and plugin are used.
    static Map<String, SlotDefinition> effectiveDefinitions(Observation seen) {
        Map<String, SlotDefinition> all = new LinkedHashMap<>(seen.settings().permanentSlots());
        all.putAll(differing(seen));
        return all;
    }

    private static Map<String, SlotDefinition.Logical> differing(Observation seen) {
        Map<String, SlotDefinition.Logical> found = new TreeMap<>();
        LocalPostgres.Server server = seen.postgres().running();
        if (server == null || !seen.settings().useSlots()) {
            return found;
        }
        server.slots()
                .forEach((name, slot) -> {
                    if (slot.database() == null || slot.plugin() == null) {
                        return;
                    }
                    SlotDefinition declared = seen.settings().permanentSlots().get(name);
                    if (declared == null
                            ? isListed(seen, name)
                            : !SlotComparison.matchesDefinition(declared, slot)) {
                        String clusterType = declared == null ? null : declared.clusterType();
                        found.put(
                                name,
                                new SlotDefinition.Logical(
                                        slot.database(), slot.plugin(), clusterType));
                    }
                });
        return found;
    }

    private static boolean isListed(Observation seen, String name) {
        return KEYS.stream().anyMatch(key -> seen.settings().document().at(key, name) != null);
    }

    /// @return null if every logical slot is as defined
    public static @Nullable Finding problem(Observation seen) {
        String slots =
                differing(seen).entrySet().stream()
                        .map(slot ->
                                "logical slot %s has database %s and plugin %s, but its definition differs"
                                        .formatted(
                                                slot.getKey(),
                                                slot.getValue().database(),
                                                slot.getValue().plugin()))
                        .collect(Collectors.joining("; "));
        return slots.isEmpty()
                ? null
                : AlarmCode.REPLICATION_SLOTS_DIFFER.finding(
                        slots + "; such a slot is kept, and no new copies are made",
                        "correct the definition; to replace a slot and give up its position, remove it from slots, and declare it again when it is gone");
    }
}
