package io.tamada.simulator.world;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.SlotFacts;
import io.tamada.ha.model.internal.SlotNames;
import io.tamada.ha.port.SlotPlan;
import java.util.Map;
import java.util.TreeMap;

/// Synchronizes and reports a server's physical replication slots.
///
/// They retain WAL from the checkpoints of a [WalDisk]. A fault that removes WAL ignores them.
final class Slots {

    private Slots() {}

    /// @param start where a new slot begins
    static void sync(DataDirectory data, SlotPlan plan, long start) {
        Map<String, Lsn> slots = data.slots;
        data.slotRecord = data.slotRecord.planned(plan);
        if (!plan.keepUnknown()) {
            SlotFacts physical = SlotFacts.physical(false, null);
            slots.keySet()
                    .removeIf(name ->
                            !plan.wanted().containsKey(name)
                                    && plan.ignored().stream()
                                            .noneMatch(m -> m.matches(name, physical)));
        }
        plan.wanted()
                .forEach((name, wanted) -> {
                    slots.putIfAbsent(name, Lsn.of(start));
                    if (wanted.position() != null) {
                        slots.merge(
                                name,
                                Lsn.of(Math.min(wanted.position().value(), data.position)),
                                Lsn::max);
                    }
                });
    }

    static Map<String, SlotFacts> of(PostgresServer server) {
        DataDirectory data = server.data();
        server.followers().forEach(r -> confirm(data, r));

        Map<String, SlotFacts> facts = new TreeMap<>();
        data.slots.forEach((name, position) ->
                facts.put(name, SlotFacts.physical(isActive(server, name), position)));
        return facts;
    }

    /// A slot keeps the last flush position that its standby has reported.
    static void confirm(DataDirectory data, Replication r) {
        data.slots.computeIfPresent(
                SlotNames.of(MemberName.of(r.standbyName())), (_, _) -> Lsn.of(r.confirmed()));
    }

    private static boolean isActive(PostgresServer server, String slot) {
        return server.followers().stream()
                .anyMatch(r -> SlotNames.of(MemberName.of(r.standbyName())).equals(slot));
    }
}
