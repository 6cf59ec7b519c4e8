package io.tamada.ha.port.internal;

import io.tamada.ha.model.internal.ClusterRecord;

/// Keeps a member's [ClusterRecord] with its data.
public interface RecordStorage {

    /// Keeps nothing, so the record ends with the agent.
    RecordStorage NONE =
            new RecordStorage() {
                @Override
                public ClusterRecord read() {
                    return ClusterRecord.NONE;
                }

                @Override
                public void keep(ClusterRecord record) {}
            };

    /// Returns what an earlier agent of this member has kept. Called once, before the first HA
    /// cycle.
    ClusterRecord read();

    /// Called after every decision. Returns immediately and never fails, because a full or hung
    /// disk must not stop a primary.
    void keep(ClusterRecord record);
}
