package io.tamada.simulator.world;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.internal.StoredRecords;
import io.tamada.ha.port.internal.RecordStorage;

/// Keeps an agent's records in the host's data directory. Their positions are as old as the real
/// file may have them: they are stored only with another change.
public record RecordDisk(Machine machine) implements RecordStorage {

    @Override
    public StoredRecords read() {
        DataDirectory data = machine.postgres().disk();
        return data == null ? StoredRecords.NONE : data.records;
    }

    @Override
    public void save(StoredRecords records) {
        DataDirectory data = machine.postgres().disk();
        if (data != null && data.isConsistent() && records.differsBeyondPositions(data.records)) {
            data.records = records;
        }
    }

    /// Returns the stored dynamic configuration, or else the one for a bootstrap.
    public ConfigDocument config(ConfigDocument initial) {
        DataDirectory data = machine.postgres().disk();
        return data == null || data.config == null ? initial : data.config;
    }

    public void keepConfig(ConfigDocument config) {
        DataDirectory data = machine.postgres().disk();
        if (data != null) {
            data.config = config;
        }
    }
}
