package io.tamada.simulator.world;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.internal.ClusterRecord;
import io.tamada.ha.port.internal.RecordStorage;

/// Keeps an agent's record in the host's data directory. Its positions are as old as the real file
/// may have them: they are stored only with another change.
public record RecordDisk(Machine machine) implements RecordStorage {

    @Override
    public ClusterRecord read() {
        DataDirectory data = machine.postgres().disk();
        return data == null ? ClusterRecord.NONE : data.record;
    }

    @Override
    public void keep(ClusterRecord record) {
        DataDirectory data = machine.postgres().disk();
        if (data != null && data.isConsistent() && record.differsInSubstance(data.record)) {
            data.record = record;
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
