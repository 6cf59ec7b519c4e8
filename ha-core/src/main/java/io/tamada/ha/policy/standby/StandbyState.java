package io.tamada.ha.policy.standby;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.policy.DecisionContext;
import io.tamada.ha.policy.recovery.RewindState;
import io.tamada.ha.policy.recovery.StartState;
import io.tamada.ha.policy.slots.SlotCopy;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import org.jspecify.annotations.Nullable;

/// How WAL arrives at this standby, and the copies that it has made to keep up.
///
/// @param wal null while the server does not respond
/// @param slotCopy the last attempt to copy logical slots
/// @param clonedForWalNanos when the member was last reinitialized because of missing WAL
/// @param catchUpTo the position that [CopiedData] must reach; null if there is none
public record StandbyState(
        StreamMemory stream,
        @Nullable WalProgress wal,
        @Nullable SlotCopy slotCopy,
        @Nullable Long clonedForWalNanos,
        @Nullable Lsn catchUpTo,
        ReadFitness.Supply supply) {

    public static final StandbyState NONE =
            new StandbyState(
                    StreamMemory.NONE, null, null, null, null, ReadFitness.Supply.UNPROVEN);

    /// @param position the position at the start of this cycle
    /// @param compared whether the previous cycle had a position too
    /// @param movedNanos when WAL last arrived by streaming
    public record WalProgress(Lsn position, boolean compared, @Nullable Long movedNanos) {}

    public static void beginCycle(DecisionContext d) {
        StandbyState s = d.memory.standby;
        Long moved = s.wal == null ? null : s.wal.movedNanos;
        WalProgress wal =
                switch (d.seen.postgres()) {
                    case LocalPostgres.Standby now
                            when s.wal != null
                                    && now.isStreaming()
                                    && now.position().isAfter(s.wal.position) ->
                            new WalProgress(now.position(), true, d.seen.now());
                    case LocalPostgres.Standby now ->
                            new WalProgress(now.position(), s.wal != null, moved);
                    case LocalPostgres.Primary now ->
                            new WalProgress(now.position(), s.wal != null, null);
                    default -> null;
                };
        d.memory.standby =
                new StandbyState(
                        StarvedStandby.remembered(d),
                        wal,
                        s.slotCopy,
                        s.clonedForWalNanos,
                        CopiedData.target(d.seen),
                        ReadFitness.next(d.seen, s));
    }

    static void repairs(DecisionContext d, StreamMemory stream) {
        StandbyState s = d.memory.standby;
        d.memory.standby =
                new StandbyState(
                        stream, s.wal, s.slotCopy, s.clonedForWalNanos, s.catchUpTo, s.supply);
    }

    public static void copiesSlots(DecisionContext d, SlotCopy attempt) {
        StandbyState s = d.memory.standby;
        d.memory.standby =
                new StandbyState(
                        s.stream, s.wal, attempt, s.clonedForWalNanos, s.catchUpTo, s.supply);
    }

    static void clonesForWal(DecisionContext d, @Nullable Long atNanos) {
        StandbyState s = d.memory.standby;
        d.memory.standby =
                new StandbyState(s.stream, s.wal, s.slotCopy, atNanos, s.catchUpTo, s.supply);
    }

    public static void taskEnded(DecisionContext d, PostgresTask task, TaskResult result) {
        if (StartState.isCopy(task) && RewindState.keptData(d, result)) {
            clonesForWal(d, null);
        }
    }
}
