package io.tamada.ha.port;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.SlotDefinition;
import io.tamada.ha.model.SlotFacts;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The replication slots that should exist on this member.
///
/// @param wanted the desired slots, by name
/// @param ignored the slots to leave unchanged
/// @param keepUnknown whether to keep slots that are not in the plan, as in maintenance mode or
///   when slots only need advancing
/// @param cleanXmin whether a leader is known, so that an inactive slot that holds back vacuum is
///   stale
/// @param absent the slots of members that are not using them. If such a slot is wanted, other
///   slots take precedence over it when `max_replication_slots` is reached. If it is not wanted, it
///   would fill the disk, and is dropped even if a WAL sender holds it
/// @param failoverOption whether a new logical slot gets the option `failover`, without which its
///   consumer cannot wait for standbys
public record SlotPlan(
        Map<String, Wanted> wanted,
        List<SlotDefinition.Matcher> ignored,
        boolean keepUnknown,
        boolean cleanXmin,
        Set<String> absent,
        boolean failoverOption) {

    /// A desired slot.
    ///
    /// @param definition physical or logical
    /// @param position the position to advance an inactive slot to; null if unknown. A logical slot
    ///   that has a position is never created from scratch
    /// @param expectedActive whether a consumer should be connected, which advances the slot
    public record Wanted(
            SlotDefinition definition, @Nullable Lsn position, boolean expectedActive) {

        /// Whether the slot must be advanced, if only to its own position, so that PostgreSQL does
        /// not invalidate it as idle. This applies to a slot that mirrors a slot on another server,
        /// as long as the original is valid.
        public boolean mustRenew(SlotFacts slot) {
            return slot.expiring() && !expectedActive && position != null && !position.isZero();
        }
    }

    public SlotPlan {
        wanted = Map.copyOf(wanted);
        ignored = List.copyOf(ignored);
        absent = Set.copyOf(absent);
    }

    /// Creates a plan without absent members.
    public SlotPlan(
            Map<String, Wanted> wanted,
            List<SlotDefinition.Matcher> ignored,
            boolean keepUnknown,
            boolean cleanXmin) {
        this(wanted, ignored, keepUnknown, cleanXmin, Set.of(), false);
    }

    /// Returns this plan, changed to keep slots that are not in it.
    public SlotPlan keepingUnknown() {
        return new SlotPlan(wanted, ignored, true, cleanXmin, absent, failoverOption);
    }

    /// Returns this plan without target positions.
    public SlotPlan withoutPositions() {
        Map<String, Wanted> anywhere = new HashMap<>();
        wanted.forEach((name, slot) ->
                anywhere.put(name, new Wanted(slot.definition(), null, slot.expectedActive())));
        return new SlotPlan(anywhere, ignored, keepUnknown, cleanXmin, absent, failoverOption);
    }
}
