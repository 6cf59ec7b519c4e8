package io.tamada.ha.port.internal;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.internal.StoredRecords;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Stores a member's [StoredRecords] and its copy of the dynamic configuration together with its
/// data.
public interface RecordStorage extends AutoCloseable {

    /// Stores nothing, so the records are lost when the agent exits.
    RecordStorage NONE =
            new RecordStorage() {
                @Override
                public StoredRecords read() {
                    return StoredRecords.NONE;
                }

                @Override
                public void save(StoredRecords records) {}
            };

    /// Returns the records that an earlier run of the agent has stored. Called once, before the
    /// first HA cycle.
    StoredRecords read();

    /// Stores the records. Called after every decision. Returns immediately and never fails,
    /// because a full or hung disk must not stop a primary.
    void save(StoredRecords records);

    /// Starts writing in the background.
    ///
    /// @param data returns the system identifier of the member's data; null while there is no data,
    ///   or a task may be replacing it
    default void start(Supplier<@Nullable SystemId> data) {}

    /// Reports that a task may have replaced the data, or may have delayed a write of the records.
    /// Returns immediately.
    default void dataChanged() {}

    /// Returns the dynamic configuration that the member last had; empty if none was saved.
    default Optional<ConfigDocument> readConfig() {
        return Optional.empty();
    }

    /// Starts saving the dynamic configuration in the background.
    ///
    /// @param config returns null while there is nothing to save
    default void startSavingConfig(Supplier<@Nullable ConfigDocument> config) {}

    /// Reports that the configuration may have changed. Returns immediately.
    default void configChanged() {}

    @Override
    default void close() {}
}
