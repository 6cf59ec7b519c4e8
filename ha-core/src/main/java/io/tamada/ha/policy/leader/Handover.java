package io.tamada.ha.policy.leader;

import io.tamada.ha.dcs.DcsCapabilities;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.DecisionContext;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.recovery.ConnectionRules;
import io.tamada.ha.policy.recovery.RewindState;
import io.tamada.ha.port.PostgresTask;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Makes a switchover lossless: either the successor has the shutdown checkpoint, or the old
/// primary resumes.
///
/// The old leader checks this before it releases the lease. The other members check it too, because
/// the old leader may run Patroni or may have failed midway.
public final class Handover {

    private static final Duration ASK_AGAIN = Duration.ofMillis(100);

    private Handover() {}

    // ---- old leader

    /// Whether this member can receive the last WAL. If it cannot, the primary is not stopped.
    static boolean receivesWal(DecisionContext d, ClusterView view, MemberName name) {
        if (d.standbyCluster()) {
            return true;
        }
        MemberStatus member = view.member(name);
        boolean says = member != null && "streaming".equals(member.replicationState());
        return d.seen.postgres() instanceof LocalPostgres.Primary p
                ? says
                        || p.server().senders().stream()
                                .anyMatch(s -> s.applicationName().equalsIgnoreCase(name.value()))
                : says
                        && d.seen.postgres().mayAcceptWrites()
                        && ConnectionRules.mayBeServing(d.seen);
    }

    /// Verifies the successor while the server is stopped and the lease is still held, so no other
    /// member can have been promoted.
    ///
    /// @return null if the lease may be released
    public static @Nullable Decision verify(
            DecisionContext d, ClusterView view, SteppingDown begun) {
        if (d.seen.lease() == null
                || begun.why() != SteppingDown.Why.SWITCHOVER
                || d.standbyCluster()) {
            return null;
        }
        SteppingDown down = begun.stopped(d);
        ControlData.Shutdown shutdown = d.shutdown();
        if (shutdown == null) {
            return rollBack(d, view, down, "PostgreSQL did not write its shutdown checkpoint");
        }
        return switch (SuccessionRules.whoHasAll(d, view, down, shutdown)) {
            case SuccessionRules.Answer.Ask(Decision question) -> question;
            case SuccessionRules.Answer.Yes _ -> null;
            // A cascading standby receives the last WAL slightly later.
            case SuccessionRules.Answer.No(String why) ->
                    isOverdue(d, down)
                            ? rollBack(d, view, down, why)
                            : d.holdFor(ASK_AGAIN, Rule.WAIT_FOR_CANDIDATE, why);
        };
    }

    private static boolean isOverdue(DecisionContext d, SteppingDown down) {
        return down.maxGap() != null
                ? d.hasElapsed(down.sinceNanos(), down.maxGap())
                : d.hasElapsed(Objects.requireNonNull(down.stoppedAtNanos()), d.retryTimeout());
    }

    private static Decision rollBack(
            DecisionContext d, ClusterView view, SteppingDown down, String reason) {
        Versioned<FailoverRequest> key = view.failover();
        if (key != null
                && key.value() instanceof FailoverRequest.Switchover
                && d.notYet(Rule.CLEAR_REQUEST)) {
            Duration gap = down.maxGap();
            String when =
                    gap == null
                            ? "to avoid losing commits"
                            : "after a gap of " + gap.toSeconds() + " s";
            return SwitchoverRules.clear(d, key, "aborted " + when + ": " + reason);
        }
        Decision unguarded = LeaderRules.guarded(d);
        if (unguarded != null) {
            return unguarded;
        }
        SteppingDown.end(d);
        RewindState.trust(d);
        return d.begin(Rule.GO_ON_LEADING, new PostgresTask.StartPrimary(d.startTimeout()), reason);
    }

    // ---- other members

    /// Whether the old leader has released the lease and this standby has its last WAL, so that no
    /// other member can have more.
    public static boolean isComplete(
            DecisionContext d, ClusterView view, @Nullable FailoverRequest request, Lsn mine) {
        return d.standbyCluster()
                || (wasReleased(d.seen, view, request) && !mine.isBefore(view.status().optime()));
    }

    /// Whether the old leader has released the lease and this standby lacks some of its WAL.
    public static boolean isIncomplete(
            DecisionContext d, ClusterView view, @Nullable FailoverRequest request, Lsn mine) {
        return !d.standbyCluster()
                && wasReleased(d.seen, view, request)
                && mine.isBefore(view.status().optime());
    }

    /// The member key expires together with the lease. If member keys do not expire, the key of a
    /// failed leader still shows it as running.
    static boolean wasReleased(
            Observation seen, ClusterView view, @Nullable FailoverRequest request) {
        MemberStatus old =
                request instanceof FailoverRequest.Switchover s ? view.member(s.leader()) : null;
        return old != null
                && (seen.capabilities().expiry() == DcsCapabilities.Expiry.STORE
                        || !old.isRunning());
    }
}
