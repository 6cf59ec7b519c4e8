package io.tamada.ha.policy;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.ServerHealth;
import io.tamada.ha.model.ServerHealth.Cause;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// "The agent can't ask the server" is not "the server is down". Only a server that accepts no new
/// connections from anybody is restarted or replaced; everything else raises an alarm.
public final class ConnectionRules {

    private static final Duration HUNG_MIN = Duration.ofSeconds(5);

    /// A slow answer now and then is no fault.
    private static final Duration LASTING = Duration.ofSeconds(10);

    private ConnectionRules() {}

    /// Whether no client can connect: such a member must not be promoted.
    public static boolean refusesClients(Observation seen) {
        ServerHealth.ConnectionFailure failure = seen.health().connections();
        return failure != null && failure.cause() == Cause.NOT_ACCEPTING;
    }

    /// Whether the server may well be serving clients although the agent can't ask it.
    static boolean mayBeServing(Observation seen) {
        return seen.postgres() instanceof LocalPostgres.Unresponsive
                && seen.health().connections() != null
                && !refusesClients(seen);
    }

    /// Whether other settings may let the agent in again, and an attempt to apply them returns
    /// soon.
    static boolean mayNeedOtherSettings(Observation seen) {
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
        return passing ? null : failure;
    }

    /// @return null unless the server has been hung for too long
    static @Nullable Decision decide(Deliberation d, ClusterView view) {
        if (d.paused() || !isHung(d)) {
            return null;
        }
        if (d.seen.lease() != null) {
            return LeaderRules.failOver(d, view, Rule.HUNG, refusesClients(d.seen));
        }
        return refusesClients(d.seen) && !d.seen.postgres().mayAcceptWrites() ? restart(d) : null;
    }

    /// The rules for a server that is down start it again.
    static Decision restart(Deliberation d) {
        return d.begin(Rule.RESTART_HUNG, LeaderRules.STOP_IMMEDIATELY);
    }

    /// With a `primary_start_timeout` of 0 a crash fails over at once, but one slow answer is no
    /// crash. A quarter of the timeout is left for noticing the failure.
    private static boolean isHung(Deliberation d) {
        Duration start = d.seen.settings().primaryStartTimeout();
        ServerHealth.ConnectionFailure failure = d.seen.health().connections();
        if (failure == null) {
            // An implementation that does not tell the causes apart.
            return d.seen.postgres() instanceof LocalPostgres.Unresponsive u
                    && u.elapsed().compareTo(start) >= 0
                    && u.elapsed().compareTo(d.ttl()) >= 0;
        }
        Duration limit = start.isZero() ? d.ttl() : start.minus(start.dividedBy(4));
        return refusesClients(d.seen)
                && failure.elapsed().compareTo(limit) >= 0
                && failure.elapsed().compareTo(HUNG_MIN) >= 0;
    }

    /// @return null while connections succeed
    public static @Nullable String alarm(Observation seen) {
        ServerHealth.ConnectionFailure failure = lasting(seen);
        if (failure == null) {
            return null;
        }
        String detail = " (" + failure.detail() + "); ";
        return switch (failure.cause()) {
            case LOGIN_REFUSED ->
                    "the agent can't log in to PostgreSQL"
                            + detail
                            + "correct postgresql.authentication.superuser or pg_hba, then reload the agent";
            case NO_FREE_CONNECTION ->
                    "all connection slots of PostgreSQL are in use"
                            + detail
                            + "end idle sessions, or raise max_connections or superuser_reserved_connections";
            case OVERLOADED ->
                    "PostgreSQL is too busy to accept connections in time"
                            + detail
                            + "reduce its load; there is no failover for that";
            case MONITORING_FAILS ->
                    "the agent can't monitor PostgreSQL, which may still serve clients"
                            + detail
                            + "check the PostgreSQL log, then use tamadactl restart or failover if clients fail too";
            case NOT_ACCEPTING ->
                    "PostgreSQL accepts no new connections"
                            + detail
                            + (seen.settings().paused()
                                    ? "restart it, or resume the cluster"
                                    : "it is restarted or replaced within primary_start_timeout; to act now: tamadactl failover");
        };
    }
}
