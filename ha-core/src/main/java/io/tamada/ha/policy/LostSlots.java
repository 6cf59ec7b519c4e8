package io.tamada.ha.policy;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.SlotDefinition;
import io.tamada.ha.model.SlotFacts;
import io.tamada.ha.model.Values;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Permanent logical slots that have lost their position: invalidated, or not on this member when
/// it was promoted. A new slot of that name would make its consumer skip changes without an error.
///
/// `/status` is the record that a slot has existed. It keeps the name of a lost slot with position
/// 0, which also keeps standbys from trying to copy it.
final class LostSlots {

    private static final String OPTION = "recreate_if_lost";

    private LostSlots() {}

    /// The lost slots of this primary, which stay as they are until an operator acts.
    static Set<String> kept(Observation seen, ClusterView view) {
        Set<String> kept = new TreeSet<>();
        LocalPostgres.Server server = seen.postgres().running();
        if (server == null
                || seen.lease() == null
                || seen.settings().isStandbyCluster()
                || !seen.settings().useSlots()) {
            return kept;
        }
        seen.settings()
                .permanentSlots()
                .forEach((name, definition) -> {
                    SlotFacts local = server.slots().get(name);
                    boolean lost =
                            local == null
                                    ? view.status().slots().containsKey(name)
                                    : local.lost() && SlotPlanner.isOfKind(definition, local);
                    boolean applies =
                            definition instanceof SlotDefinition.Logical
                                    && !"standby".equals(definition.clusterType());
                    if (applies && lost && !mayRecreate(seen.settings(), name)) {
                        kept.add(name);
                    }
                });
        return kept;
    }

    private static boolean mayRecreate(ClusterSettings settings, String name) {
        return Stream.of("slots", "permanent_slots", "permanent_replication_slots")
                .anyMatch(key ->
                        Values.bool(settings.document().at(key, name, OPTION)).orElse(false));
    }

    /// Adds the logical slots that exist or have existed, but have no position to copy.
    static void mark(
            Deliberation d,
            ClusterView view,
            LocalPostgres.Server server,
            Map<String, Lsn> positions) {
        d.seen.settings()
                .permanentSlots()
                .forEach((name, definition) -> {
                    SlotFacts local = server.slots().get(name);
                    boolean known = local != null || view.status().slots().containsKey(name);
                    boolean usable = local != null && !local.lost() && positions.containsKey(name);
                    if (definition instanceof SlotDefinition.Logical && known && !usable) {
                        positions.put(name, Lsn.ZERO);
                    }
                });
    }

    /// @return null when no slot is lost
    static @Nullable String alarm(Observation seen) {
        Set<String> lost =
                seen.store() instanceof StoreAnswer.Seen(ClusterView view)
                        ? kept(seen, view)
                        : Set.of();
        return lost.isEmpty()
                ? null
                : "logical slots "
                        + lost
                        + " have lost their position; resynchronize their consumers, then drop and create"
                        + " the slots on the primary, or set "
                        + OPTION
                        + " in their definition";
    }
}
