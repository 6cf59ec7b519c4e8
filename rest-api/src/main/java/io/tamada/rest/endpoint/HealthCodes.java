package io.tamada.rest.endpoint;

import io.tamada.ha.HaStatus;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.internal.Values;
import io.tamada.rest.format.StatusFacts;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Computes the status code of a health check: 200 if it passes, 503 if it fails. Has no side
/// effects.
final class HealthCodes {

    static final int PASS = 200;
    static final int FAIL = 503;

    private static final String TAG_PREFIX = "tag_";

    private HealthCodes() {}

    /// @param query the first value of each query parameter
    /// @param now the current time on the clock that the status uses
    static int code(HealthCheck check, Map<String, String> query, HaStatus status, long now) {
        boolean yes =
                passes(check, query, status, now)
                        && (!check.honoursTags() || tagsMatch(query, status));
        return yes ? PASS : FAIL;
    }

    private static boolean passes(
            HealthCheck check, Map<String, String> query, HaStatus status, long now) {
        return switch (check) {
            case PRIMARY -> isPrimary(status, now);
            case LEADER -> isLeader(status, now);
            case STANDBY_LEADER -> isStandbyLeader(status, now);
            case REPLICA -> isReplica(query, status, now);
            case READ_ONLY ->
                    isPrimaryOrStandbyLeader(status, now) || isReplica(query, status, now);
            case SYNC -> StatusFacts.isSyncStandby(status, now) && isReplica(query, status, now);
            case QUORUM ->
                    StatusFacts.isQuorumStandby(status, now) && isReplica(query, status, now);
            case ASYNC ->
                    status.isViewFreshAt(now)
                            && !StatusFacts.isListedInSync(status, now)
                            && isReplica(query, status, now);
            case READ_ONLY_SYNC ->
                    status.isViewFreshAt(now)
                            && (isPrimaryOrStandbyLeader(status, now)
                                    || passes(HealthCheck.SYNC, query, status, now));
            case READ_ONLY_QUORUM ->
                    status.isViewFreshAt(now)
                            && (isPrimaryOrStandbyLeader(status, now)
                                    || passes(HealthCheck.QUORUM, query, status, now));
            case HEALTH -> acceptsQueries(status) && isLoopRunning(status, now);
        };
    }

    /// Whether a health check must use the PostgreSQL role instead of the leader lease. That is the
    /// case while the cluster is paused and the DCS is unreachable, because the lease is then not
    /// renewed. The lease can expire shortly before the view that names its holder becomes stale.
    private static boolean isDecidedByRole(HaStatus status, long now) {
        return status.settings().paused()
                && (!status.isViewFreshAt(now)
                        || (!status.isLeaderAt(now) && isNamedInLeaderKey(status)));
    }

    private static boolean isNamedInLeaderKey(HaStatus status) {
        ClusterView view = status.view();
        return view != null && view.leader().isHeldBy(status.member().name());
    }

    static boolean isLeader(HaStatus status, long now) {
        return isDecidedByRole(status, now)
                ? StatusFacts.hasRole(status, MemberRole.PRIMARY)
                        || StatusFacts.hasRole(status, MemberRole.STANDBY_LEADER)
                : status.isLeaderAt(now);
    }

    /// Holding the lease is not enough if PostgreSQL certainly does not accept writes: it has
    /// crashed, is restarting, or is not promoted yet. A primary whose probe only timed out still
    /// passes.
    static boolean isPrimary(HaStatus status, long now) {
        if (isDecidedByRole(status, now)) {
            return StatusFacts.hasRole(status, MemberRole.PRIMARY) && status.postgres().isUp();
        }
        return status.isLeaderAt(now)
                && !status.settings().isStandbyCluster()
                && switch (status.postgres()) {
                    case LocalPostgres.Primary _ -> true;
                    case LocalPostgres.Unresponsive u -> u.wasPrimary();
                    case LocalPostgres.NoData _,
                            LocalPostgres.Stopped _,
                            LocalPostgres.Starting _,
                            LocalPostgres.Stopping _,
                            LocalPostgres.Standby _ ->
                            false;
                };
    }

    static boolean isStandbyLeader(HaStatus status, long now) {
        if (isDecidedByRole(status, now)) {
            return StatusFacts.hasRole(status, MemberRole.STANDBY_LEADER);
        }
        return status.isLeaderAt(now)
                && status.settings().isStandbyCluster()
                && (StatusFacts.hasRole(status, MemberRole.REPLICA)
                        || StatusFacts.hasRole(status, MemberRole.STANDBY_LEADER));
    }

    private static boolean isPrimaryOrStandbyLeader(HaStatus status, long now) {
        return isPrimary(status, now) || (isStandbyLeader(status, now) && !isUnfitForReads(status));
    }

    /// Whether the agent itself has set `noloadbalance`, because the server is unfit for reads.
    private static boolean isUnfitForReads(HaStatus status) {
        return status.tags().noLoadBalance() && !status.member().tags().noLoadBalance();
    }

    private static boolean isReplica(Map<String, String> query, HaStatus status, long now) {
        if (status.tags().noLoadBalance()
                || !(status.postgres() instanceof LocalPostgres.Standby standby)
                || !StatusFacts.hasRole(status, MemberRole.REPLICA)
                || !StatusFacts.isRunning(status)
                || !isLoopRunning(status, now)
                || (status.settings().isStandbyCluster() && status.isLeaderAt(now))) {
            return false;
        }
        String wanted = query.get("replication_state");
        // A standby that neither streams nor reaches the DCS may be on an abandoned timeline, so
        // its position cannot be compared with `min_lsn`.
        boolean comparable = standby.isStreaming() || status.isViewFreshAt(now);
        return (wanted == null || wanted.equals(standby.replicationState()))
                && (comparable || !query.containsKey("min_lsn"))
                && hasReplayed(query.get("min_lsn"), standby)
                && !isLagging(query, standby, status, now);
    }

    private static boolean acceptsQueries(HaStatus status) {
        return StatusFacts.isRunning(status)
                && status.alarms().stream()
                        .noneMatch(alarm -> alarm.is(AlarmCode.STANDBY_REFUSES_QUERIES));
    }

    /// Returns true for a standby that had not replayed the requested `min_lsn` at the last probe.
    static boolean isBehindMinLsn(Map<String, String> query, HaStatus status) {
        return status.postgres() instanceof LocalPostgres.Standby standby
                && !hasReplayed(query.get("min_lsn"), standby);
    }

    /// Read-your-writes: a client that has seen this position must also find it on this standby.
    private static boolean hasReplayed(@Nullable String position, LocalPostgres.Standby standby) {
        if (position == null) {
            return true;
        }
        try {
            Lsn wanted =
                    position.indexOf('/') < 0
                            ? Lsn.of(Long.parseLong(position))
                            : Lsn.parse(position);
            return !standby.replayed().isBefore(wanted);
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /// Returns true if the snapshot is recent enough to trust. A hung HA loop would otherwise
    /// report "running" forever.
    private static boolean isLoopRunning(HaStatus status, long now) {
        return status.nextCycleNanos() + 2 * status.settings().timings().ttl().toNanos() - now > 0;
    }

    private static boolean isLagging(
            Map<String, String> query, LocalPostgres.Standby standby, HaStatus status, long now) {
        String limit = query.get("lag");
        Lsn known = StatusFacts.clusterPosition(status, now);
        if (limit == null || known.isZero()) {
            return false;
        }
        long allowed = Values.bytes(limit).orElse(Long.MAX_VALUE);
        return known.minus(standby.replayed()) > allowed;
    }

    private static boolean tagsMatch(Map<String, String> query, HaStatus status) {
        Map<String, Object> tags = status.tags().published().all();
        for (Map.Entry<String, String> e : query.entrySet()) {
            if (e.getKey().startsWith(TAG_PREFIX)) {
                Object tag = tags.get(e.getKey().substring(TAG_PREFIX.length()));
                if (tag == null
                        || !(tag instanceof String s ? s : tag.toString().toLowerCase(Locale.ROOT))
                                .equals(e.getValue())) {
                    return false;
                }
            }
        }
        return true;
    }

    /// Passes if the HA loop is running or the cluster is paused.
    static int liveness(HaStatus status, long now) {
        if (status.settings().paused()) {
            return PASS;
        }
        long ttl = status.settings().timings().ttl().toNanos();
        boolean runningPrimary =
                StatusFacts.hasRole(status, MemberRole.PRIMARY)
                        && status.state() == PostgresState.RUNNING;
        return status.nextCycleNanos() + (runningPrimary ? ttl : 2 * ttl) - now > 0 ? PASS : FAIL;
    }

    /// Passes for the leader, and for a streaming replica within the lag limit.
    static int readiness(Map<String, String> query, HaStatus status, long now) {
        if (status.isLeaderAt(now)) {
            return PASS;
        }
        if (!(status.postgres() instanceof LocalPostgres.Standby standby)
                || !acceptsQueries(status)
                || isUnfitForReads(status)
                || !standby.isStreaming()) {
            return FAIL;
        }
        Lsn known = StatusFacts.clusterPosition(status, now);
        if (!status.isViewFreshAt(now) && known.isZero()) {
            return status.failsafeActive() ? PASS : FAIL;
        }
        Lsn here = "write".equals(query.get("mode")) ? standby.received() : standby.replayed();
        String limit = query.get("lag");
        long fallback = status.settings().maximumLagOnFailover();
        long allowed = limit == null ? fallback : Values.bytes(limit).orElse(fallback);
        return known.minus(here) <= allowed ? PASS : FAIL;
    }
}
