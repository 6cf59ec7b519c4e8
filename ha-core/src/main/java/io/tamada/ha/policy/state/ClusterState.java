package io.tamada.ha.policy.state;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.internal.ClusterRecord;
import io.tamada.ha.model.internal.StoredRecords;
import io.tamada.ha.policy.Observed;
import io.tamada.ha.policy.Outcome;
import io.tamada.ha.policy.Rule;
import org.jspecify.annotations.Nullable;

/// What this agent remembers about the cluster, in addition to the current state of the DCS.
///
/// @param lastHealthy the last view that had a leader; its members are queried in a race
/// @param record the cluster state that this member has read from its own DCS, including in earlier
///   runs of the agent. Other members are sent only this record.
/// @param learned `record` merged with the records of other members, including in earlier runs of
///   the agent; null if they have added nothing
/// @param heartbeat the last lease renewal of another leader; null if it publishes none
/// @param leaderProbe the last request to a leader whose lease was about to expire
/// @param leaderSeenNanos when a leader was last known to be alive; the existence of the leader key
///   does not prove that
/// @param askedNanos when the other members were last asked for their records
public record ClusterState(
        @Nullable ClusterView lastHealthy,
        ClusterRecord record,
        @Nullable ClusterRecord learned,
        @Nullable Heartbeat heartbeat,
        @Nullable LeaderProbe leaderProbe,
        @Nullable Long leaderSeenNanos,
        @Nullable Long askedNanos) {

    public static final ClusterState NONE = starting(StoredRecords.NONE);

    /// For how many ttls an unreachable former leader is not expected to return.
    private static final int LOST_TTLS = 2;

    public static ClusterState starting(StoredRecords stored) {
        return new ClusterState(null, stored.own(), stored.learned(), null, null, null, null);
    }

    /// Returns the records that must be stored so that they survive a restart of the agent.
    public StoredRecords stored() {
        return new StoredRecords(record, learned);
    }

    /// Returns the latest known state of the cluster, against which the DCS is checked.
    public ClusterRecord known() {
        return learned != null ? learned : record;
    }

    public ClusterState update(Observed seen, ClusterView view) {
        // A standby cluster has no WAL of its own, so its positions may go back at any failover.
        boolean published =
                seen.standbyCluster()
                        || (lastHealthy != null
                                && !view.isLeaderless()
                                && view.status().optime().isAfter(lastHealthy.status().optime()));
        ClusterRecord own = applicablePart(record, seen, view).updatedFrom(view, published);
        ClusterRecord known =
                learned == null
                        ? own
                        : applicablePart(learned, seen, view).updatedFrom(view, published);
        Long asked = askedNanos;
        if (seen.outcome(Rule.ASK_RECORDS) instanceof Outcome.OfRecords answers) {
            asked = seen.now();
            for (ClusterRecord other : answers.records().values()) {
                known = known.mergedWith(other);
            }
        }
        Heartbeat next = Heartbeat.next(heartbeat, seen, view);
        boolean renewed =
                heartbeat != null && next != null && !next.renewal().equals(heartbeat.renewal());
        return new ClusterState(
                view.isLeaderless() ? lastHealthy : view,
                own,
                known.equals(own) ? null : known,
                next,
                leaderProbe,
                published || renewed || leadsOrStreamsFromLeader(seen, view)
                        ? Long.valueOf(seen.now())
                        : leaderSeenNanos,
                asked);
    }

    /// Returns the part of a cluster record that still applies. If `/initialize` is missing, a
    /// bootstrap or a manually promoted server starts a new cluster, and the record is dropped. The
    /// new cluster may have the same system identifier in both cases.
    private ClusterRecord applicablePart(ClusterRecord whole, Observed seen, ClusterView view) {
        // Only this member's own record shows that its address has changed, because other members
        // may still know an earlier address.
        ClusterRecord here =
                record.hasMoved(seen.name(), seen.me().apiUrl()) ? whole.withoutAddresses() : whole;
        if (view.systemId() != null) {
            return here;
        }
        LocalPostgres postgres = seen.postgres();
        Timeline timeline = postgres.timeline();
        boolean promoted =
                timeline != null
                        && timeline.value() > known().progress().timeline()
                        && !seen.name().equals(known().leader());
        boolean primary = postgres instanceof LocalPostgres.Primary || seen.hasPrimaryData();
        boolean newCluster = postgres instanceof LocalPostgres.NoData || (primary && promoted);
        ClusterRecord kept = newCluster ? ClusterRecord.NONE : here;
        SystemId data = postgres.systemId();
        return data == null ? kept : kept.forSystemId(data);
    }

    private static boolean leadsOrStreamsFromLeader(Observed seen, ClusterView view) {
        return switch (seen.postgres()) {
            case LocalPostgres.Primary _ -> seen.lease() != null;
            case LocalPostgres.Standby standby ->
                    standby.isStreaming()
                            && standby.upstream() instanceof Upstream.Member source
                            && view.leader().isHeldBy(source.name());
            default -> false;
        };
    }

    public ClusterState withLeaderProbe(LeaderProbe probe) {
        return new ClusterState(
                lastHealthy, record, learned, heartbeat, probe, leaderSeenNanos, askedNanos);
    }

    /// Records that a member has just responded as the primary.
    public ClusterState withLeaderSeen(Observed seen) {
        return new ClusterState(
                lastHealthy, record, learned, heartbeat, leaderProbe, seen.now(), askedNanos);
    }

    /// Whether a request to this peer timed out just before its leader key expired, so that the
    /// election need not query it again. A peer that responded, even without a WAL position, is
    /// queried again: it may be a standby by now, and the request is quick.
    public boolean timedOutBeforeLeaseExpiry(Observed seen, MemberName peer) {
        LeaderProbe probe = leaderProbe;
        Heartbeat last = heartbeat;
        return probe != null
                && wasUnreachableLeader(seen, peer)
                && probe.timedOut(seen)
                && !seen.hasElapsed(probe.endedNanos(), LeaderProbe.VALID)
                && last != null
                && last.holder().equals(peer)
                && last.vanishedNanos() != null
                && !isFarAhead(seen)
                && probe.endedNanos() - last.firstSeenNanos() > 0;
    }

    /// Whether the former leader published more than `maximum_lag_on_failover` beyond the local
    /// position. It would then take precedence in the election, so it is worth another request.
    private static boolean isFarAhead(Observed seen) {
        return seen.postgres() instanceof LocalPostgres.Standby standby
                && seen.viewOrEmpty().status().optime().minus(standby.position())
                        > seen.settings().maximumLagOnFailover();
    }

    /// Whether this peer was recently found unreachable while it was the leader, and has no member
    /// key.
    public boolean wasUnreachableLeader(Observed seen, MemberName peer) {
        LeaderProbe probe = leaderProbe;
        return probe != null
                && probe.unreachable()
                && probe.leader().equals(peer)
                && !seen.hasElapsed(probe.endedNanos(), seen.ttl().multipliedBy(LOST_TTLS))
                && seen.viewOrEmpty().member(peer) == null;
    }

    /// Whether the leader has missed a renewal of its lease.
    public boolean isLeaderOverdue(Observed seen) {
        Heartbeat last = heartbeat;
        return last != null && seen.hasElapsed(last.firstSeenNanos(), last.ttl().dividedBy(2));
    }

    /// Forgets everything except what is known about another member's lease.
    public ClusterState forgetData() {
        return new ClusterState(
                null, ClusterRecord.NONE, null, heartbeat, null, leaderSeenNanos, null);
    }
}
