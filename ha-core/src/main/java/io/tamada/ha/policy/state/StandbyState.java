package io.tamada.ha.policy.state;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.policy.Observed;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import org.jspecify.annotations.Nullable;

/// What a standby remembers about the WAL that it receives, and about its slot copies, rewinds and
/// reinitializations.
///
/// @param wal null while the server does not respond
/// @param slotCopy the last attempt to copy logical slots
/// @param clonedForWalNanos when the member was last reinitialized because of missing WAL
/// @param catchUpTo the position that data restored from a copy must reach before it may be
///   promoted; null if there is none
/// @param failedRepair null unless the last rewind or reinitialization has failed
public record StandbyState(
        StreamMemory stream,
        @Nullable WalProgress wal,
        @Nullable SlotCopy slotCopy,
        @Nullable Long clonedForWalNanos,
        @Nullable Lsn catchUpTo,
        Supply supply,
        @Nullable RepairAttempts failedRepair) {
    public static final StandbyState NONE =
            new StandbyState(StreamMemory.NONE, null, null, null, null, Supply.UNPROVEN, null);

    /// How the local WAL position has moved between HA cycles.
    ///
    /// @param position the position at the start of this cycle
    /// @param compared whether the previous cycle had a position too
    /// @param movedNanos when WAL last arrived by streaming
    public record WalProgress(Lsn position, boolean compared, @Nullable Long movedNanos) {}

    public StandbyState beginCycle(Observed seen, @Nullable Lsn target, Supply nextSupply) {
        Long moved = wal == null ? null : wal.movedNanos;
        WalProgress progress =
                switch (seen.postgres()) {
                    case LocalPostgres.Standby now
                            when wal != null
                                    && now.isStreaming()
                                    && now.position().isAfter(wal.position) ->
                            new WalProgress(now.position(), true, seen.now());
                    case LocalPostgres.Standby now ->
                            new WalProgress(now.position(), wal != null, moved);
                    case LocalPostgres.Primary now ->
                            new WalProgress(now.position(), wal != null, null);
                    default -> null;
                };
        return new StandbyState(
                stream.next(seen),
                progress,
                slotCopy,
                clonedForWalNanos,
                target,
                nextSupply,
                failedRepair);
    }

    public StandbyState withStream(StreamMemory stream) {
        return new StandbyState(
                stream, wal, slotCopy, clonedForWalNanos, catchUpTo, supply, failedRepair);
    }

    public StandbyState withSlotCopy(SlotCopy attempt) {
        return new StandbyState(
                stream, wal, attempt, clonedForWalNanos, catchUpTo, supply, failedRepair);
    }

    public StandbyState withClonedForWal(@Nullable Long atNanos) {
        return new StandbyState(stream, wal, slotCopy, atNanos, catchUpTo, supply, failedRepair);
    }

    public StandbyState taskEnded(Observed seen, PostgresTask task, TaskResult result) {
        boolean refused = StartState.isCopy(task) && RewindState.keptData(seen, result);
        return new StandbyState(
                stream,
                wal,
                slotCopy,
                refused ? null : clonedForWalNanos,
                catchUpTo,
                supply,
                RepairAttempts.after(seen, task, result, failedRepair));
    }
}
