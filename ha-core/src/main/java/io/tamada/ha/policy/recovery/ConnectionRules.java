package io.tamada.ha.policy.recovery;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Problem;
import io.tamada.ha.model.ServerHealth;
import io.tamada.ha.model.ServerHealth.Cause;
import io.tamada.ha.model.StorageFault;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.DecisionContext;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.leader.LeaderRules;
import io.tamada.ha.policy.leader.SuccessionRules;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Distinguishes a server that the agent cannot query from a server that is down. Only a server
/// that accepts no new connections from any client is restarted or replaced. All other cases raise
/// an alarm.
public final class ConnectionRules {

    private static final Duration HUNG_MIN = Duration.ofSeconds(5);

    /// An occasional slow response is not a fault.
    private static final Duration LASTING = Duration.ofSeconds(10);

    private ConnectionRules() {}

    /// Whether no client can connect. Such a member must not be promoted.
    public static boolean refusesClients(Observation seen) {
        ServerHealth.ConnectionFailure failure = seen.health().connections();
        return failure != null && failure.cause() == Cause.NOT_ACCEPTING;
    }

    /// Whether the server may be serving clients although the agent cannot query it.
    public static boolean mayBeServing(Observation seen) {
        return seen.postgres() instanceof LocalPostgres.Unresponsive
                && seen.health().connections() != null
                && !refusesClients(seen);
    }

    /// Whether a configuration change could restore the agent's access, and can be tried without
    /// blocking for long.
    public static boolean mayNeedOtherSettings(Observation seen) {
        ServerHealth.ConnectionFailure failure = lasting(seen);
        return failure != null
                && failure.cause() != Cause.NOT_ACCEPTING
                && failure.cause() != Cause.OVERLOADED;
    }

    private static ServerHealth.@Nullable ConnectionFailure lasting(Observation seen) {
        ServerHealth.ConnectionFailure failure = seen.health().connections();
        boolean passing =
                failure != null
                        && (failure.cause() == Cause.OVERLOADED
                                || failure.cause() == Cause.MONITORING_FAILS)
                        && failure.elapsed().compareTo(LASTING) < 0;
        // The storage fault explains why the agent cannot monitor a detached server.
        return passing || StorageRules.detachment(seen) != null ? null : failure;
    }

    /// @return null unless the server is detached or has been hung for too long
    public static @Nullable Decision decide(DecisionContext d, ClusterView view) {
        StorageFault detachment = StorageRules.detachment(d.seen);
        if (detachment != null) {
            return StorageRules.stopDetached(d, detachment.problem());
        }
        if (!d.permits(Rule.HUNG) || !isHung(d)) {
            return null;
        }
        if (d.seen.lease() != null) {
            return LeaderRules.failOver(
                    d, SuccessionRules.anyNear(d, view), Rule.HUNG, refusesClients(d.seen));
        }
        return refusesClients(d.seen) && !d.seen.postgres().mayAcceptWrites() ? restart(d) : null;
    }

    /// Stops the server. The recovery rules then start it again.
    public static Decision restart(DecisionContext d) {
        return d.begin(Rule.RESTART_HUNG, LeaderRules.STOP_IMMEDIATELY);
    }

    /// With a `primary_start_timeout` of 0, a crash causes an immediate failover, but one slow
    /// response must not. A quarter of the timeout is reserved for detecting the failure.
    private static boolean isHung(DecisionContext d) {
        Duration start = d.seen.settings().primaryStartTimeout();
        ServerHealth.ConnectionFailure failure = d.seen.health().connections();
        if (failure == null) {
            // This implementation of PostgresControl does not report the cause.
            return d.seen.postgres() instanceof LocalPostgres.Unresponsive u
                    && u.elapsed().compareTo(start) >= 0
                    && u.elapsed().compareTo(d.ttl()) >= 0;
        }
        Duration limit = start.isZero() ? d.ttl() : start.minus(start.dividedBy(4));
        return refusesClients(d.seen)
                && failure.elapsed().compareTo(limit) >= 0
                && failure.elapsed().compareTo(HUNG_MIN) >= 0;
    }

    /// Returns the alarm for failing connections; null while they succeed.
    public static @Nullable Problem problem(Observation seen) {
        ServerHealth.ConnectionFailure failure = lasting(seen);
        if (failure == null) {
            return null;
        }
        String detail = " (" + failure.detail() + ")";
        return switch (failure.cause()) {
            case LOGIN_REFUSED ->
                    AlarmCode.LOGIN_REFUSED.problem(
                            "the agent cannot log in to PostgreSQL" + detail,
                            "correct postgresql.authentication.superuser or pg_hba, then reload the agent");
            case NO_FREE_CONNECTION ->
                    AlarmCode.NO_FREE_CONNECTION.problem(
                            "all connection slots of PostgreSQL are in use" + detail,
                            "terminate idle sessions, or increase max_connections or superuser_reserved_connections");
            case OVERLOADED ->
                    AlarmCode.OVERLOADED.problem(
                            "PostgreSQL is too busy to accept connections in time" + detail,
                            "reduce the load; overload does not trigger a failover");
            case MONITORING_FAILS ->
                    AlarmCode.MONITORING_FAILS.problem(
                            "the agent cannot monitor PostgreSQL, which may still be serving clients"
                                    + detail,
                            "check the PostgreSQL log, and run tamadactl restart or tamadactl failover if clients also fail");
            case NOT_ACCEPTING ->
                    AlarmCode.NOT_ACCEPTING.problem(
                            "PostgreSQL accepts no new connections" + detail,
                            seen.settings().paused()
                                    ? "restart it, or resume the cluster"
                                    : "wait up to primary_start_timeout for an automatic restart or failover, or run: tamadactl failover");
        };
    }
}
