package io.tamada.ha.upgrade;

/// The stages of the upgrade of the local data, in order.
public enum Stage {
    /// No upgrade is recorded.
    NONE,
    /// The leader has an empty new cluster beside its data.
    PREPARED,
    /// The old server has stopped, and its data is unchanged.
    PARKED,
    /// The new data is being written.
    BUILDING,
    /// The new data is complete, and is being swapped with the old data.
    SWAPPING,
    /// The new data is in place.
    SWAPPED,
    /// The member has joined the upgraded cluster. The old data is kept aside.
    JOINED,
    /// A rollback moves the new data out of the way.
    LEAVING,
    /// A rollback puts the old data back.
    RESTORING,
    /// The upgraded data that a rollback has kept is brought back.
    RECOVERING;

    /// Whether the data directory has one complete version, or nothing.
    public boolean isConsistent() {
        return isUnchanged() || this == SWAPPED || this == JOINED;
    }

    /// Whether the data directory may be managed as usual.
    public boolean isSettled() {
        return this == NONE || this == PREPARED || this == JOINED;
    }

    /// Whether the data directory still holds the old data, and no new table file exists.
    public boolean isUnchanged() {
        return this == NONE || this == PREPARED || this == PARKED;
    }
}
