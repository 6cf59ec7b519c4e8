package io.tamada.ha.policy;

import io.tamada.ha.dcs.DcsCapabilities;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.port.PostgresTask;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A switchover loses nothing: the successor has the shutdown checkpoint, or the old primary stays.
///
/// The old leader checks that before it releases the lease. The other members check it too, because
/// the old leader may be a Patroni, or may have failed half-way.
final class Handover {

    private static final Duration ASK_AGAIN = Duration.ofMillis(100);

    private Handover() {}

    // ---- the old leader

    /// Whether the last WAL can reach this member at all. If not, the primary is not even stopped.
    static boolean receivesWal(Deliberation d, ClusterView view, MemberName name) {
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

    /// The server has stopped and the lease is still held, so nobody else can have been promoted.
    ///
    /// @return null when the lease may be released
    static @Nullable Decision verify(Deliberation d, ClusterView view, SteppingDown begun) {
        if (d.seen.lease() == null
                || begun.why() != SteppingDown.Why.SWITCHOVER
                || d.standbyCluster()) {
            return null;
        }
        SteppingDown down = begun.stopped(d.seen.now());
        d.memory.steppingDown = down;
        ControlData.Shutdown shutdown = d.shutdown();
        if (shutdown == null) {
            return rollBack(d, view, down, "PostgreSQL had not written its shutdown checkpoint");
        }
        return switch (SuccessionRules.whoHasAll(d, view, down, shutdown)) {
            case SuccessionRules.Answer.Ask(Decision question) -> question;
            case SuccessionRules.Answer.Yes _ -> null;
            // A cascading standby gets the last WAL a moment later.
            case SuccessionRules.Answer.No(String why) ->
                    isOverdue(d, down)
                            ? rollBack(d, view, down, why)
                            : d.holdFor(ASK_AGAIN, Rule.WAIT_FOR_CANDIDATE, why);
        };
    }

    private static boolean isOverdue(Deliberation d, SteppingDown down) {
        return down.maxGap() != null
                ? d.longAgo(down.sinceNanos(), down.maxGap())
                : d.longAgo(
                        Objects.requireNonNull(down.stoppedAtNanos()),
                        d.seen.settings().timings().retryTimeout());
    }

    private static Decision rollBack(
            Deliberation d, ClusterView view, SteppingDown down, String reason) {
        Versioned<FailoverRequest> key = view.failover();
        if (key != null
                && key.value() instanceof FailoverRequest.Switchover
                && d.notYet(Rule.CLEAR_REQUEST)) {
            Duration gap = down.maxGap();
            String when =
                    gap == null
                            ? "so that no commit is lost"
                            : "after a gap of " + gap.toSeconds() + " s";
            return SwitchoverRules.clear(d, key, "given up " + when + ": " + reason);
        }
        Decision unguarded = LeaderRules.guarded(d);
        if (unguarded != null) {
            return unguarded;
        }
        d.memory.steppingDown = null;
        d.memory.rewind = new RewindState.Unsuspected();
        d.memory.recovering = true;
        return d.begin(Rule.GO_ON_LEADING, new PostgresTask.StartPrimary(d.startTimeout()), reason);
    }

    // ---- the other members

    /// Whether the old leader has released the lease and this standby has its last WAL, so that no
    /// other member can have more.
    static boolean isComplete(
            Deliberation d, ClusterView view, @Nullable FailoverRequest request, Lsn mine) {
        return d.standbyCluster()
                || (wasReleased(d, view, request) && !mine.isBefore(view.status().optime()));
    }

    /// Whether the old leader has released the lease and this standby lacks some of its WAL.
    static boolean isIncomplete(
            Deliberation d, ClusterView view, @Nullable FailoverRequest request, Lsn mine) {
        return !d.standbyCluster()
                && wasReleased(d, view, request)
                && mine.isBefore(view.status().optime());
    }

    /// A lease that expires takes the member key with it. Where member keys do not expire, that of
    /// a lost leader still says that it runs.
    private static boolean wasReleased(
            Deliberation d, ClusterView view, @Nullable FailoverRequest request) {
        MemberStatus old =
                request instanceof FailoverRequest.Switchover s ? view.member(s.leader()) : null;
        return old != null
                && (d.seen.capabilities().expiry() == DcsCapabilities.Expiry.STORE
                        || !old.isRunning());
    }
}
