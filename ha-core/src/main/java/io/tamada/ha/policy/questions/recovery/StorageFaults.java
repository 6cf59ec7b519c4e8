package io.tamada.ha.policy.questions.recovery;

import io.tamada.ha.model.StorageFault;
import io.tamada.ha.policy.Observation;
import org.jspecify.annotations.Nullable;

/// Which faults of the storage the policy acts on.
public final class StorageFaults {

    private StorageFaults() {}

    /// Returns null while the storage is usable.
    public static @Nullable StorageFault certain(Observation seen) {
        StorageFault fault = seen.storage();
        return fault != null && fault.isCertain(seen.ttl()) ? fault : null;
    }

    /// Returns null while the data directory is that of the server.
    public static @Nullable StorageFault detachment(Observation seen) {
        StorageFault fault = seen.storage();
        return fault != null && fault.detached() ? fault : null;
    }
}
