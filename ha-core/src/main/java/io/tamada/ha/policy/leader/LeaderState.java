package io.tamada.ha.policy.leader;

import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.policy.DecisionContext;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What this member has done under its lease. It is dropped with the lease.
///
/// @param failedPromotions the number of consecutive failed promotions
/// @param syncBeforeClaim the `/sync` key that it replaced, until it accepts writes
/// @param isStandbyLeader whether the server was configured as the standby leader
/// @param slotsSeen when each member was last seen, by slot name
/// @param unusedNumber null unless the reserved timeline number may be given back
public record LeaderState(
        int failedPromotions,
        @Nullable SyncState syncBeforeClaim,
        boolean isStandbyLeader,
        Map<String, Long> slotsSeen,
        @Nullable UnusedNumber unusedNumber) {

    /// A reservation that was made under this lease, and that no server was asked to use.
    ///
    /// @param replaced the reservation before it
    public record UnusedNumber(
            ClusterStatus.Reservation own, ClusterStatus.@Nullable Reservation replaced) {}

    public static final LeaderState NONE = new LeaderState(0, null, false, Map.of(), null);

    public LeaderState {
        slotsSeen = Map.copyOf(slotsSeen);
    }

    public static void update(DecisionContext d) {
        LeaderState s = d.memory.leader;
        if (d.seen.lease() == null) {
            d.memory.leader = NONE;
        } else if (d.seen.postgres() instanceof LocalPostgres.Primary) {
            d.memory.leader = new LeaderState(0, null, false, s.slotsSeen, null);
        } else if (d.seen.task() instanceof TaskView.Ended(PostgresTask.Promote _, var result)) {
            int failed = s.failedPromotions + (result instanceof TaskResult.Failed ? 1 : 0);
            SyncState before = result.succeeded() ? null : s.syncBeforeClaim;
            // After any other result, the server may have received the request.
            boolean refused = result instanceof TaskResult.Failed(_, boolean retry) && !retry;
            d.memory.leader =
                    new LeaderState(
                            failed,
                            before,
                            s.isStandbyLeader,
                            s.slotsSeen,
                            refused ? s.unusedNumber : null);
        }
    }

    /// @param before null once the key must not be restored
    public static void replacesSyncKey(DecisionContext d, @Nullable SyncState before) {
        LeaderState s = d.memory.leader;
        d.memory.leader =
                new LeaderState(
                        s.failedPromotions, before, s.isStandbyLeader, s.slotsSeen, s.unusedNumber);
    }

    public static void reserves(DecisionContext d, UnusedNumber number) {
        LeaderState s = d.memory.leader;
        d.memory.leader =
                new LeaderState(
                        s.failedPromotions,
                        s.syncBeforeClaim,
                        s.isStandbyLeader,
                        s.slotsSeen,
                        number);
    }

    static void followsSource(DecisionContext d, boolean done) {
        LeaderState s = d.memory.leader;
        d.memory.leader =
                new LeaderState(
                        s.failedPromotions, s.syncBeforeClaim, done, s.slotsSeen, s.unusedNumber);
    }

    /// Ends the retention of an absent member's slot with the next status that is published.
    public static void expires(DecisionContext d, String slot) {
        Map<String, Long> seen = new HashMap<>(d.memory.leader.slotsSeen);
        seen.put(slot, d.seen.now() - d.seen.settings().memberSlotsTtl().toNanos() - 1);
        retains(d, seen);
    }

    static void retains(DecisionContext d, Map<String, Long> slots) {
        LeaderState s = d.memory.leader;
        d.memory.leader =
                new LeaderState(
                        s.failedPromotions,
                        s.syncBeforeClaim,
                        s.isStandbyLeader,
                        slots,
                        s.unusedNumber);
    }
}
