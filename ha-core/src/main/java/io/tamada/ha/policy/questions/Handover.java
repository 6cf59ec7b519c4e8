package io.tamada.ha.policy.questions;

import io.tamada.ha.dcs.DcsCapabilities;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.questions.recovery.ConnectionFailures;
import org.jspecify.annotations.Nullable;

/// Makes a switchover lossless: either the successor has the shutdown checkpoint, or the old
/// primary resumes.
///
/// The old leader checks this before it releases the lease. The other members check it too, because
/// the old leader may run Patroni or may have failed midway.
public final class Handover {

    private Handover() {}

    /// Whether this member can receive the last WAL. If it cannot, the primary is not stopped.
    public static boolean receivesWal(DecisionInput k, ClusterView view, MemberName name) {
        if (k.standbyCluster()) {
            return true;
        }
        MemberStatus member = view.member(name);
        boolean reportsStreaming = member != null && "streaming".equals(member.replicationState());
        return k.seen().postgres() instanceof LocalPostgres.Primary p
                ? reportsStreaming
                        || p.server().senders().stream()
                                .anyMatch(s -> s.applicationName().equalsIgnoreCase(name.value()))
                : reportsStreaming
                        && k.seen().postgres().mayAcceptWrites()
                        && ConnectionFailures.mayBeServing(k.seen());
    }

    /// Whether the old leader has released the lease and this standby has all of its WAL, so that
    /// no other member can have more.
    public static boolean isComplete(
            DecisionInput k, ClusterView view, @Nullable FailoverRequest request, Lsn mine) {
        return k.standbyCluster()
                || (wasReleased(k.seen(), view, request) && !mine.isBefore(view.status().optime()));
    }

    /// Whether the old leader has released the lease and this standby lacks some of its WAL.
    public static boolean isIncomplete(
            DecisionInput k, ClusterView view, @Nullable FailoverRequest request, Lsn mine) {
        return !k.standbyCluster()
                && wasReleased(k.seen(), view, request)
                && mine.isBefore(view.status().optime());
    }

    /// Whether the old leader of a switchover has released the lease, and has not failed. The
    /// member key of a failed leader expires together with its lease. If member keys do not expire,
    /// the key of a failed leader still shows it as running.
    static boolean wasReleased(
            Observation seen, ClusterView view, @Nullable FailoverRequest request) {
        MemberStatus old =
                request instanceof FailoverRequest.Switchover s ? view.member(s.leader()) : null;
        return old != null
                && (seen.capabilities().expiry() == DcsCapabilities.Expiry.STORE
                        || !old.isRunning());
    }
}
