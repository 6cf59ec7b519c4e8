package io.tamada.ha.policy.state;

import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.policy.Observed;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What this member has done under its lease. It is dropped with the lease.
///
/// @param failedPromotions the number of consecutive failed promotions
/// @param syncBeforeClaim the `/sync` key that this member replaced before its promotion; it is
///   kept until the server accepts writes
/// @param isStandbyLeader whether the server was configured as the standby leader
/// @param slotsSeen when each member was last seen, by slot name
/// @param unusedNumber the timeline reservation that may still be withdrawn; null if there is none
public record LeaderState(
        int failedPromotions,
        @Nullable SyncState syncBeforeClaim,
        boolean isStandbyLeader,
        Map<String, Long> slotsSeen,
        @Nullable UnusedNumber unusedNumber) {

    /// A timeline number that was reserved under this lease, and that no server was asked to use.
    ///
    /// @param replaced the previous reservation in the DCS
    public record UnusedNumber(
            ClusterStatus.Reservation own, ClusterStatus.@Nullable Reservation replaced) {}

    public static final LeaderState NONE = new LeaderState(0, null, false, Map.of(), null);

    public LeaderState {
        slotsSeen = Map.copyOf(slotsSeen);
    }

    public LeaderState update(Observed seen) {
        if (seen.lease() == null) {
            return NONE;
        }
        if (seen.postgres() instanceof LocalPostgres.Primary) {
            return new LeaderState(0, null, false, slotsSeen, null);
        }
        if (!(seen.task() instanceof TaskView.Ended(PostgresTask.Promote _, var result))) {
            return this;
        }
        int failed = failedPromotions + (result instanceof TaskResult.Failed ? 1 : 0);
        SyncState before = result.succeeded() ? null : syncBeforeClaim;
        // After any result other than a refusal, the server may have received the promotion
        // request.
        boolean refused = result instanceof TaskResult.Failed(_, boolean retry) && !retry;
        return new LeaderState(
                failed, before, isStandbyLeader, slotsSeen, refused ? unusedNumber : null);
    }

    /// @param before the `/sync` key to restore if the promotion is cancelled; null if it must no
    ///   longer be restored
    public LeaderState withSyncKeyToRestore(@Nullable SyncState before) {
        return new LeaderState(failedPromotions, before, isStandbyLeader, slotsSeen, unusedNumber);
    }

    public LeaderState withUnusedNumber(UnusedNumber number) {
        return new LeaderState(
                failedPromotions, syncBeforeClaim, isStandbyLeader, slotsSeen, number);
    }

    public LeaderState withStandbyLeader(boolean done) {
        return new LeaderState(failedPromotions, syncBeforeClaim, done, slotsSeen, unusedNumber);
    }

    /// Ends the retention of an absent member's slot. This takes effect when `/status` is next
    /// published.
    public LeaderState withSlotExpired(Observed seen, String slot) {
        Map<String, Long> slots = new HashMap<>(slotsSeen);
        slots.put(slot, seen.now() - seen.settings().memberSlotsTtl().toNanos() - 1);
        return withSlotsSeen(slots);
    }

    public LeaderState withSlotsSeen(Map<String, Long> slots) {
        return new LeaderState(
                failedPromotions, syncBeforeClaim, isStandbyLeader, slots, unusedNumber);
    }
}
