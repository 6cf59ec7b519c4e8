package io.tamada.ha.dcs;

import io.tamada.ha.model.Revision;

/// The result of a write. A refusal and an unknown result require different handling.
public sealed interface WriteResult {

    /// The write was applied at this revision.
    record Applied(Revision revision) implements WriteResult {}

    /// The DCS did not apply the write because the precondition did not hold.
    record Refused(String reason) implements WriteResult {}

    /// The result is unknown. The write may have been applied, or may be applied later while its
    /// precondition holds.
    record Unknown(String problem) implements WriteResult {}

    default boolean isApplied() {
        return this instanceof Applied;
    }
}
