package io.tamada.ha.policy.questions.slots;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.SlotDefinition;
import io.tamada.ha.model.SlotFacts;
import io.tamada.ha.model.internal.SlotNames;
import io.tamada.ha.policy.questions.DecisionInput;
import io.tamada.ha.policy.questions.standby.Upstreams;
import io.tamada.ha.port.SlotPlan;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Determines which replication slots should exist on this member.
public record SlotPlanner(DecisionInput k, ClusterView view) {

    private static final SlotDefinition PHYSICAL = new SlotDefinition.Physical(null);

    public SlotPlan plan() {
        Map<String, SlotPlan.Wanted> wanted = new TreeMap<>();
        boolean leads = k.seen().lease() != null;
        int version = version();
        // The leader needs all slots until another member takes over. A drained member keeps them
        // too, because it may be the leader again soon, and copying a logical slot requires a
        // restart.
        boolean noFailover = !leads && k.seen().me().tags().neverLeads();
        boolean keepForAll = version >= 110_000 && !k.seen().settings().memberSlotsTtl().isZero();
        for (MemberStatus member : view.members().values()) {
            if (!member.name().equals(k.me()) && !member.tags().noStream()) {
                SlotPlan.Wanted slot = memberSlot(member, keepForAll, noFailover);
                if (slot != null) {
                    wanted.put(SlotNames.of(member.name()), slot);
                }
            }
        }
        if (!noFailover) {
            addPermanentSlots(leads, version, wanted);
        }
        Set<String> absent =
                new HashSet<>(keepForAll && !noFailover ? view.status().retainSlots() : Set.of());
        absent.remove(SlotNames.of(k.me()));
        absent.removeAll(wanted.keySet());
        absent.removeIf(name -> !MemberWalRetention.isWorthKeeping(name, slots(), view.status()));
        // An absent member reconnects to the leader, so the leader keeps its slot even though the
        // slot holds back vacuum.
        absent.forEach(name -> wanted.put(name, new SlotPlan.Wanted(PHYSICAL, null, leads)));
        List<SlotDefinition.Matcher> ignored = ignored();
        for (String lost : LostSlots.kept(k.seen(), view)) {
            wanted.remove(lost);
            ignored.add(new SlotDefinition.Matcher(lost, null, null, null));
        }
        Set<String> members = new HashSet<>();
        view.members().keySet().forEach(name -> members.add(SlotNames.of(name)));
        Set<String> fillingDisk =
                MemberWalRetention.fillingDisk(
                        k.seen(),
                        slots(),
                        (name, slot) ->
                                !slot.logical()
                                        // The WAL sender of a lost host stays until
                                        // `wal_sender_timeout`.
                                        && (absent.contains(name)
                                                || (members.contains(name) && !slot.active()))
                                        && !k.seen().settings().permanentSlots().containsKey(name)
                                        && ignored.stream()
                                                .noneMatch(matcher -> matcher.matches(name, slot)));
        wanted.keySet().removeAll(fillingDisk);
        absent.addAll(fillingDisk);
        boolean clean = leads || !view.isLeaderless();
        // Patroni neither copies nor advances a slot that has the failover option, so the option is
        // used only if no member runs Patroni.
        boolean failoverOption =
                view.members().values().stream().allMatch(member -> member.software() != null);
        return new SlotPlan(wanted, ignored, k.paused(), clean, absent, failoverOption);
    }

    /// Returns the plan for when `use_slots` is off. The remaining managed slots must be dropped,
    /// or they would retain WAL forever.
    public SlotPlan noSlots() {
        return new SlotPlan(Map.of(), ignored(), k.paused(), false);
    }

    private List<SlotDefinition.Matcher> ignored() {
        List<SlotDefinition.Matcher> ignored = new ArrayList<>(k.seen().settings().ignoreSlots());
        ForeignSlots.kept(k.seen(), view)
                .forEach(name -> ignored.add(new SlotDefinition.Matcher(name, null, null, null)));
        return ignored;
    }

    private Map<String, SlotFacts> slots() {
        LocalPostgres.Server server = k.seen().postgres().running();
        return server == null ? Map.of() : server.slots();
    }

    private int version() {
        LocalPostgres.Server server = k.seen().postgres().running();
        return server == null ? 0 : server.version();
    }

    private SlotPlan.@Nullable Wanted memberSlot(
            MemberStatus member, boolean keepForAll, boolean noFailover) {
        boolean leads = k.seen().lease() != null;
        MemberName from = Upstreams.replicateFromMember(view, member.name(), member.tags());
        boolean fromMe = k.me().equals(from);
        boolean active =
                leads
                        ? from == null || fromMe || view.member(from) == null
                        : fromMe && !view.leader().isHeldBy(member.name());
        boolean exists = keepForAll ? !noFailover || fromMe : active;
        Lsn position = view.status().slots().get(SlotNames.of(member.name()));
        // The position of a member that does not follow the leader is not used, because it may have
        // to be rewound to an earlier one.
        boolean follows =
                member.software() == null ? !member.isPrimary() : member.replicationState() != null;
        if (from != null && follows && member.position() != null) {
            position = position == null ? member.position() : Lsn.max(position, member.position());
        }
        Lsn limit = MemberWalRetention.rewindStart(k.seen(), view.status());
        if (position != null && limit != null && limit.isBefore(position)) {
            position = limit;
        }
        // The leader's published positions may still be those of its predecessor.
        return exists
                ? new SlotPlan.Wanted(PHYSICAL, leads && active ? null : position, active)
                : null;
    }

    private void addPermanentSlots(
            boolean leads, int version, Map<String, SlotPlan.Wanted> wanted) {
        boolean physicalOnly = k.standbyCluster() || (!leads && !streamsAllTheWayFromPrimary());
        String own = SlotNames.of(k.me());
        String kind = k.standbyCluster() ? "standby" : "primary";
        for (var entry : EditedSlots.effectiveDefinitions(k.seen()).entrySet()) {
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
                addLogicalSlotOnPrimary(name, slot, wanted);
            } else {
                Lsn position = view.status().slots().get(name);
                wanted.putIfAbsent(name, new SlotPlan.Wanted(slot, position, leads));
            }
        }
    }

    /// Plans a logical slot on the primary, where only a slot that is planned without a position is
    /// created. An invalidated slot is left out of the plan, so it is dropped first unless
    /// [LostSlots] keeps it.
    private void addLogicalSlotOnPrimary(
            String name, SlotDefinition slot, Map<String, SlotPlan.Wanted> wanted) {
        LocalPostgres.Server server = k.seen().postgres().running();
        SlotFacts local = server == null ? null : server.slots().get(name);
        if (local == null || !SlotComparison.matchesDefinition(slot, local)) {
            wanted.putIfAbsent(name, new SlotPlan.Wanted(slot, null, true));
        } else if (!local.lost()) {
            wanted.putIfAbsent(name, new SlotPlan.Wanted(slot, local.position(), true));
        }
    }

    /// Whether every hop between the primary and this member uses streaming.
    private boolean streamsAllTheWayFromPrimary() {
        if (k.seen().me().tags().noStream()) {
            return false;
        }
        return Upstreams.chain(view, Upstreams.replicateFromMember(view, k.me(), k.tags())).stream()
                .map(view::member)
                .noneMatch(member -> member != null && member.tags().noStream());
    }
}
