package io.tamada.ha.port.internal;

import io.tamada.ha.model.internal.StoredRecords;

/// Keeps a member's [StoredRecords] with its data.
public interface RecordStorage {

    /// Keeps nothing, so the records end with the agent.
    RecordStorage NONE =
            new RecordStorage() {
                @Override
                public StoredRecords read() {
                    return StoredRecords.NONE;
                }

                @Override
                public void keep(StoredRecords records) {}
            };

    /// Returns what an earlier agent of this member has kept. Called once, before the first HA
    /// cycle.
    StoredRecords read();

    /// Called after every decision. Returns immediately and never fails, because a full or hung
    /// disk must not stop a primary.
    void keep(StoredRecords records);
}
