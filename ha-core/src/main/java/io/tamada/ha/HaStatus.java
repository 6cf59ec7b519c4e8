package io.tamada.ha;

import io.tamada.ha.model.Alarm;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Lineage;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.model.PendingRestart;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.PromotionObstacle;
import io.tamada.ha.model.ScheduledRestart;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.Tags;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// An immutable snapshot of the agent at the end of its last HA cycle, for the REST API, metrics
/// and embedding applications. A snapshot is also published during a cycle when the member gains or
/// loses leadership, or when the server state changes.
///
/// Components named `…Nanos` are readings of the agent's [io.tamada.ha.time.TimeSource].
///
/// @param scope the cluster name
/// @param member the local configuration
/// @param tags the effective tags, including temporary overrides during a restart
/// @param settings the effective dynamic configuration
/// @param view the last state read from the DCS; null before the first read
/// @param viewAtNanos when that state was read
/// @param storeSeenAt when that state was read, as wall-clock time; null before the first read
/// @param storeReachable whether the last DCS read succeeded
/// @param postgres the result of the last PostgreSQL probe
/// @param state the state to publish
/// @param role the role to publish
/// @param systemId null if unknown
/// @param leaseExpiryNanos when this member's leadership expires; null if it is not the leader
/// @param leaderRenewedNanos when another leader was last seen to renew its lease; null if that is
///   unknown
/// @param failsafeActive whether the DCS is unreachable and this member is a primary that runs by
///   failsafe consent, or a standby that gave consent
/// @param watchdogFailed whether the member cannot be promoted, for any reason. It is published as
///   Patroni's `watchdog_failed`, which members of all versions understand
/// @param alarm the alarms as one text; null if there are none
/// @param generation identifies the leader lease after whose end this standby stopped its WAL
///   receiver, which makes its WAL position final; null while the position can still advance
/// @param task the title of the running task; null if there is none
/// @param taskDetail the progress of that task
/// @param rule the ID of the rule that made the last decision
/// @param decision the message of that decision
/// @param cycleEndNanos when the last cycle ended
/// @param nextCycleNanos the latest start of the next cycle
/// @param decisionsByRule the number of decisions per rule since startup
/// @param turnTimes the time spent in previous cycles
/// @param lineage the history of the local data
/// @param obstacles the reasons for `watchdogFailed`
/// @param alarms the problems that need an operator, causes before their consequences
public record HaStatus(
        String scope,
        MemberSettings member,
        Tags tags,
        ClusterSettings settings,
        @Nullable ClusterView view,
        long viewAtNanos,
        @Nullable Instant storeSeenAt,
        boolean storeReachable,
        LocalPostgres postgres,
        PostgresState state,
        MemberRole role,
        @Nullable SystemId systemId,
        PendingRestart pendingRestart,
        @Nullable ScheduledRestart scheduledRestart,
        @Nullable Long leaseExpiryNanos,
        @Nullable Long leaderRenewedNanos,
        boolean failsafeActive,
        boolean watchdogFailed,
        @Nullable String alarm,
        @Nullable String generation,
        @Nullable String task,
        @Nullable String taskDetail,
        String rule,
        String decision,
        long cycleEndNanos,
        long nextCycleNanos,
        Map<String, Long> decisionsByRule,
        TurnTimes turnTimes,
        Lineage lineage,
        Set<PromotionObstacle> obstacles,
        List<Alarm> alarms) {

    public HaStatus {
        decisionsByRule = Map.copyOf(decisionsByRule);
        obstacles = Set.copyOf(obstacles);
        alarms = List.copyOf(alarms);
    }

    /// Starts with the snapshot of a member that has not run an HA cycle yet.
    public static HaStatusBuilder builder(
            String scope, MemberSettings member, ClusterSettings settings) {
        return new HaStatusBuilder(scope, member, settings);
    }

    /// Starts with the values of this snapshot.
    public HaStatusBuilder toBuilder() {
        return builder(scope, member, settings)
                .tags(tags)
                .view(view)
                .viewAtNanos(viewAtNanos)
                .storeSeenAt(storeSeenAt)
                .storeReachable(storeReachable)
                .postgres(postgres)
                .state(state)
                .role(role)
                .systemId(systemId)
                .pendingRestart(pendingRestart)
                .scheduledRestart(scheduledRestart)
                .leaseExpiryNanos(leaseExpiryNanos)
                .leaderRenewedNanos(leaderRenewedNanos)
                .failsafeActive(failsafeActive)
                .watchdogFailed(watchdogFailed)
                .alarm(alarm)
                .generation(generation)
                .task(task)
                .taskDetail(taskDetail)
                .rule(rule)
                .decision(decision)
                .cycleEndNanos(cycleEndNanos)
                .nextCycleNanos(nextCycleNanos)
                .decisionsByRule(decisionsByRule)
                .turnTimes(turnTimes)
                .lineage(lineage)
                .obstacles(obstacles)
                .alarms(alarms);
    }

    /// Whether this member holds the leader lease, or leads by failsafe consent, at the given time.
    public boolean isLeaderAt(long nowNanos) {
        return leaseExpiryNanos != null && leaseExpiryNanos - nowNanos > 0;
    }

    /// Whether the last state read from the DCS is younger than `ttl` at the given time.
    public boolean isViewFreshAt(long nowNanos) {
        return view != null && nowNanos - viewAtNanos < settings.timings().ttl().toNanos();
    }
}
