package io.tamada.ha.policy;

import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.DcsKey;
import io.tamada.ha.dcs.LeaseRequest;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.model.Lsn;
import org.jspecify.annotations.Nullable;

/// One operation on the DCS.
public sealed interface CoordinationStep {

    /// Acquire the leader lease.
    record Acquire(LeaseRequest.Mode mode) implements CoordinationStep {}

    /// Release the leader lease.
    ///
    /// @param lastPosition the position to publish before the key is deleted; null to keep the
    ///   published one
    record Release(@Nullable Lsn lastPosition) implements CoordinationStep {}

    /// Drop the lease locally and let it expire in the DCS.
    record Abandon() implements CoordinationStep {}

    record Write(DcsEntry entry, Precondition when) implements CoordinationStep {}

    record Delete(DcsKey key, Precondition when) implements CoordinationStep {}
}
