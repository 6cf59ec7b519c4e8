package io.tamada.pg.health;

import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.time.Deadline;
import io.tamada.pg.data.DataStore;
import io.tamada.pg.server.HostFaults;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.server.ServerLifecycle;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Determines the state of the data while no server runs on it.
final class StoppedProbe {

    private final PgInstance instance;
    private final DataStore store;
    private final ServerLifecycle run;
    private final HostFaults hostFaults;

    StoppedProbe(PgInstance instance, DataStore store, ServerLifecycle run, HostFaults hostFaults) {
        this.instance = instance;
        this.store = store;
        this.run = run;
        this.hostFaults = hostFaults;
    }

    LocalPostgres probe(boolean crashed, Deadline within) throws InterruptedException {
        Optional<Finding> fault = instance.postmaster().fault();
        if (fault.isPresent()) {
            return new LocalPostgres.NoData(fault.get().text());
        }
        LocalPostgres absent = store.noDataResult();
        if (absent != null) {
            return absent;
        }

        return new LocalPostgres.Stopped(
                controlOfStopped(within),
                crashed,
                instance.data().hasRecoverySignal(),
                instance.data().hasBackupLabel(),
                run.startFailure());
    }

    /// Reads the control file. Returns null if it is damaged, or if it cannot be examined, which is
    /// recorded as a host fault.
    private @Nullable ControlData controlOfStopped(Deadline within) throws InterruptedException {
        try {
            ControlData read = instance.control().read(within.remaining());
            hostFaults.record(HostFaults.Subject.CONTROL_FILE, null);
            return read;
        } catch (IOException e) {
            hostFaults.record(
                    HostFaults.Subject.CONTROL_FILE,
                    "could not examine the control file: " + Errors.text(e));
            return null;
        }
    }

    /// Clears the host faults that concern only a stopped server.
    void clearFaults() {
        hostFaults.record(HostFaults.Subject.CONTROL_FILE, null);
        hostFaults.record(HostFaults.Subject.START, null);
    }
}
