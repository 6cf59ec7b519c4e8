package io.tamada.pg.replication;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.SlotDefinition;
import io.tamada.ha.model.SlotFacts;
import io.tamada.ha.port.SlotPlan;
import io.tamada.pg.replication.SlotStep.Reason;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Decides when a replication slot is created, advanced or dropped. The policy decides which slots
/// should exist, and these pure functions compute the steps that get a server there.
public final class SlotChanges {

    private static final int FIRST_VERSION_WITH_ADVANCE = 110_000;
    private static final String UNDEFINED_FILE = "58P01";

    /// The state of the server.
    ///
    /// @param slots its slots, without the temporary ones
    /// @param free how many more slots `max_replication_slots` allows
    /// @param probed the slots that existed when the policy decided. A newer slot that is not in
    ///   the plan belongs to another program
    /// @param copyFailure why the last copy of logical slots from the leader failed; null if it did
    ///   not
    public record Facts(
            int version,
            boolean standby,
            Map<String, SlotFacts> slots,
            int free,
            Set<String> probed,
            @Nullable String copyFailure) {}

    private final Facts facts;
    private final SlotPlan plan;
    private final List<SlotStep> steps = new ArrayList<>();

    /// The slots that remain after the drops so far.
    private final Map<String, SlotFacts> remaining;

    private SlotChanges(Facts facts, SlotPlan plan) {
        this.facts = facts;
        this.plan = plan;
        remaining = new TreeMap<>(facts.slots());
    }

    /// Returns the steps that bring a server's slots in line with the policy's plan, in order.
    public static List<SlotStep> of(Facts facts, SlotPlan plan) {
        SlotChanges changes = new SlotChanges(facts, plan);
        new TreeMap<>(facts.slots()).forEach(changes::dropIfWrong);
        changes.createMissing();
        // Advance the oldest slots first, so that a deadline does not skip the same ones each time.
        changes.furthestBehindFirst()
                .forEach(slot -> changes.advance(slot.getKey(), slot.getValue()));
        return List.copyOf(changes.steps);
    }

    /// Returns the step to take after a copy could not be advanced.
    public static SlotStep afterFailedAdvance(
            String slot, @Nullable String sqlState, String problem) {
        return UNDEFINED_FILE.equals(sqlState)
                ? new SlotStep.Drop(slot, Reason.COPY_LACKS_WAL)
                : new SlotStep.Report(slot, "could not advance " + slot + ": " + problem);
    }

    /// Returns the steps that drop the verified copies whose options differ from the leader's. A
    /// consumer can turn `two_phase` and `failover` on or off after its slot was copied.
    ///
    /// @param own the options of this standby's logical slots, by name
    /// @param leaders the options of the leader's logical slots, by name
    public static List<SlotStep.Drop> ofOutdatedCopies(
            Set<String> verified, Map<String, String> own, Map<String, String> leaders) {
        return differing(verified, own, leaders).stream()
                .map(name -> new SlotStep.Drop(name, Reason.OTHER_OPTIONS))
                .toList();
    }

    /// Returns the verified copies whose options differ from the leader's, in order.
    static List<String> differing(
            Set<String> verified, Map<String, String> own, Map<String, String> leaders) {
        return verified.stream()
                .filter(name -> own.containsKey(name) && leaders.containsKey(name))
                .filter(name -> !Objects.equals(own.get(name), leaders.get(name)))
                .sorted()
                .toList();
    }

    private void dropIfWrong(String name, SlotFacts slot) {
        SlotPlan.Wanted wanted = plan.wanted().get(name);
        Reason reason = reasonToDrop(name, wanted, slot);
        if (reason == null) {
            if (wanted != null && !isOfKind(wanted, slot) && !isIgnored(name, slot)) {
                steps.add(
                        new SlotStep.Report(
                                name,
                                "slot %s cannot be created, because a logical slot with that name exists"
                                        .formatted(name)));
            }
            return;
        }
        if (!slot.active()) {
            drop(name, reason);
        } else if (reason == Reason.FILLS_DISK) {
            steps.add(new SlotStep.EndSender(name));
        } else if (reason == Reason.INVALIDATED) {
            steps.add(new SlotStep.DropInUse(name));
            remaining.remove(name);
        } else if (reason == Reason.OTHER_DEFINITION) {
            steps.add(new SlotStep.Report(name, name + " is in use, but " + reason.text()));
        }
    }

    private @Nullable Reason reasonToDrop(
            String name, SlotPlan.@Nullable Wanted wanted, SlotFacts slot) {
        if (wanted == null && plan.absent().contains(name)) {
            return plan.keepUnknown() ? null : Reason.FILLS_DISK;
        }
        if (isIgnored(name, slot) || (wanted == null && !facts.probed().contains(name))) {
            return null;
        }
        if (slot.failover()) {
            // A declared slot that the leader lacks may be the only copy.
            boolean onlyCopy = wanted != null && !canCreateOrCopy(wanted);
            return plan.cleanXmin() && slot.isLeftover(facts.standby()) && !onlyCopy
                    ? Reason.LEFT_BY_PRIMARY
                    : null;
        }
        if (wanted == null) {
            return plan.keepUnknown() ? null : Reason.NOT_REQUIRED;
        }
        if (slot.logical()) {
            // A consumer would not notice that its logical slot on the primary was recreated.
            return slot.lost() && facts.standby() && !plan.keepUnknown()
                    ? Reason.COPY_INVALIDATED
                    : null;
        }
        if (!isOfKind(wanted, slot)) {
            return Reason.OTHER_DEFINITION;
        }
        if (slot.lost()) {
            return Reason.INVALIDATED;
        }
        if (wanted.expectedActive()) {
            return null;
        }
        if (plan.cleanXmin() && slot.xmin()) {
            return Reason.HOLDS_BACK_VACUUM;
        }
        return facts.version() >= FIRST_VERSION_WITH_ADVANCE && slot.position() == null
                ? Reason.RESERVES_NO_WAL
                : null;
    }

    private void drop(String name, Reason reason) {
        steps.add(new SlotStep.Drop(name, reason));
        remaining.remove(name);
    }

    private int free() {
        return facts.free() + facts.slots().size() - remaining.size();
    }

    private void createMissing() {
        List<String> needed = missing(name -> !plan.absent().contains(name));
        makeRoom(needed.size());
        // One slot stays free for a base backup or a subscriber's first copy of a table.
        missing(plan.absent()::contains).stream()
                .limit(Math.max(0, free() - needed.size() - 1))
                .forEach(this::create);
        int fitting = Math.clamp(free(), 0, needed.size());
        List<String> left = needed.subList(fitting, needed.size());
        if (!left.isEmpty()) {
            steps.add(
                    new SlotStep.Report(
                            left.getFirst(),
                            "there is no room for [%s]: all slots that max_replication_slots allows are in use"
                                    .formatted(firstFew(left, ", "))));
        }
        needed.subList(0, fitting).forEach(this::create);
    }

    /// Returns the wanted slots that can be created or copied, the most urgent first. Logical slots
    /// are last, because their creation waits for running write transactions.
    private List<String> missing(Predicate<String> chosen) {
        return plan.wanted().entrySet().stream()
                .filter(e -> chosen.test(e.getKey()) && !remaining.containsKey(e.getKey()))
                .filter(e -> canCreateOrCopy(e.getValue()))
                .sorted(
                        Comparator.comparing((Map.Entry<String, SlotPlan.Wanted> e) ->
                                        e.getValue().definition() instanceof SlotDefinition.Logical)
                                .thenComparing(e -> !e.getValue().expectedActive())
                                .thenComparing(Map.Entry::getKey))
                .map(Map.Entry::getKey)
                .toList();
    }

    /// Whether this server can create or copy the slot. A primary creates a logical slot only if it
    /// has never had a position, and a standby copies one only if it has a position.
    private boolean canCreateOrCopy(SlotPlan.Wanted wanted) {
        Lsn position = wanted.position();
        return wanted.definition() instanceof SlotDefinition.Physical
                || (facts.standby() ? position != null && !position.isZero() : position == null);
    }

    /// Drops slots of absent members until enough are free.
    private void makeRoom(int needed) {
        furthestBehindFirst().stream()
                .filter(slot -> !plan.keepUnknown() && plan.absent().contains(slot.getKey()))
                .filter(slot ->
                        !slot.getValue().active() && !isIgnored(slot.getKey(), slot.getValue()))
                .limit(Math.max(0, needed - free()))
                .forEach(slot -> drop(slot.getKey(), Reason.NO_ROOM));
    }

    /// A standby gets a logical slot from a separate task.
    private void create(String name) {
        SlotDefinition definition = Objects.requireNonNull(plan.wanted().get(name)).definition();
        if (definition instanceof SlotDefinition.Physical || !facts.standby()) {
            steps.add(new SlotStep.Create(name, definition));
        } else if (facts.copyFailure() != null) {
            steps.add(
                    new SlotStep.Report(
                            name, "could not copy " + name + ": " + facts.copyFailure()));
        }
    }

    private void advance(String name, SlotFacts slot) {
        SlotPlan.Wanted wanted = plan.wanted().get(name);
        if (wanted == null
                || facts.version() < FIRST_VERSION_WITH_ADVANCE
                || slot.active()
                || !isOfKind(wanted, slot)) {
            return;
        }
        if (wanted.position() == null || slot.position() == null) {
            return;
        }
        Lsn target = Lsn.max(wanted.position(), slot.position());
        if (target.equals(slot.position()) && !wanted.mustRenew(slot)) {
            return;
        }
        if (wanted.definition() instanceof SlotDefinition.Logical logical) {
            if (facts.standby() && !slot.synced()) {
                steps.add(new SlotStep.AdvanceCopy(name, logical.database(), target));
            }
        } else if (!slot.xmin()) {
            steps.add(new SlotStep.Advance(name, target));
        }
    }

    private List<Map.Entry<String, SlotFacts>> furthestBehindFirst() {
        return remaining.entrySet().stream()
                .map(Map.Entry::copyOf)
                .sorted(
                        Comparator.comparing(slot ->
                                Objects.requireNonNullElse(slot.getValue().position(), Lsn.ZERO)))
                .toList();
    }

    private boolean isIgnored(String name, SlotFacts slot) {
        return plan.ignored().stream().anyMatch(matcher -> matcher.matches(name, slot));
    }

    private static boolean isOfKind(SlotPlan.Wanted wanted, SlotFacts slot) {
        return switch (wanted.definition()) {
            case SlotDefinition.Physical _ -> !slot.logical();
            case SlotDefinition.Logical(String database, String plugin, _) ->
                    slot.logical()
                            && database.equals(slot.database())
                            && plugin.equals(slot.plugin());
        };
    }

    /// Keeps a message short, however many slots it is about.
    static String firstFew(List<String> all, String separator) {
        int shown = Math.min(all.size(), 3);
        return String.join(separator, all.subList(0, shown))
                + (shown < all.size() ? separator + "and " + (all.size() - shown) + " more" : "");
    }
}
