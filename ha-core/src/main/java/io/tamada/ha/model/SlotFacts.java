package io.tamada.ha.model;

import org.jspecify.annotations.Nullable;

/// A replication slot on the local server.
///
/// @param logical whether the slot is logical rather than physical
/// @param active whether a consumer is connected
/// @param position `restart_lsn` of a physical slot or `confirmed_flush_lsn` of a logical slot;
///   null if no WAL is reserved
/// @param database the database of a logical slot
/// @param plugin the output plugin of a logical slot
/// @param xmin whether the slot holds back vacuum
/// @param failover whether PostgreSQL (17 and later) synchronizes the slot to standbys, as far as
///   this server's `sync_replication_slots` shows
/// @param synced whether the slot is a copy synchronized by PostgreSQL (17 and later)
/// @param lost whether the slot is invalidated, and so retains nothing
/// @param unproven whether the slot is a standby's copy of a logical slot whose source may have
///   removed required catalog rows; it could fail after a promotion
/// @param expiring whether the slot has been inactive for a large part of
///   `idle_replication_slot_timeout` (PostgreSQL 18 and later)
public record SlotFacts(
        boolean logical,
        boolean active,
        @Nullable Lsn position,
        @Nullable String database,
        @Nullable String plugin,
        boolean xmin,
        boolean failover,
        boolean synced,
        boolean lost,
        boolean unproven,
        boolean expiring) {

    /// Creates the facts of a slot that is not expiring.
    public SlotFacts(
            boolean logical,
            boolean active,
            @Nullable Lsn position,
            @Nullable String database,
            @Nullable String plugin,
            boolean xmin,
            boolean failover,
            boolean synced,
            boolean lost,
            boolean unproven) {
        this(
                logical, active, position, database, plugin, xmin, failover, synced, lost, unproven,
                false);
    }

    /// Whether the slot remains from when this standby was a primary. PostgreSQL synchronizes its
    /// own copy only after this one is dropped.
    public boolean isLeftover(boolean standby) {
        return standby && logical && failover && !synced;
    }

    public SlotFacts withUnproven(boolean value) {
        return new SlotFacts(
                logical, active, position, database, plugin, xmin, failover, synced, lost, value,
                expiring);
    }

    public static SlotFacts physical(boolean active, @Nullable Lsn position) {
        return new SlotFacts(
                false, active, position, null, null, false, false, false, false, false);
    }
}
