package io.tamada.ha.policy.questions.recovery;

import io.tamada.ha.model.StorageFault;
import io.tamada.ha.policy.Observation;
import org.jspecify.annotations.Nullable;

/// Selects the storage faults that the policy acts on.
public final class StorageFaults {

    private StorageFaults() {}

    /// Returns the storage fault once it is certain; null while the storage is usable.
    public static @Nullable StorageFault confirmedFault(Observation seen) {
        StorageFault fault = seen.storage();
        return fault != null && fault.isCertain(seen.ttl()) ? fault : null;
    }

    /// Returns the fault of a data directory that is no longer the one that the running server
    /// uses; otherwise null.
    public static @Nullable StorageFault detachment(Observation seen) {
        StorageFault fault = seen.storage();
        return fault != null && fault.detached() ? fault : null;
    }
}
