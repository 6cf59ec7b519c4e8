package io.tamada.ha.policy.rules.agent;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.SlotFacts;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.questions.slots.SlotComparison;
import io.tamada.ha.policy.questions.slots.SlotPlanner;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.policy.state.StartAttempts;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.PostgresTask.Stop;
import io.tamada.ha.port.SlotPlan;
import io.tamada.ha.port.SlotRecord;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Work that every member does in every HA cycle: configuration and, on a running server, slots.
public final class CommonRules {

    public static final PostgresTask STOP =
            new Stop(Stop.Mode.FAST, false, null, Stop.Reason.SHUTDOWN);

    /// How long a shutdown started outside the agent may take before the agent completes it.
    private static final Duration EXTERNAL_SHUTDOWN_TIMEOUT = Duration.ofSeconds(5);

    private CommonRules() {}

    /// Applies the dynamic configuration if it has changed, even while the server is down. The next
    /// clone or start uses the new configuration, so a setting that prevents startup can be
    /// corrected.
    public static @Nullable Decision configure(DecisionContext d) {
        if (d.seen.settings().equals(d.memory.agent.configured())
                || !d.hasNotFired(Rule.CONFIGURE)) {
            return null;
        }
        d.memory.agent = d.memory.agent.withConfigured(d.seen.settings());
        return d.operate(Rule.CONFIGURE, new PostgresOrder.Configure(d.seen.settings()));
    }

    /// Applies the dynamic configuration, and retries in the next HA cycle if that fails.
    static @Nullable Decision configureUntilDone(DecisionContext d) {
        String why = d.failure(Rule.CONFIGURE);
        if (why != null) {
            d.memory.agent = d.memory.agent.withConfigured(null);
            d.because("failed to apply the configuration: " + why);
        }
        return configure(d);
    }

    public static @Nullable Decision configureAndSyncSlots(DecisionContext d, ClusterView view) {
        Decision configure = configureUntilDone(d);
        return configure != null ? configure : slots(d, view, false);
    }

    /// Advances existing slots without creating or dropping any, because the view may be outdated.
    static @Nullable Decision advanceSlots(DecisionContext d, ClusterView view) {
        LocalPostgres.Server server = d.seen.postgres().running();
        if (server == null
                || d.seen.facts().refusesQueries()
                || !d.seen.settings().useSlots()
                || !d.hasNotFired(Rule.SYNC_SLOTS)) {
            return null;
        }
        SlotPlan full = new SlotPlanner(d, view).plan();
        Map<String, SlotPlan.Wanted> existing = new HashMap<>(full.wanted());
        existing.entrySet()
                .removeIf(wanted -> {
                    SlotFacts slot = server.slots().get(wanted.getKey());
                    return slot == null
                            || slot.lost()
                            || slot.position() == null
                            || !SlotComparison.matchesDefinition(
                                    wanted.getValue().definition(), slot);
                });
        SlotPlan plan = new SlotPlan(existing, full.ignored(), true, false);
        return SlotComparison.isSatisfied(plan, server.slots(), false)
                ? null
                : d.operate(Rule.SYNC_SLOTS, new PostgresOrder.SyncSlots(plan));
    }

    static @Nullable Decision slots(DecisionContext d, ClusterView view, boolean keepUnknown) {
        LocalPostgres.Server server = d.seen.postgres().running();
        if (server == null
                || d.seen.facts().refusesQueries()
                || view.config() == null
                || !d.hasNotFired(Rule.SYNC_SLOTS)) {
            return null;
        }
        SlotPlanner planner = new SlotPlanner(d, view);
        SlotPlan wanted = d.seen.settings().useSlots() ? planner.plan() : planner.noSlots();
        SlotPlan plan = keepUnknown ? wanted.keepingUnknown() : wanted;
        boolean standby = d.seen.postgres() instanceof LocalPostgres.Standby;
        // Slots that Patroni or an earlier release created may already match the plan, but must
        // still be recorded as managed.
        SlotRecord record = d.seen.facts().slotRecord();
        boolean recorded = record == null || record.planned(plan).equals(record);
        if (recorded && SlotComparison.isSatisfied(plan, server.slots(), standby)) {
            return null;
        }
        boolean onlyNeedsAdvance =
                SlotComparison.isSatisfied(plan.withoutPositions(), server.slots(), standby);
        return d.operate(
                Rule.SYNC_SLOTS,
                new PostgresOrder.SyncSlots(onlyNeedsAdvance ? plan.keepingUnknown() : plan));
    }

    /// Turns a shutdown that was started outside the agent into a fast shutdown. A smart shutdown
    /// waits for the last client while it rejects new ones.
    ///
    /// @return null unless such a shutdown has lasted too long
    public static @Nullable Decision completeShutdown(DecisionContext d) {
        return d.permits(Rule.COMPLETE_SHUTDOWN)
                        && d.hasLasted(d.memory.waits.stopping(), EXTERNAL_SHUTDOWN_TIMEOUT)
                ? d.begin(Rule.COMPLETE_SHUTDOWN, STOP)
                : null;
    }

    /// Delays the next start of a server that keeps crashing. The delay doubles each time.
    ///
    /// @return null if the server may be started
    public static @Nullable Decision delayStart(DecisionContext d) {
        StartAttempts attempts = d.memory.start.attempts();
        String delay = attempts == null ? null : attempts.delay(d.seen);
        return delay == null ? null : d.holdFor(Duration.ofSeconds(2), Rule.START_FAILED, delay);
    }
}
