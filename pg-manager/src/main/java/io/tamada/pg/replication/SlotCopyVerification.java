package io.tamada.pg.replication;

import io.tamada.ha.model.SlotFacts;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.Upstream;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Tracks whether the primary retains the catalog rows that a standby's copies of logical slots
/// need.
///
/// Decoding old changes requires old catalog rows. The primary's own slots retain them, but as
/// those slots advance, vacuum removes rows that a lagging copy still needs. The rows are retained
/// for the copies too once the standby's `hot_standby_feedback` has reached its physical slot on
/// the primary.
///
/// @param timeline the standby's timeline; null if none is known yet
/// @param leader the leader that was queried; null if none was
/// @param horizon the oldest `catalog_xmin` of the leader's logical slots when this standby's
///   feedback was first seen. Older rows may have been removed
/// @param verified the copies that would work after a promotion
public record SlotCopyVerification(
        @Nullable Timeline timeline,
        @Nullable Upstream leader,
        @Nullable Integer horizon,
        Set<String> verified) {

    public static final SlotCopyVerification NONE =
            new SlotCopyVerification(null, null, null, Set.of());

    public SlotCopyVerification {
        verified = Set.copyOf(verified);
    }

    /// Returns the state after a probe. It is reset on a new timeline, whose leader retains nothing
    /// for this standby until its feedback arrives there.
    ///
    /// @param seen the standby's timeline; null if unknown
    public SlotCopyVerification onTimeline(@Nullable Timeline seen) {
        return seen == null || seen.equals(timeline)
                ? this
                : new SlotCopyVerification(seen, null, null, Set.of());
    }

    /// Returns the state after slots have been copied. Feedback may have stopped while they were
    /// missing, so the horizon must be determined again.
    public SlotCopyVerification afterCopy(Collection<String> names) {
        Set<String> others = new HashSet<>(verified);
        others.removeAll(names);
        return new SlotCopyVerification(timeline, leader, null, others);
    }

    /// Returns the state after a query to the leader. It is reset if the leader has changed, and
    /// while there is no feedback.
    ///
    /// @param retainedXmin the `catalog_xmin` that the leader retains for this standby; null until
    ///   feedback has arrived
    /// @param logical the `catalog_xmin` of each of the leader's logical slots
    public SlotCopyVerification afterLeaderQuery(
            Upstream asked, @Nullable Integer retainedXmin, Collection<Integer> logical) {
        SlotCopyVerification known = asked.equals(leader) && retainedXmin != null ? this : NONE;
        Integer oldest = logical.stream().reduce((a, b) -> isBefore(a, b) ? a : b).orElse(null);
        Integer first = known.horizon == null ? oldest : known.horizon;
        return new SlotCopyVerification(
                timeline, asked, retainedXmin == null ? null : first, known.verified);
    }

    /// Whether the leader still has, and retains, the catalog rows that a copy needs.
    ///
    /// @param retainedXmin the value last passed to [#afterLeaderQuery]
    /// @param needed the `catalog_xmin` of the copy
    public boolean covers(@Nullable Integer retainedXmin, int needed) {
        return retainedXmin != null
                && horizon != null
                && !isBefore(retainedXmin, horizon)
                && !isBefore(needed, retainedXmin);
    }

    /// Returns the state with one more verified copy.
    public SlotCopyVerification withVerified(String name) {
        Set<String> all = new HashSet<>(verified);
        all.add(name);
        return new SlotCopyVerification(timeline, leader, horizon, all);
    }

    /// Returns a standby's slots with the unverified copies marked.
    ///
    /// @param permanent the slots that every member should have
    public Map<String, SlotFacts> markUnverified(
            Map<String, SlotFacts> slots, Set<String> permanent) {
        Map<String, SlotFacts> result = new HashMap<>(slots);
        result.replaceAll((name, slot) ->
                slot.withUnproven(
                        slot.logical()
                                && !slot.synced()
                                && permanent.contains(name)
                                && !verified.contains(name)));
        return result;
    }

    /// Transaction IDs wrap around at 2^32.
    private static boolean isBefore(int one, int other) {
        return one - other < 0;
    }
}
