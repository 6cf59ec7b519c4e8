package io.tamada.ha.policy.questions.election;

import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.policy.questions.DecisionInput;
import io.tamada.ha.policy.questions.standby.CopiedData;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Maintains [ClusterStatus#losslessEnds], which lists the timelines that ended without the loss of
/// an acknowledged commit. A commit record does not show whether its client got a response, and the
/// current replication mode says nothing about an earlier failover. Only the winner of each
/// election knows whether it had every acknowledged commit.
public final class LosslessEnds {

    private static final int KEPT_MAX = 6;

    private LosslessEnds() {}

    /// Returns the entries that are valid once this standby is promoted.
    ///
    /// @param end the end of its WAL
    public static Map<Timeline, Lsn> withPromotion(
            DecisionInput k, ClusterView view, Timeline own, Lsn end) {
        Map<Timeline, Lsn> ends = new HashMap<>(earlierThan(view.status(), own));
        // The standby may have switched to its timeline without the WAL that leads there.
        ends.values().removeIf(earlier -> earlier.isAfter(end));
        // An earlier winner may have accepted a loss, and then rewritten `/sync`.
        boolean inherited =
                view.status().reservation() == null
                        || view.status().losslessEnds().containsKey(own);
        if (inherited && hasAllAcknowledged(k, view)) {
            ends.put(own, end);
        }
        return ends;
    }

    /// Whether this member is known to have every acknowledged commit. An election guarantees that
    /// if all commits waited for standbys. A manual failover does not, because an operator may
    /// choose any member.
    private static boolean hasAllAcknowledged(DecisionInput k, ClusterView view) {
        SyncState sync = view.sync().value();
        boolean chosen =
                view.failover() != null
                        && view.failover().value() instanceof FailoverRequest.Failover;
        boolean confirmedAll = sync.includes(k.me()) && sync.quorum() == 0;
        return Candidates.isSyncActive(k, view)
                && view.status().acknowledged() != null
                && !CopiedData.isBehind(k.seen())
                && !ClusterRecordCheck.isOutdated(k)
                && (confirmedAll || (!chosen && Candidates.isQuorumActive(k, view)));
    }

    /// Returns the entries that a leader on this timeline keeps: those of the most recent earlier
    /// timelines. An entry for its own timeline is dropped, because that timeline continues.
    ///
    /// @param current null if unknown
    public static Map<Timeline, Lsn> earlierThan(ClusterStatus status, @Nullable Timeline current) {
        return status.losslessEnds().entrySet().stream()
                .filter(end -> current != null && end.getKey().isBefore(current))
                .sorted(Comparator.comparingInt(end -> -end.getKey().value()))
                .limit(KEPT_MAX)
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }
}
