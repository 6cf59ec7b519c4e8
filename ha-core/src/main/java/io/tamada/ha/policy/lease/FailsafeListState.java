package io.tamada.ha.policy.lease;

import io.tamada.ha.model.FailsafeList;
import io.tamada.ha.model.Revision;
import io.tamada.ha.policy.DecisionContext;
import io.tamada.ha.policy.Rule;
import org.jspecify.annotations.Nullable;

/// What the leader knows about the failsafe list in the DCS. It is dropped when the DCS is
/// reachable and the lease is not held.
///
/// @param listIsOurs whether this leader wrote the list under its lease
/// @param listInDoubt the union of the lists that were sent since the last applied write
/// @param listWhenAsked the revision under which a new lease was requested, until it is verified
public record FailsafeListState(
        boolean listIsOurs, @Nullable FailsafeList listInDoubt, @Nullable Revision listWhenAsked) {

    public static final FailsafeListState NONE = new FailsafeListState(false, null, null);

    public static void update(DecisionContext d) {
        if (d.seen.lease() == null) {
            d.memory.failsafeList = NONE;
        } else if (d.applied(Rule.PUBLISH_FAILSAFE)) {
            d.memory.failsafeList = new FailsafeListState(true, null, null);
        }
    }

    /// A list may be in effect from the moment it is sent. Its write's result comes too late to
    /// note that: after a timeout there is no view from which the list could be computed again.
    static void sends(DecisionContext d, FailsafeList list) {
        FailsafeListState s = d.memory.failsafeList;
        FailsafeList doubt = s.listInDoubt == null ? list : s.listInDoubt.or(list);
        d.memory.failsafeList = new FailsafeListState(s.listIsOurs, doubt, s.listWhenAsked);
    }

    static void asksUnder(DecisionContext d, @Nullable Revision list) {
        FailsafeListState s = d.memory.failsafeList;
        d.memory.failsafeList = new FailsafeListState(s.listIsOurs, s.listInDoubt, list);
    }

    /// The leader must write the list again before it relies on it.
    static void disowns(DecisionContext d) {
        FailsafeListState s = d.memory.failsafeList;
        d.memory.failsafeList = new FailsafeListState(false, s.listInDoubt, s.listWhenAsked);
    }
}
