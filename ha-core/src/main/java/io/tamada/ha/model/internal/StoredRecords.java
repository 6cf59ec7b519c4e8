package io.tamada.ha.model.internal;

import org.jspecify.annotations.Nullable;

/// What a member keeps on disk about the cluster.
///
/// @param own the state that the member has read from its own DCS. Only this is sent to other
///   members.
/// @param learned that state merged with the records of other members; null if they have added
///   nothing
public record StoredRecords(ClusterRecord own, @Nullable ClusterRecord learned) {

    public static final StoredRecords NONE = new StoredRecords(ClusterRecord.NONE, null);

    /// See [ClusterRecord#differsBeyondPositions].
    public boolean differsBeyondPositions(StoredRecords other) {
        return own.differsBeyondPositions(other.own)
                || ((learned == null || other.learned == null)
                        ? (learned != null || other.learned != null)
                        : learned.differsBeyondPositions(other.learned));
    }
}
