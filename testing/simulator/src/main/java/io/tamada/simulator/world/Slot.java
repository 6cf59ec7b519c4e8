package io.tamada.simulator.world;

import org.jspecify.annotations.Nullable;

/// A replication slot. A transaction ID is modeled by the WAL position at which it began.
///
/// @param restart `restart_lsn`
/// @param confirmed `confirmed_flush_lsn`; null for a physical slot
/// @param xmin whether a standby's feedback holds back vacuum
/// @param catalogXmin the oldest transaction whose catalog rows it needs; null if none
/// @param since what the server had replayed when it got the slot. Only later WAL invalidates it
public record Slot(
        long restart,
        @Nullable Long confirmed,
        boolean xmin,
        @Nullable Long catalogXmin,
        boolean twoPhase,
        long since) {

    /// The distance of the records from which decoding can restart.
    private static final long RUNNING_XACTS = 32 << 10;

    static Slot physical(long restart) {
        return new Slot(restart, null, false, null, false, 0);
    }

    static Slot logical(long position) {
        return new Slot(position, position, false, position, false, position);
    }

    public boolean isLogical() {
        return confirmed != null;
    }

    /// Returns what a consumer has confirmed, or what a physical slot retains.
    public long position() {
        return confirmed == null ? restart : confirmed;
    }

    /// A standby's report moves a physical slot in either direction.
    Slot reported(long flushed) {
        return new Slot(flushed, null, xmin, catalogXmin, false, since);
    }

    Slot advanced(long target) {
        if (target <= position()) {
            return this;
        }
        if (confirmed == null) {
            return reported(target);
        }
        long needed = Math.max(restart, target - target % RUNNING_XACTS);
        return new Slot(needed, target, false, needed, twoPhase, since);
    }

    /// Feedback sets or clears a `catalog_xmin`, and never lowers it, as in
    /// `PhysicalReplicationSlotNewXmin`.
    Slot withFeedback(boolean on, @Nullable Long needed) {
        Long kept =
                catalogXmin != null && needed != null && needed < catalogXmin
                        ? catalogXmin
                        : needed;
        return new Slot(restart, null, on, on ? kept : null, false, since);
    }

    Slot withTwoPhase(boolean on) {
        return new Slot(restart, confirmed, xmin, catalogXmin, on, since);
    }

    Slot installedAt(long replayed) {
        return new Slot(restart, confirmed, xmin, catalogXmin, twoPhase, replayed);
    }
}
