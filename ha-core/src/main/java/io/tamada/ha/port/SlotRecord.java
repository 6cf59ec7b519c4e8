package io.tamada.ha.port;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.SlotDefinition;
import io.tamada.ha.model.SlotFacts;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// What a member remembers about the replication slots of its server. The current state is not
/// enough: a slot that no member or setting needs may belong to the user, and a slot that the DCS
/// does not list may have existed earlier.
///
/// @param managed the slots that have belonged to a member or have been in the configuration
/// @param ofPrimary the other slots that the server has, or had, as a primary
/// @param existed the permanent logical slots that have existed on any member
public record SlotRecord(Set<String> managed, Set<String> ofPrimary, Set<String> existed) {

    public static final SlotRecord EMPTY = new SlotRecord(Set.of(), Set.of(), Set.of());

    public SlotRecord {
        managed = Set.copyOf(managed);
        ofPrimary = Set.copyOf(ofPrimary);
        existed = Set.copyOf(existed);
    }

    /// Returns the record for a plan that is about to be carried out.
    public SlotRecord planned(SlotPlan plan) {
        Set<String> nowManaged = new HashSet<>(managed);
        Set<String> nowExisted = new HashSet<>(existed);
        plan.wanted()
                .forEach((name, slot) -> {
                    nowManaged.add(name);
                    if (slot.definition() instanceof SlotDefinition.Logical
                            && slot.position() != null) {
                        nowExisted.add(name);
                    }
                });
        return new SlotRecord(nowManaged, ofPrimary, nowExisted);
    }

    /// Returns the record after a probe. A slot that no longer exists is forgotten, so that the
    /// user can reuse its name.
    public SlotRecord seen(LocalPostgres postgres, ClusterSettings settings) {
        LocalPostgres.Server server = postgres.running();
        if (server == null) {
            return this;
        }

        Map<String, SlotDefinition> declared = settings.permanentSlots();
        Set<String> nowManaged = new HashSet<>();
        Set<String> nowOfPrimary = new HashSet<>();
        Set<String> nowExisted = new HashSet<>(existed);
        for (Map.Entry<String, SlotFacts> entry : server.slots().entrySet()) {
            String name = entry.getKey();
            SlotFacts slot = entry.getValue();
            if (slot.logical()) {
                nowExisted.add(name);
            }
            // A failover slot that is no longer declared is left to PostgreSQL and its consumer.
            if ((managed.contains(name) && !slot.failover())
                    || (settings.useSlots() && declared.containsKey(name))) {
                nowManaged.add(name);
            } else if (postgres instanceof LocalPostgres.Primary || ofPrimary.contains(name)) {
                nowOfPrimary.add(name);
            }
        }
        nowExisted.removeIf(name -> !(declared.get(name) instanceof SlotDefinition.Logical));
        return new SlotRecord(nowManaged, nowOfPrimary, nowExisted);
    }
}
