package io.tamada.ha.policy.state;

import io.tamada.ha.model.FailsafeList;
import io.tamada.ha.model.Revision;
import io.tamada.ha.policy.Observed;
import io.tamada.ha.policy.Rule;
import org.jspecify.annotations.Nullable;

/// What the leader knows about the failsafe list in the DCS. It is dropped when the DCS is
/// reachable and the lease is not held.
///
/// @param listIsOurs whether this leader wrote the list under its lease
/// @param listInDoubt the union of the lists that were sent since the last confirmed write; null if
///   there are none
/// @param listWhenAsked the revision of the list when this member requested a new lease, until that
///   lease is verified
public record FailsafeListState(
        boolean listIsOurs, @Nullable FailsafeList listInDoubt, @Nullable Revision listWhenAsked) {

    public static final FailsafeListState NONE = new FailsafeListState(false, null, null);

    public FailsafeListState update(Observed seen) {
        if (seen.lease() == null) {
            return NONE;
        }
        return seen.wasApplied(Rule.PUBLISH_FAILSAFE)
                ? new FailsafeListState(true, null, null)
                : this;
    }

    /// Records a list before it is written, because it may take effect from the moment it is sent.
    /// It cannot be recorded when the result arrives: after a timeout there is no DCS state from
    /// which the list could be computed again.
    public FailsafeListState withSentList(FailsafeList list) {
        FailsafeList doubt = listInDoubt == null ? list : listInDoubt.or(list);
        return new FailsafeListState(listIsOurs, doubt, listWhenAsked);
    }

    public FailsafeListState withRevisionAtRequest(@Nullable Revision list) {
        return new FailsafeListState(listIsOurs, listInDoubt, list);
    }

    /// Records that the leader must write the list again before it relies on it.
    public FailsafeListState withRewriteRequired() {
        return new FailsafeListState(false, listInDoubt, listWhenAsked);
    }
}
