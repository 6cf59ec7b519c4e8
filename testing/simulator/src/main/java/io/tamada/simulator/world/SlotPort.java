package io.tamada.simulator.world;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.SlotDefinition;
import io.tamada.ha.model.SlotFacts;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.SlotPlan;
import io.tamada.pg.action.Action;
import io.tamada.pg.action.Actions;
import io.tamada.pg.replication.SlotChanges;
import io.tamada.pg.replication.SlotCopyVerification;
import io.tamada.pg.replication.SlotStep;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs the production plans for slots on the simulated server. It dies with the agent.
final class SlotPort {

    private static final long OPTIONS_INTERVAL = 30 * PostgresServer.SECONDS;

    private final PostgresServer server;
    private final Slots slots;
    private final Actions actions;
    private final Supplier<ReplicationPlans> plans;
    private final Function<Upstream, @Nullable PostgresServer> reachable;
    private @Nullable ClusterSettings cluster;
    private Set<String> probed = Set.of();
    private SlotCopyVerification proof = SlotCopyVerification.NONE;
    private long optionsDueNanos;

    SlotPort(
            PostgresServer server,
            Actions actions,
            Supplier<ReplicationPlans> plans,
            Function<Upstream, @Nullable PostgresServer> reachable) {
        this.server = server;
        this.slots = server.slots();
        this.actions = actions;
        this.plans = plans;
        this.reachable = reachable;
    }

    void configured(ClusterSettings settings) {
        cluster = settings;
    }

    /// Returns the slots as a probe reports them.
    Map<String, SlotFacts> probe() {
        Map<String, SlotFacts> found = slots.facts();
        proof = proof.onTimeline(Timeline.of(server.data().branch.timeline()));
        return cluster == null || !server.data().standbySignal
                ? found
                : new TreeMap<>(proof.markUnverified(found, cluster.permanentSlots().keySet()));
    }

    void observe(LocalPostgres seen) {
        LocalPostgres.Server running = seen.running();
        if (running != null) {
            probed = running.slots().keySet();
            if (cluster != null) {
                server.data().slotRecord = server.data().slotRecord.seen(seen, cluster);
            }
        }
    }

    OrderResult sync(SlotPlan plan) {
        DataDirectory data = server.data();
        data.slotRecord = data.slotRecord.planned(plan);
        data.feedback =
                data.standbySignal
                        && plan.wanted().values().stream()
                                .anyMatch(slot ->
                                        slot.definition() instanceof SlotDefinition.Logical);
        SlotChanges.Facts facts =
                new SlotChanges.Facts(
                        Looks.VERSION,
                        data.standbySignal,
                        slots.facts(),
                        Slots.MAX - data.slots.size(),
                        probed,
                        null);
        List<String> problems = new ArrayList<>();
        Set<String> notDropped = new HashSet<>();
        for (SlotStep step : plans.get().slots(facts, plan)) {
            if (!notDropped.contains(step.slot()) && !take(step, problems)) {
                notDropped.add(step.slot());
            }
        }
        return problems.isEmpty()
                ? OrderResult.DONE
                : new OrderResult.Failed(String.join("; ", problems));
    }

    /// @return false if a slot was to be dropped, and stays
    private boolean take(SlotStep step, List<String> problems) {
        switch (step) {
            case SlotStep.Drop drop -> {
                return drop(drop);
            }
            case SlotStep.DropInUse(String name) -> {
                actions.perform(Action.END_INVALID_SLOT_SENDER, name, () -> slots.endSenders(name));
                return drop(new SlotStep.Drop(name, SlotStep.Reason.INVALIDATED));
            }
            case SlotStep.EndSender(String name) ->
                    actions.perform(Action.END_SLOT_SENDER, name, () -> slots.endSenders(name));
            case SlotStep.Create(String name, SlotDefinition definition) -> {
                if (!slots.create(name, definition instanceof SlotDefinition.Logical)) {
                    problems.add("could not create " + name);
                }
            }
            case SlotStep.Advance(String name, var position) -> slots.advance(name, position);
            case SlotStep.AdvanceCopy(String name, _, var position) -> {
                Slot copy = Objects.requireNonNull(slots.get(name));
                if (slots.isInvalidated(copy)) {
                    return take(
                            SlotChanges.afterFailedAdvance(name, "55000", "it is invalidated"),
                            problems);
                }
                if (slots.lacksWal(copy)) {
                    return take(
                            SlotChanges.afterFailedAdvance(name, "58P01", "its WAL is gone"),
                            problems);
                }
                slots.advance(name, position);
            }
            case SlotStep.Report(_, String problem) -> problems.add(problem);
        }
        return true;
    }

    private boolean drop(SlotStep.Drop step) {
        return !actions.perform(
                        step.reason().action(), step.reason().text(), () -> slots.drop(step.slot()))
                .isEmpty();
    }

    OrderResult prove(PostgresOrder.ProveSlots order) {
        server.data().feedback = true;
        PostgresServer leader = reachable.apply(order.leader());
        if (leader == null) {
            return new OrderResult.Failed("the leader is unreachable");
        }
        Integer kept = catalogXmin(leader.slots().get(order.feedbackSlot()));
        proof =
                proof.afterLeaderQuery(
                        order.leader(),
                        kept,
                        logical(leader).values().stream()
                                .filter(slot -> !leader.slots().isInvalidated(slot))
                                .map(SlotPort::catalogXmin)
                                .filter(Objects::nonNull)
                                .toList());
        logical(server)
                .forEach((name, copy) -> {
                    Integer needed = catalogXmin(copy);
                    if (needed != null
                            && !proof.verified().contains(name)
                            && plans.get().covers(proof, kept, needed)) {
                        proof = proof.withVerified(name);
                        server.machine().oracle().copyVerified(server, copy, leader);
                    }
                });
        return OrderResult.DONE;
    }

    private static @Nullable Integer catalogXmin(@Nullable Slot slot) {
        Long xmin = slot == null ? null : slot.catalogXmin();
        return xmin == null ? null : xmin.intValue();
    }

    private static Map<String, Slot> logical(PostgresServer of) {
        Map<String, Slot> found = new TreeMap<>(of.data().slots);
        found.values().removeIf(slot -> !slot.isLogical());
        return found;
    }

    /// Compares the options of verified copies now and then.
    void maintain(LocalPostgres seen) {
        Upstream asked = proof.leader();
        long now = server.machine().clock().nanos();
        if (seen instanceof LocalPostgres.Standby standby
                && standby.isStreaming()
                && asked != null
                && now >= optionsDueNanos) {
            optionsDueNanos = now + OPTIONS_INTERVAL;
            PostgresServer leader = reachable.apply(asked);
            if (leader != null
                    && leader.phase() == PostgresServer.Phase.PRIMARY
                    && server.phase() == PostgresServer.Phase.STANDBY) {
                plans.get()
                        .outdatedCopies(proof.verified(), options(server), options(leader))
                        .forEach(this::drop);
            }
        }
    }

    private static Map<String, String> options(PostgresServer of) {
        Map<String, String> options = new TreeMap<>();
        logical(of).forEach((name, slot) -> options.put(name, String.valueOf(slot.twoPhase())));
        return options;
    }

    /// Returns those of the leader's slots that can be copied now.
    Map<String, Slot> fetch(Upstream from, Set<String> names) {
        PostgresServer leader = reachable.apply(from);
        if (leader == null || leader.phase() != PostgresServer.Phase.PRIMARY) {
            return Map.of();
        }
        Map<String, Slot> found = logical(leader);
        found.keySet().retainAll(names);
        found.values()
                .removeIf(slot ->
                        leader.slots().isInvalidated(slot) || leader.slots().lacksWal(slot));
        return found;
    }

    /// Installs copies, with their WAL, while the server is stopped.
    void install(Map<String, Slot> copies) {
        DataDirectory data = server.data();
        proof = proof.afterCopy(copies.keySet());
        copies.forEach((name, slot) -> {
            data.slots.put(name, slot.installedAt(data.recoveryPoint));
            data.oldest = Math.min(data.oldest, slot.restart());
        });
    }
}
