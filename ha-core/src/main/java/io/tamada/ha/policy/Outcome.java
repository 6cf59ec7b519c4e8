package io.tamada.ha.policy;

import io.tamada.ha.dcs.LeaseResult;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.port.OrderResult;
import java.util.List;

/// The result of an earlier decision in the same HA cycle.
public sealed interface Outcome {

    record OfWrite(WriteResult result) implements Outcome {}

    record OfLease(LeaseResult result) implements Outcome {}

    record OfOrder(OrderResult result) implements Outcome {}

    /// Whether the watchdog reached the requested state.
    record OfGuard(boolean ok) implements Outcome {}

    /// The result of fencing.
    ///
    /// @param certain whether it is certain that no postmaster is running
    record OfFence(boolean certain) implements Outcome {}

    /// Whether the last upstream still serves this cluster.
    record OfUpstream(boolean inService) implements Outcome {}

    /// The servers of an embedded DCS that may run a member which has no key.
    record OfPartners(List<String> absent) implements Outcome {
        public OfPartners {
            absent = List.copyOf(absent);
        }
    }

    /// The decision has no relevant result.
    record None() implements Outcome {}

    Outcome NONE = new None();
}
