package io.tamada.ha.policy.slots;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.SlotDefinition;
import io.tamada.ha.model.SlotFacts;
import io.tamada.ha.model.internal.SlotNames;
import io.tamada.ha.policy.DecisionContext;
import io.tamada.ha.policy.standby.Upstreams;
import io.tamada.ha.port.SlotPlan;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Determines which replication slots should exist on this member.
public record SlotPlanner(DecisionContext d, ClusterView view) {

    private static final SlotDefinition PHYSICAL = new SlotDefinition.Physical(null);

    public SlotPlan plan() {
        Map<String, SlotPlan.Wanted> wanted = new TreeMap<>();
        boolean leads = d.seen.lease() != null;
        int version = version();
        // The leader needs all slots until another member takes over.
        boolean noFailover = !leads && d.seen.me().tags().noFailover();
        boolean keepForAll = version >= 110_000 && !d.seen.settings().memberSlotsTtl().isZero();
        for (MemberStatus member : view.members().values()) {
            if (!member.name().equals(d.me()) && !member.tags().noStream()) {
                SlotPlan.Wanted slot = memberSlot(member, keepForAll, noFailover);
                if (slot != null) {
                    wanted.put(SlotNames.of(member.name()), slot);
                }
            }
        }
        if (!noFailover) {
            permanent(leads, version, wanted);
        }
        Set<String> absent =
                new HashSet<>(keepForAll && !noFailover ? view.status().retainSlots() : Set.of());
        absent.remove(SlotNames.of(d.me()));
        absent.removeAll(wanted.keySet());
        absent.removeIf(name -> !MemberWal.isWorthKeeping(name, slots(), view.status()));
        // An absent member reconnects to the leader, so the leader keeps its slot even though the
        // slot holds back vacuum.
        absent.forEach(name -> wanted.put(name, new SlotPlan.Wanted(PHYSICAL, null, leads)));
        List<SlotDefinition.Matcher> ignored = ignored();
        for (String lost : LostSlots.kept(d.seen, view)) {
            wanted.remove(lost);
            ignored.add(new SlotDefinition.Matcher(lost, null, null, null));
        }
        Set<String> members = new HashSet<>();
        view.members().keySet().forEach(name -> members.add(SlotNames.of(name)));
        Set<String> fillingDisk =
                MemberWal.fillingDisk(
                        d.seen,
                        slots(),
                        (name, slot) ->
                                !slot.logical()
                                        // The WAL sender of a lost host stays until
                                        // `wal_sender_timeout`.
                                        && (absent.contains(name)
                                                || (members.contains(name) && !slot.active()))
                                        && !d.seen.settings().permanentSlots().containsKey(name)
                                        && ignored.stream()
                                                .noneMatch(matcher -> matcher.matches(name, slot)));
        wanted.keySet().removeAll(fillingDisk);
        absent.addAll(fillingDisk);
        boolean clean = leads || !view.isLeaderless();
        return new SlotPlan(wanted, ignored, d.paused(), clean, absent);
    }

    /// If slots are disabled, the remaining managed ones must be dropped or they would retain WAL
    /// forever.
    public SlotPlan noSlots() {
        return new SlotPlan(Map.of(), ignored(), d.paused(), false);
    }

    private List<SlotDefinition.Matcher> ignored() {
        List<SlotDefinition.Matcher> ignored = new ArrayList<>(d.seen.settings().ignoreSlots());
        ForeignSlots.kept(d.seen, view)
                .forEach(name -> ignored.add(new SlotDefinition.Matcher(name, null, null, null)));
        return ignored;
    }

    private Map<String, SlotFacts> slots() {
        LocalPostgres.Server server = d.seen.postgres().running();
        return server == null ? Map.of() : server.slots();
    }

    private int version() {
        LocalPostgres.Server server = d.seen.postgres().running();
        return server == null ? 0 : server.version();
    }

    private SlotPlan.@Nullable Wanted memberSlot(
            MemberStatus member, boolean keepForAll, boolean noFailover) {
        boolean leads = d.seen.lease() != null;
        MemberName from = Upstreams.preferred(view, member.name(), member.tags());
        boolean fromMe = d.me().equals(from);
        boolean active =
                leads
                        ? from == null || fromMe || view.member(from) == null
                        : fromMe && !view.leader().isHeldBy(member.name());
        boolean exists = keepForAll ? !noFailover || fromMe : active;
        Lsn position = view.status().slots().get(SlotNames.of(member.name()));
        // A member that does not follow may have to be rewound to before its position.
        boolean follows =
                member.software() == null ? !member.isPrimary() : member.replicationState() != null;
        if (from != null && follows && member.position() != null) {
            position = position == null ? member.position() : Lsn.max(position, member.position());
        }
        Lsn limit = MemberWal.rewindStart(d.seen, view.status());
        if (position != null && limit != null && limit.isBefore(position)) {
            position = limit;
        }
        // The leader's published positions may still be those of its predecessor.
        return exists
                ? new SlotPlan.Wanted(PHYSICAL, leads && active ? null : position, active)
                : null;
    }

    private void permanent(boolean leads, int version, Map<String, SlotPlan.Wanted> wanted) {
        boolean physicalOnly = d.standbyCluster() || (!leads && !chainToPrimary());
        String own = SlotNames.of(d.me());
        String kind = d.standbyCluster() ? "standby" : "primary";
        for (var entry : d.seen.settings().permanentSlots().entrySet()) {
            String name = entry.getKey();
            SlotDefinition slot = entry.getValue();
            boolean logical =
                    switch (slot) {
                        case SlotDefinition.Physical _ -> false;
                        case SlotDefinition.Logical _ -> true;
                    };
            boolean fits = slot.clusterType() == null || slot.clusterType().equals(kind);
            boolean possible = (version >= 110_000 || leads) && !(logical && physicalOnly);
            if (!fits || !possible || name.equals(own)) {
                continue;
            }
            if (leads && logical) {
                logicalOnPrimary(name, slot, wanted);
            } else {
                Lsn position = view.status().slots().get(name);
                wanted.putIfAbsent(name, new SlotPlan.Wanted(slot, position, leads));
            }
        }
    }

    /// Only a slot without a position is created. An invalidated slot is left out of the plan, so
    /// it is dropped first unless [LostSlots] keeps it.
    private void logicalOnPrimary(
            String name, SlotDefinition slot, Map<String, SlotPlan.Wanted> wanted) {
        LocalPostgres.Server server = d.seen.postgres().running();
        SlotFacts local = server == null ? null : server.slots().get(name);
        if (local == null || !isOfKind(slot, local)) {
            wanted.putIfAbsent(name, new SlotPlan.Wanted(slot, null, true));
        } else if (!local.lost()) {
            wanted.putIfAbsent(name, new SlotPlan.Wanted(slot, local.position(), true));
        }
    }

    /// Whether every hop between the primary and this member uses streaming.
    private boolean chainToPrimary() {
        if (d.seen.me().tags().noStream()) {
            return false;
        }
        return Upstreams.chain(view, Upstreams.preferred(view, d.me(), d.tags())).stream()
                .map(view::member)
                .noneMatch(member -> member != null && member.tags().noStream());
    }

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
            if (facts == null || facts.lost() || !inPlace(plan, e.getValue(), facts)) {
                return false;
            }
        }
        return slots.entrySet().stream()
                .allMatch(e ->
                        plan.wanted().containsKey(e.getKey())
                                || mayStay(plan, e.getKey(), e.getValue()));
    }

    private static boolean inPlace(SlotPlan plan, SlotPlan.Wanted wanted, SlotFacts facts) {
        if (!isOfKind(wanted.definition(), facts)) {
            return false;
        }
        boolean idle = !facts.logical() && !wanted.expectedActive() && !facts.active();
        if (idle && (facts.position() == null || (plan.cleanXmin() && facts.xmin()))) {
            return false;
        }
        return wanted.expectedActive()
                || facts.active()
                || facts.synced()
                || !isBehind(facts.position(), wanted.position());
    }

    public static boolean isOfKind(SlotDefinition wanted, SlotFacts facts) {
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
