package io.tamada.ha.policy.questions.slots;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.SlotFacts;
import io.tamada.ha.model.internal.SlotNames;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.port.SlotRecord;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Handles the slots that belong to other programs. Such a slot is inactive whenever its consumer
/// restarts. If it were dropped then, the consumer could create it again and skip changes.
public final class ForeignSlots {

    private static final int DECODES_ON_STANDBY = 160_000;

    private ForeignSlots() {}

    /// Returns the slots of other programs that must not be dropped. Those of a former primary are
    /// kept until it follows another primary, because it may be promoted again first. After that
    /// they would retain WAL forever, and the new primary removes the catalog rows that they need.
    static List<String> kept(Observation seen, ClusterView view) {
        Map<String, SlotFacts> slots = of(seen, view);
        SlotRecord record = seen.facts().slotRecord();
        if (record != null
                && seen.postgres() instanceof LocalPostgres.Standby standby
                && followsAnotherPrimary(seen, view, standby)) {
            boolean decodes = standby.server().version() >= DECODES_ON_STANDBY;
            slots.keySet().removeAll(record.ofPrimary());
            slots.values().removeIf(slot -> slot.isLeftover(true) || (slot.logical() && !decodes));
        }
        return List.copyOf(slots.keySet());
    }

    private static boolean followsAnotherPrimary(
            Observation seen, ClusterView view, LocalPostgres.Standby standby) {
        if (seen.settings().isStandbyCluster()) {
            return standby.isStreaming();
        }
        MemberStatus leader = view.leaderMember();
        return leader != null && !leader.name().equals(seen.me().name()) && leader.isPrimary();
    }

    private static Map<String, SlotFacts> of(Observation seen, ClusterView view) {
        LocalPostgres.Server server = seen.postgres().running();
        Map<String, SlotFacts> slots = new TreeMap<>(server == null ? Map.of() : server.slots());
        SlotRecord record = seen.facts().slotRecord();
        slots.keySet()
                .removeIf(name ->
                        record == null
                                ? !SlotNames.isTransient(name)
                                : record.managed().contains(name));
        slots.keySet().removeAll(view.status().retainSlots());
        view.members().keySet().forEach(member -> slots.remove(SlotNames.of(member)));
        if (seen.settings().useSlots()) {
            slots.keySet().removeAll(seen.settings().permanentSlots().keySet());
        }
        return slots;
    }

    private static boolean isIgnored(Observation seen, Map.Entry<String, SlotFacts> slot) {
        return seen.settings().ignoreSlots().stream()
                .anyMatch(matcher -> matcher.matches(slot.getKey(), slot.getValue()));
    }

    /// Returns a former primary's alarm for the failover slots that it may not drop; null if there
    /// are none. PostgreSQL stops synchronizing all slots when it finds a local slot with the name
    /// of one on the primary.
    public static @Nullable Finding staleFailoverSlotAlarm(Observation seen) {
        ClusterView view = seen.view();
        if (view == null
                || !(seen.postgres() instanceof LocalPostgres.Standby standby)
                || !followsAnotherPrimary(seen, view, standby)) {
            return null;
        }
        List<String> names =
                standby.server().slots().entrySet().stream()
                        .filter(slot -> slot.getValue().isLeftover(true) && isIgnored(seen, slot))
                        .map(Map.Entry::getKey)
                        .sorted()
                        .toList();
        return names.isEmpty()
                ? null
                : AlarmCode.STALE_FAILOVER_SLOT.finding(
                        "the failover slots %s date from when this server was a primary; they retain WAL, and stop the synchronization of slots"
                                .formatted(names),
                        "drop them on this standby with pg_drop_replication_slot(), or remove them from ignore_slots so that the agent drops them");
    }

    /// Returns the leader's alarm for the slots that a failover would lose; null if there are none.
    public static @Nullable Finding problem(Observation seen) {
        ClusterView view = seen.view();
        if (view == null || seen.lease() == null || view.members().size() < 2) {
            return null;
        }

        List<String> names =
                of(seen, view).entrySet().stream()
                        .filter(slot -> !slot.getValue().failover() && !slot.getValue().lost())
                        .filter(slot -> !SlotNames.isTransient(slot.getKey()))
                        .filter(slot -> !isIgnored(seen, slot))
                        .map(Map.Entry::getKey)
                        .toList();
        return names.isEmpty()
                ? null
                : AlarmCode.SLOT_NOT_PERMANENT.finding(
                        "a failover or switchover would lose the replication slots " + names,
                        "to keep them, add them to slots with tamadactl edit-config; to accept the loss, add them to ignore_slots; drop any that have no consumer");
    }
}
