package io.tamada.ha.policy.questions.recovery;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.ServerHealth;
import io.tamada.ha.model.ServerHealth.Cause;
import io.tamada.ha.policy.Observation;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// What the failures of new connections show about a server that the agent cannot query.
public final class ConnectionFailures {

    /// How long overload or a monitoring failure must last to be reported, because an occasional
    /// slow response is not a fault.
    private static final Duration MIN_DURATION = Duration.ofSeconds(10);

    private ConnectionFailures() {}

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
        ServerHealth.ConnectionFailure failure = persistentFailure(seen);
        return failure != null
                && failure.cause() != Cause.NOT_ACCEPTING
                && failure.cause() != Cause.OVERLOADED;
    }

    private static ServerHealth.@Nullable ConnectionFailure persistentFailure(Observation seen) {
        ServerHealth.ConnectionFailure failure = seen.health().connections();
        boolean transientFailure =
                failure != null
                        && (failure.cause() == Cause.OVERLOADED
                                || failure.cause() == Cause.MONITORING_FAILS)
                        && failure.elapsed().compareTo(MIN_DURATION) < 0;
        // The storage fault explains why the agent cannot monitor a detached server.
        return transientFailure || StorageFaults.detachment(seen) != null ? null : failure;
    }

    /// Returns the alarm for failing connections; null while they succeed.
    public static @Nullable Finding problem(Observation seen) {
        ServerHealth.ConnectionFailure failure = persistentFailure(seen);
        if (failure == null) {
            return null;
        }
        String detail = " (" + failure.detail() + ")";
        return switch (failure.cause()) {
            case LOGIN_REFUSED ->
                    AlarmCode.LOGIN_REFUSED.finding(
                            "the agent cannot log in to PostgreSQL" + detail,
                            "correct postgresql.authentication.superuser or pg_hba, then reload the agent");
            case NO_FREE_CONNECTION ->
                    AlarmCode.NO_FREE_CONNECTION.finding(
                            "all connection slots of PostgreSQL are in use" + detail,
                            "terminate idle sessions, or increase max_connections or superuser_reserved_connections");
            case OVERLOADED ->
                    AlarmCode.OVERLOADED.finding(
                            "PostgreSQL is too busy to accept connections in time" + detail,
                            "reduce the load; overload does not trigger a failover");
            case MONITORING_FAILS ->
                    AlarmCode.MONITORING_FAILS.finding(
                            "the agent cannot monitor PostgreSQL, which may still be serving clients"
                                    + detail,
                            "check the PostgreSQL log, and run tamadactl restart if clients also fail");
            case NOT_ACCEPTING ->
                    AlarmCode.NOT_ACCEPTING.finding(
                            "PostgreSQL accepts no new connections" + detail,
                            seen.settings().paused()
                                    ? "restart it, or resume the cluster"
                                    : "wait up to primary_start_timeout for an automatic restart or failover, and check the PostgreSQL log");
        };
    }
}
