package io.tamada.ha.policy.rules.recovery;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.ServerHealth;
import io.tamada.ha.model.StorageFault;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.questions.recovery.ConnectionFailures;
import io.tamada.ha.policy.questions.recovery.StorageFaults;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.policy.rules.leader.SuccessionRules;
import io.tamada.ha.policy.rules.lease.Demotion;
import io.tamada.ha.policy.state.SteppingDown;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Distinguishes a server that the agent cannot query from a server that is down. Only a server
/// that accepts no new connections from any client is restarted or replaced. All other cases raise
/// an alarm.
public final class ConnectionRules {

    private static final Duration HUNG_MIN = Duration.ofSeconds(5);

    private static final Duration SOON = Duration.ofMillis(500);

    private ConnectionRules() {}

    /// @return null unless the server is detached or has been hung for too long
    public static @Nullable Decision decide(DecisionContext d, ClusterView view) {
        StorageFault detachment = StorageFaults.detachment(d.seen);
        if (detachment != null) {
            return StorageRules.stopDetached(d, detachment.problem());
        }
        if (!d.permits(Rule.HUNG) || !isHung(d)) {
            return null;
        }
        if (d.seen.lease() != null) {
            return failOver(
                    d,
                    SuccessionRules.findWithinLagLimit(d, view),
                    Rule.HUNG,
                    ConnectionFailures.refusesClients(d.seen));
        }
        return ConnectionFailures.refusesClients(d.seen) && !d.seen.postgres().mayAcceptWrites()
                ? restart(d)
                : null;
    }

    /// Stops the server. The recovery rules then start it again.
    public static Decision restart(DecisionContext d) {
        return d.begin(Rule.RESTART_HUNG, Demotion.STOP_IMMEDIATELY);
    }

    /// Whether the server has accepted no connections for too long. With a `primary_start_timeout`
    /// of 0, a crash causes an immediate failover, but one slow response must not. A quarter of the
    /// timeout is reserved for detecting the failure.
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
        return ConnectionFailures.refusesClients(d.seen)
                && failure.elapsed().compareTo(limit) >= 0
                && failure.elapsed().compareTo(HUNG_MIN) >= 0;
    }

    /// @param orRestart whether to restart instead of waiting if no member can take over
    public static Decision failOver(
            DecisionContext d,
            SuccessionRules.SuccessorSearch successors,
            Rule rule,
            boolean orRestart) {
        return switch (successors) {
            case SuccessionRules.SuccessorSearch.Ask(Decision question) -> question;
            case SuccessionRules.SuccessorSearch.Yes _ ->
                    Demotion.stepDown(d, SteppingDown.Why.FAILED_POSTGRES, rule);
            case SuccessionRules.SuccessorSearch.No(String reason) when !orRestart ->
                    d.holdFor(SOON, Rule.NO_SUCCESSOR, reason);
            case SuccessionRules.SuccessorSearch.No(String reason) -> {
                d.because("no member can take over: " + reason);
                yield restart(d);
            }
        };
    }
}
