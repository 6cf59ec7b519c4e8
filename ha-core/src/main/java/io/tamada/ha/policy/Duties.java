package io.tamada.ha.policy;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.SlotFacts;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.SlotPlan;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What every member does in every turn, in part only with a running server.
final class Duties {

    private Duties() {}

    /// Also without a running server: the next copy or start goes by it, so that a mistake that
    /// keeps the server down can be mended.
    static @Nullable Decision configure(Deliberation d) {
        if (d.seen.settings().equals(d.memory.configured) || !d.notYet(Rule.CONFIGURE)) {
            return null;
        }
        d.memory.configured = d.seen.settings();
        return d.operate(Rule.CONFIGURE, new PostgresOrder.Configure(d.seen.settings()));
    }

    /// A failure is tried again in the next turn.
    static @Nullable Decision configureUntilDone(Deliberation d) {
        if (d.outcome(Rule.CONFIGURE) instanceof Outcome.OfOrder(OrderResult.Failed(String why))) {
            d.memory.configured = null;
            d.because("the configuration could not be applied: " + why);
        }
        return configure(d);
    }

    static @Nullable Decision ofEverybody(Deliberation d, ClusterView view) {
        Decision configure = configureUntilDone(d);
        return configure != null ? configure : slots(d, view, false);
    }

    /// For a view that may be outdated: moves the slots that exist, and neither creates nor drops
    /// any.
    static @Nullable Decision advanceSlots(Deliberation d, ClusterView view) {
        LocalPostgres.Server server = d.seen.postgres().running();
        if (server == null || !d.seen.settings().useSlots() || !d.notYet(Rule.SYNC_SLOTS)) {
            return null;
        }
        SlotPlan full = SlotPlanner.plan(d, view);
        Map<String, SlotPlan.Wanted> existing = new HashMap<>(full.wanted());
        existing.entrySet()
                .removeIf(wanted -> {
                    SlotFacts slot = server.slots().get(wanted.getKey());
                    return slot == null
                            || slot.lost()
                            || slot.position() == null
                            || !SlotPlanner.isOfKind(wanted.getValue().definition(), slot);
                });
        SlotPlan plan = new SlotPlan(existing, full.ignored(), true, false);
        return SlotPlanner.isInLine(plan, server.slots(), false)
                ? null
                : d.operate(Rule.SYNC_SLOTS, new PostgresOrder.SyncSlots(plan));
    }

    static @Nullable Decision slots(Deliberation d, ClusterView view, boolean keepUnknown) {
        LocalPostgres.Server server = d.seen.postgres().running();
        if (server == null || view.config() == null || !d.notYet(Rule.SYNC_SLOTS)) {
            return null;
        }
        SlotPlan wanted =
                d.seen.settings().useSlots() ? SlotPlanner.plan(d, view) : SlotPlanner.noSlots(d);
        SlotPlan plan = keepUnknown ? wanted.keepingUnknown() : wanted;
        boolean standby = d.seen.postgres() instanceof LocalPostgres.Standby;
        if (SlotPlanner.isInLine(plan, server.slots(), standby)) {
            return null;
        }
        boolean merelyBehind =
                SlotPlanner.isInLine(plan.withoutPositions(), server.slots(), standby);
        return d.operate(
                Rule.SYNC_SLOTS,
                new PostgresOrder.SyncSlots(merelyBehind ? plan.keepingUnknown() : plan));
    }
}
