package io.tamada.ha.policy.questions.slots;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.SlotFacts;
import io.tamada.ha.model.WalShortage;
import io.tamada.ha.model.internal.SlotNames;
import io.tamada.ha.policy.Observation;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/// Decides how much WAL the slots of the other members retain: enough for a rewind, and never so
/// much that the disk fills.
public final class MemberWalRetention {
    /// The least WAL that dropping a slot must free. Less than this is not worth reinitializing its
    /// member.
    private static final long FREED_MIN = 64L << 20;

    private MemberWalRetention() {}

    /// Returns how far a standby may advance the slots of members. A rewound member replays from
    /// the redo point of the last checkpoint that it shares with this standby, which may be its
    /// source by then.
    ///
    /// The limit is at least the standby's own restartpoint. The primary publishes its redo point
    /// as the position of its own slot, and the standby has that checkpoint if it has all published
    /// WAL.
    ///
    /// @return null for no limit
    static @Nullable Lsn rewindStart(Observation seen, ClusterStatus status) {
        Lsn own = seen.facts().redo();
        if (own == null
                || !(seen.postgres() instanceof LocalPostgres.Standby standby)
                || seen.settings().isStandbyCluster()) {
            return null;
        }
        Lsn published =
                status.author() == null ? null : status.slots().get(SlotNames.of(status.author()));
        // Earlier releases publish the end of their WAL instead of the redo point.
        return published != null
                        && published.isBefore(status.optime())
                        && !standby.position().isBefore(status.optime())
                ? Lsn.max(own, published)
                : own;
    }

    /// Whether the slot of an absent member is still useful. If the leader no longer has the slot,
    /// a new one would start after the WAL that the member needs.
    static boolean isWorthKeeping(String name, Map<String, SlotFacts> slots, ClusterStatus status) {
        SlotFacts local = slots.get(name);
        return local != null ? !local.lost() : status.slots().containsKey(name);
    }

    /// Returns the slots to drop because they are about to fill the disk. A slot is included only
    /// if dropping it would at least double the free space, given everything else that retains WAL.
    ///
    /// @param expendable whether a slot is kept only for a member that does not use it
    static Set<String> fillingDisk(
            Observation seen,
            Map<String, SlotFacts> slots,
            BiPredicate<String, SlotFacts> expendable) {
        Set<String> causes = new TreeSet<>();
        WalShortage shortage = seen.facts().walShortage();
        if (shortage == null || seen.settings().paused()) {
            return causes;
        }
        Lsn needed = shortage.neededFrom();
        for (Map.Entry<String, SlotFacts> slot : slots.entrySet()) {
            Lsn position = slot.getValue().position();
            if (position != null
                    && position.isBefore(needed)
                    && !expendable.test(slot.getKey(), slot.getValue())) {
                needed = position;
            }
        }
        for (Map.Entry<String, SlotFacts> slot : slots.entrySet()) {
            Lsn position = slot.getValue().position();
            if (position != null
                    && needed.minus(position) > Math.max(FREED_MIN, shortage.freeBytes())) {
                causes.add(slot.getKey());
            }
        }
        return causes;
    }

    /// Returns the leader's alarm for absent members whose WAL it no longer retains; null if there
    /// are none.
    public static @Nullable Finding problem(Observation seen) {
        LocalPostgres.Server server = seen.postgres().running();
        ClusterView view = seen.view();
        if (server == null
                || view == null
                || seen.lease() == null
                || seen.facts().refusesQueries()
                || !seen.settings().useSlots()
                || server.version() < 110_000) {
            return null;
        }
        Set<String> dropped = new TreeSet<>(view.status().retainSlots());
        dropped.remove(SlotNames.of(seen.me().name()));
        view.members().keySet().forEach(name -> dropped.remove(SlotNames.of(name)));
        dropped.removeIf(name -> isWorthKeeping(name, server.slots(), view.status()));
        return dropped.isEmpty()
                ? null
                : AlarmCode.MEMBER_SLOT_DROPPED.finding(
                        "WAL is no longer retained for the absent members " + dropped,
                        "when such a member returns, it must catch up from the WAL archive, or be cloned with: tamadactl reinit CLUSTER MEMBER");
    }
}
