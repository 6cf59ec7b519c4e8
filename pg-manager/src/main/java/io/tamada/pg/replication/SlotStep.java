package io.tamada.pg.replication;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.SlotDefinition;
import io.tamada.pg.action.Action;

/// One step of [SlotChanges].
public sealed interface SlotStep {

    /// Returns the name of the slot.
    String slot();

    /// Drops an inactive slot. If that fails, the later steps for the slot are skipped.
    record Drop(String slot, Reason reason) implements SlotStep {}

    /// Terminates the WAL sender of a slot that fills the disk. The slot is released only when the
    /// sender has exited, so the next plan drops it.
    record EndSender(String slot) implements SlotStep {}

    /// Terminates the WAL sender of an invalidated physical slot, and drops the slot before its
    /// standby has reconnected. If that fails, the later steps for the slot are skipped.
    record DropInUse(String slot) implements SlotStep {}

    /// Creates a slot that reserves WAL.
    record Create(String slot, SlotDefinition definition) implements SlotStep {}

    /// Advances a physical slot, at most to the flushed or replayed position.
    record Advance(String slot, Lsn position) implements SlotStep {}

    /// Advances a standby's copy of a logical slot, at most to the replayed position.
    record AdvanceCopy(String slot, String database, Lsn position) implements SlotStep {}

    /// Reports why a slot cannot be brought in line with the plan.
    record Report(String slot, String problem) implements SlotStep {}

    /// Why a slot is dropped.
    enum Reason {
        NOT_REQUIRED(Action.DROP_SLOT, "it is not required by any member or setting"),
        FILLS_DISK(
                Action.DROP_SLOT,
                "its member does not use it, and its WAL is about to fill the disk"),
        NO_ROOM(
                Action.DROP_SLOT,
                "its member is absent, and max_replication_slots leaves no room for a slot that is needed now"),
        INVALIDATED(Action.DROP_STUCK_SLOT, "it is invalidated, and a new slot replaces it"),
        COPY_INVALIDATED(Action.DROP_SLOT, "it is invalidated; the slot will be copied again"),
        OTHER_OPTIONS(
                Action.DROP_SLOT,
                "its options have changed on the leader; the slot will be copied again"),
        OTHER_DEFINITION(Action.DROP_SLOT, "it is physical, and is now defined as logical"),
        HOLDS_BACK_VACUUM(Action.DROP_STUCK_SLOT, "it is unused and holds back vacuum"),
        RESERVES_NO_WAL(Action.DROP_STUCK_SLOT, "it reserves no WAL"),
        LEFT_BY_PRIMARY(
                Action.DROP_STUCK_SLOT,
                "it dates from when this server was a primary, and PostgreSQL will synchronize it from the new primary"),
        COPY_LACKS_WAL(
                Action.DROP_STUCK_SLOT,
                "its required WAL is missing on this server; the slot will be copied again");

        private final Action action;
        private final String text;

        Reason(Action action, String text) {
            this.action = action;
            this.text = text;
        }

        public Action action() {
            return action;
        }

        public String text() {
            return text;
        }

        /// Whether the drop must not be left to a later cycle.
        boolean isUrgent() {
            return this == FILLS_DISK || this == NO_ROOM;
        }
    }
}
