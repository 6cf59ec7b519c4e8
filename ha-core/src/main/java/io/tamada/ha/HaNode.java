package io.tamada.ha;

import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.journal.RecordedDecision;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.internal.ClusterRecord;
import io.tamada.ha.port.Mailbox.WakeReason;
import io.tamada.ha.port.PeerClient;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A running member, as seen by the REST API and by embedding applications. Implemented by
/// [HaAgent].
///
/// Except for [#freshStatus], no method waits for the engine: reads use a published snapshot, and
/// requests are queued.
public interface HaNode {

    /// Returns the snapshot of the last HA cycle.
    HaStatus status();

    /// Returns the snapshot of an HA cycle that started after this call, for a peer that compares
    /// WAL positions. Wakes the engine and waits up to `atMost`, then falls back to the last
    /// snapshot. Its positions are then read from PostgreSQL, within another second; if that fails,
    /// a standby is shown as unresponsive.
    HaStatus freshStatus(Duration atMost) throws InterruptedException;

    /// Returns a status whose view of the cluster includes every change that the DCS has reported
    /// to this member. It runs an HA cycle only if there was such a change since the last one, and
    /// waits for it no longer than `atMost`.
    default HaStatus clusterStatus(Duration atMost) throws InterruptedException {
        return status();
    }

    /// Queues a request for the engine. The stage completes when the request is done or refused.
    default CompletionStage<OperatorRequest.Outcome> request(OperatorRequest request) {
        return request(request, _ -> {});
    }

    /// Queues a request, and also reports the end of the task that it starts. A reinitialize
    /// request is answered long before its task ends.
    ///
    /// @param taskEnded runs on the engine's thread, and must return immediately. It is not called
    ///   if no task was started, or if the agent stops first
    /// @hidden
    @SuppressWarnings("InvalidBlockTag") // Error Prone does not know this standard tag.
    CompletionStage<OperatorRequest.Outcome> request(
            OperatorRequest request, Consumer<OperatorRequest.Outcome> taskEnded);

    /// Handles a failsafe request from a primary that cannot reach the DCS. Returns immediately.
    FailsafeReply failsafe(PeerClient.FailsafePing ping);

    /// Handles a vote request from a failover candidate in quorum failsafe mode. Returns
    /// immediately.
    FailsafeReply vote(PeerClient.Candidacy candidacy);

    /// Starts an HA cycle now, for example after a write to the DCS.
    void wake(WakeReason reason);

    /// Returns the newest journal entries, oldest first.
    List<JournalEntry> journal(int most);

    /// Returns the newest decisions with their complete input, oldest first. Fewer of these are
    /// retained than journal entries.
    ///
    /// @hidden
    @SuppressWarnings("InvalidBlockTag") // Error Prone does not know this standard tag.
    default List<RecordedDecision> recorded(int most) {
        return List.of();
    }

    /// Returns the cluster state that this member has recorded. A peer asks for it when it suspects
    /// that its DCS is outdated.
    ///
    /// @hidden
    @SuppressWarnings("InvalidBlockTag") // Error Prone does not know this standard tag.
    default ClusterRecord clusterRecord() {
        return ClusterRecord.NONE;
    }

    /// Sends events to a listener until the subscription is closed.
    Subscription listen(HaListener listener);

    /// Returns the DCS, for cluster-wide operations.
    DistributedConfigStore store();

    /// Returns the client for requests to other members.
    PeerClient peers();

    TimeSource time();

    /// Whether the agent has begun to close its clients. Requests to the DCS and to other members
    /// then fail, even if those are healthy.
    default boolean isTerminating() {
        return false;
    }

    /// Whether a lease guard or a watchdog would stop PostgreSQL if this process were killed or
    /// frozen now.
    default boolean isFenced() {
        return true;
    }

    /// Returns whether PostgreSQL is known to have the configuration of this status, and the status
    /// shows which changes need a restart.
    default boolean hasApplied(HaStatus status) {
        return false;
    }

    /// Returns whether a restart would run other PostgreSQL binaries; empty if that is unknown.
    default Optional<Boolean> isServerOutdated() {
        return Optional.empty();
    }

    /// The response to a failsafe request or a vote request.
    sealed interface FailsafeReply {

        /// The request is accepted.
        ///
        /// @param position the local WAL position; null if unknown
        record Accepted(@Nullable Lsn position) implements FailsafeReply {}

        /// Failsafe mode is off.
        record Off() implements FailsafeReply {}

        /// This member is a primary or holds the leader lease.
        record Leading() implements FailsafeReply {}

        /// This member is bound by a consent or vote that it gave to another member.
        record Bound(String reason) implements FailsafeReply {}
    }

    /// Returns the member's site; null for none.
    default @Nullable String site() {
        return null;
    }
}
