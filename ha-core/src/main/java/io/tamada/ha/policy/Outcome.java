package io.tamada.ha.policy;

import io.tamada.ha.dcs.LeaseResult;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.internal.ClusterRecord;
import io.tamada.ha.port.OrderResult;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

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

    /// The cluster records of the peers that responded.
    record OfRecords(Map<MemberName, ClusterRecord> records) implements Outcome {
        public OfRecords {
            records = Collections.unmodifiableMap(new TreeMap<>(records));
        }
    }

    /// Whether the last upstream still serves this cluster.
    record OfUpstream(boolean inService) implements Outcome {}

    /// The end of the local WAL; null if it is unknown.
    record OfWalEnd(@Nullable Lsn end) implements Outcome {}

    /// The nodes of an embedded DCS whose member has not written a member key yet.
    record OfPartners(List<String> absent) implements Outcome {
        public OfPartners {
            absent = List.copyOf(absent);
        }
    }

    /// The decision has no relevant result.
    record None() implements Outcome {}

    Outcome NONE = new None();
}
