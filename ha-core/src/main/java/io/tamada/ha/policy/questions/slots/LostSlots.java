package io.tamada.ha.policy.questions.slots;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.SlotDefinition;
import io.tamada.ha.model.SlotFacts;
import io.tamada.ha.model.internal.Values;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.StoreAnswer;
import io.tamada.ha.policy.questions.DecisionInput;
import io.tamada.ha.port.SlotRecord;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Handles permanent logical slots that have lost their position, because they were invalidated or
/// were missing when this member was promoted. Recreating such a slot would make its consumer skip
/// changes without an error.
///
/// Both `/status` and each member's [SlotRecord] show that a slot has existed, because either can
/// be lost. `/status` lists a lost slot with position 0, which also stops standbys from copying it.
public final class LostSlots {

    private static final String OPTION = "recreate_if_lost";

    private LostSlots() {}

    /// Returns the lost slots of this primary, which are left unchanged until an operator acts.
    static Set<String> kept(Observation seen, ClusterView view) {
        Set<String> kept = new TreeSet<>();
        LocalPostgres.Server server = seen.postgres().running();
        if (server == null
                || seen.lease() == null
                || seen.settings().isStandbyCluster()
                || !seen.settings().useSlots()) {
            return kept;
        }
        EditedSlots.effectiveDefinitions(seen)
                .forEach((name, definition) -> {
                    SlotFacts local = server.slots().get(name);
                    boolean lost =
                            local == null
                                    ? hasExisted(seen, view, name)
                                    : local.lost()
                                            && SlotComparison.matchesDefinition(definition, local);
                    boolean applies =
                            definition instanceof SlotDefinition.Logical
                                    && !"standby".equals(definition.clusterType());
                    if (applies && lost && !mayRecreate(seen.settings(), name)) {
                        kept.add(name);
                    }
                });
        return kept;
    }

    private static boolean hasExisted(Observation seen, ClusterView view, String name) {
        SlotRecord record = seen.facts().slotRecord();
        return view.status().slots().containsKey(name)
                || (record != null && record.existed().contains(name));
    }

    private static boolean mayRecreate(ClusterSettings settings, String name) {
        return EditedSlots.KEYS.stream()
                .anyMatch(key ->
                        Values.bool(settings.document().at(key, name, OPTION)).orElse(false));
    }

    /// Sets position 0 in `positions` for the logical slots that exist or have existed, but have no
    /// position that a standby could copy.
    public static void markWithoutPosition(
            DecisionInput k,
            ClusterView view,
            LocalPostgres.Server server,
            Map<String, Lsn> positions) {
        EditedSlots.effectiveDefinitions(k.seen())
                .forEach((name, definition) -> {
                    SlotFacts local = server.slots().get(name);
                    boolean known = local != null || hasExisted(k.seen(), view, name);
                    boolean usable = local != null && !local.lost() && positions.containsKey(name);
                    if (definition instanceof SlotDefinition.Logical && known && !usable) {
                        positions.put(name, Lsn.ZERO);
                    }
                });
    }

    /// @return null if no slot is lost
    public static @Nullable Finding problem(Observation seen) {
        Set<String> lost =
                seen.store() instanceof StoreAnswer.Seen(ClusterView view)
                        ? kept(seen, view)
                        : Set.of();
        return lost.isEmpty()
                ? null
                : AlarmCode.LOGICAL_SLOT_LOST.finding(
                        "logical slots " + lost + " have lost their position",
                        "resynchronize their consumers, then drop and create the slots on the primary, or set "
                                + OPTION
                                + " in their definition");
    }
}
