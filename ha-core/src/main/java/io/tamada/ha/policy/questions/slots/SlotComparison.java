package io.tamada.ha.policy.questions.slots;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.SlotDefinition;
import io.tamada.ha.model.SlotFacts;
import io.tamada.ha.port.SlotPlan;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Compares the replication slots of a server with their plan.
public final class SlotComparison {

    private SlotComparison() {}

    /// Whether the plan would create, drop or advance nothing, so that no SQL is needed.
    public static boolean isSatisfied(
            SlotPlan plan, Map<String, SlotFacts> slots, boolean standby) {
        if (plan.cleanXmin()
                && slots.entrySet().stream()
                        .anyMatch(e ->
                                e.getValue().isLeftover(standby)
                                        && !isIgnored(plan, e.getKey(), e.getValue()))) {
            return false;
        }
        for (Map.Entry<String, SlotPlan.Wanted> e : plan.wanted().entrySet()) {
            SlotFacts facts = slots.get(e.getKey());
            if (facts == null || facts.lost() || !isAsPlanned(plan, e.getValue(), facts)) {
                return false;
            }
        }
        return slots.entrySet().stream()
                .allMatch(e ->
                        plan.wanted().containsKey(e.getKey())
                                || mayStay(plan, e.getKey(), e.getValue()));
    }

    private static boolean isAsPlanned(SlotPlan plan, SlotPlan.Wanted wanted, SlotFacts facts) {
        if (!matchesDefinition(wanted.definition(), facts)) {
            return false;
        }
        boolean idle = !facts.logical() && !wanted.expectedActive() && !facts.active();
        if (idle && (facts.position() == null || (plan.cleanXmin() && facts.xmin()))) {
            return false;
        }
        return wanted.expectedActive()
                || facts.active()
                || facts.synced()
                || !(isBehind(facts.position(), wanted.position()) || wanted.mustRenew(facts));
    }

    public static boolean matchesDefinition(SlotDefinition wanted, SlotFacts facts) {
        return switch (wanted) {
            case SlotDefinition.Physical _ -> !facts.logical();
            case SlotDefinition.Logical(String database, String plugin, _) ->
                    facts.logical()
                            && database.equals(facts.database())
                            && plugin.equals(facts.plugin());
        };
    }

    private static boolean isBehind(@Nullable Lsn actual, @Nullable Lsn wanted) {
        return wanted != null && (actual == null || actual.isBefore(wanted));
    }

    private static boolean mayStay(SlotPlan plan, String name, SlotFacts facts) {
        return plan.keepUnknown() || facts.failover() || isIgnored(plan, name, facts);
    }

    private static boolean isIgnored(SlotPlan plan, String name, SlotFacts facts) {
        return plan.ignored().stream().anyMatch(m -> m.matches(name, facts));
    }
}
