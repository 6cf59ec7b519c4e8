package io.tamada.ha.policy.rules.slots;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.SlotDefinition;
import io.tamada.ha.model.SlotFacts;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.internal.SlotNames;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Durations;
import io.tamada.ha.policy.Outcome;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.questions.slots.SlotComparison;
import io.tamada.ha.policy.questions.slots.SlotPlanner;
import io.tamada.ha.policy.questions.standby.Upstreams;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.policy.rules.agent.RestartTurnRules;
import io.tamada.ha.policy.state.SlotCopy;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.SlotPlan;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Copies permanent logical slots to a standby, which needs them before it is promoted. A standby
/// cannot create them, so they are copied from the leader, which requires a restart.
public record LogicalSlots(DecisionContext d, ClusterView view, LocalPostgres.Standby standby) {

    /// The maximum interval between two copies of a slot that keeps becoming unusable.
    private static final Duration PAUSE_MAX = Duration.ofMinutes(5);

    /// @return null if no slot is missing, or slots cannot be copied now
    public @Nullable Decision copy() {
        MemberStatus leader = primary();
        if (leader == null
                || !d.seen.settings().useSlots()
                || standby.server().version() < 110_000) {
            return null;
        }
        Set<String> missing = missing();
        if (missing.isEmpty() || !d.permits(Rule.COPY_LOGICAL_SLOTS)) {
            return null;
        }
        if (standby.replayPaused() && d.seen.facts().delaysReplay()) {
            return d.skipBecause(
                    "logical slots %s are missing; a restart would end the pause of replay"
                            .formatted(missing));
        }
        SlotCopy attempt = attempt(missing, standby.server().postmasterStart());
        SlotCopy last = d.memory.standby.slotCopy();
        boolean claimed = d.memory.requests.awaitsRestartTurn();
        // A copy would wait for WAL that this standby does not receive, and the member would refuse
        // a reinitialization meanwhile.
        if (!claimed && !standby.isStreaming() && !hasWalOf(missing)) {
            return d.skipBecause(
                    "logical slots %s are missing; this standby lacks the WAL of their consumers"
                            .formatted(missing));
        }
        if (!claimed && last != null && !d.hasElapsed(last.atNanos(), pause(attempt))) {
            return d.skipBecause(
                    "logical slots %s are missing; the next attempt to copy them is not due yet"
                            .formatted(missing));
        }
        Upstream source = Upstreams.ofMember(leader);
        // The slots are checked first, so that this member does not leave the synchronous standbys
        // for a copy that would fail.
        if (!claimed) {
            if (!(d.outcome(Rule.CHECK_LOGICAL_SLOTS)
                    instanceof Outcome.OfOrder(OrderResult result))) {
                return d.withMessage(
                        new Decision.AskSlots(Rule.CHECK_LOGICAL_SLOTS, source, missing),
                        missing,
                        leader.name());
            }
            if (result instanceof OrderResult.Failed(String problem)) {
                d.memory.standby = d.memory.standby.withSlotCopy(attempt);
                return d.skipBecause(
                        "logical slots %s cannot be copied: %s".formatted(missing, problem));
            }
        }
        return RestartTurnRules.restartInTurn(
                d,
                view,
                () -> {
                    d.memory.standby = d.memory.standby.withSlotCopy(attempt);
                    return d.begin(
                            Rule.COPY_LOGICAL_SLOTS,
                            new PostgresTask.CopyLogicalSlots(source, missing),
                            missing,
                            leader.name());
                });
    }

    private boolean hasWalOf(Set<String> slots) {
        return slots.stream()
                .map(name -> view.status().slots().getOrDefault(name, Lsn.ZERO))
                .noneMatch(position -> position.isAfter(standby.position()));
    }

    private SlotCopy attempt(Set<String> missing, Instant postmasterStart) {
        SlotCopy last = d.memory.standby.slotCopy();
        if (last == null || d.hasElapsed(last.atNanos(), PAUSE_MAX.multipliedBy(2))) {
            return new SlotCopy(missing, d.seen.now(), postmasterStart, 0);
        }
        Set<String> all = new TreeSet<>(last.slots());
        boolean anyNew = all.addAll(missing);
        int restarts = last.restarts() + (last.postmasterStart().equals(postmasterStart) ? 0 : 1);
        return new SlotCopy(all, d.seen.now(), postmasterStart, anyNew ? 0 : restarts);
    }

    /// Returns the delay before the next attempt: one cycle, which grows with repeated restarts for
    /// the same slots.
    private Duration pause(SlotCopy attempt) {
        long cycles = 1L << Math.clamp(attempt.restarts() - 1, 0, 10);
        return Durations.shorter(d.loopWait().multipliedBy(cycles), PAUSE_MAX);
    }

    /// Checks whether the copied slots are safe to use. They are safe only once the leader retains,
    /// for this standby, the catalog rows that they need.
    ///
    /// @return null if all copies are safe, or the leader cannot be queried now
    public @Nullable Decision verifyCopies() {
        Map<String, SlotFacts> unproven = new TreeMap<>(standby.server().slots());
        unproven.values().removeIf(slot -> !slot.unproven());
        MemberStatus leader = primary();
        if (leader == null || unproven.isEmpty() || !d.hasNotFired(Rule.PROVE_LOGICAL_SLOTS)) {
            return null;
        }
        String feedback = SlotNames.of(Upstreams.nextToLeader(d, view));
        var order = new PostgresOrder.ProveSlots(Upstreams.ofMember(leader), feedback);
        return d.operate(Rule.PROVE_LOGICAL_SLOTS, order, leader.name(), unproven.keySet());
    }

    /// Returns the leader if it is another member and runs as a primary; otherwise null.
    private @Nullable MemberStatus primary() {
        MemberStatus leader = view.leaderMember();
        boolean runs =
                leader != null
                        && !leader.name().equals(d.me())
                        && leader.isPrimary()
                        && leader.isRunning()
                        && leader.connUrl() != null;
        return runs ? leader : null;
    }

    /// Returns the slots that the leader lists in `/status` and that are missing, unusable or
    /// outdated on this standby.
    private Set<String> missing() {
        Set<String> names = new TreeSet<>();
        for (Map.Entry<String, SlotPlan.Wanted> e :
                new SlotPlanner(d, view).plan().wanted().entrySet()) {
            SlotFacts here = standby.server().slots().get(e.getKey());
            Lsn position = e.getValue().position();
            if (!(d.seen.settings().permanentSlots().get(e.getKey())
                            instanceof SlotDefinition.Logical declared)
                    || !(e.getValue().definition() instanceof SlotDefinition.Logical)
                    || position == null
                    || position.isZero()) {
                continue;
            }
            // A copy that differs from the definition is replaced only if the leader's slot matches
            // the definition.
            if (here == null
                    || here.lost()
                    || !SlotComparison.matchesDefinition(declared, here)
                    || d.seen.facts().outdatedSlots().contains(e.getKey())) {
                names.add(e.getKey());
            }
        }
        return names;
    }
}
