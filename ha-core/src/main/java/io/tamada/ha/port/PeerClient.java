package io.tamada.ha.port;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.model.internal.ClusterRecord;
import io.tamada.ha.time.Deadline;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Sends requests to the REST APIs of other members, in parallel.
public interface PeerClient extends AutoCloseable {

    /// Requests the status of the peers. Returns one result per peer by the deadline.
    Map<MemberName, PeerAnswer> ask(Collection<Peer> peers, Deadline by)
            throws InterruptedException;

    /// Requests the cluster state that the peers have recorded. Returns by the deadline, without
    /// the peers that did not respond. Patroni and earlier releases respond with an empty record.
    ///
    /// @hidden
    @SuppressWarnings("InvalidBlockTag") // Error Prone does not know this standard tag.
    default Map<MemberName, ClusterRecord> records(Collection<Peer> peers, Deadline by)
            throws InterruptedException {
        Map<MemberName, ClusterRecord> found = new HashMap<>();
        ask(peers, by)
                .forEach((name, answer) -> {
                    if (answer instanceof PeerAnswer.Answered) {
                        found.put(name, ClusterRecord.NONE);
                    }
                });
        return found;
    }

    /// Requests failsafe consent to remain primary while the DCS is unreachable.
    Map<MemberName, Consent> failsafe(FailsafePing ping, Collection<Peer> peers, Deadline by)
            throws InterruptedException;

    /// Requests votes for a failover while the cluster has no leader.
    Map<MemberName, Consent> votes(Candidacy candidacy, Collection<Peer> peers, Deadline by)
            throws InterruptedException;

    /// Whether the peer returns any HTTP response, regardless of the status code.
    boolean isAlive(Peer peer, Deadline by) throws InterruptedException;

    /// Sets the expected cluster after each read of the DCS. A response from a member of another
    /// cluster, or from a member with another name, must then be treated as no response. Returns
    /// immediately.
    default void expectCluster(String scope, ClusterView view) {}

    /// Keeps connections to these peers open, so that a request in an election needs no handshake.
    /// Called in every HA cycle and returns immediately.
    default void keepWarm(Collection<Peer> peers) {}

    /// Asks these peers to start an HA cycle. Returns immediately; a failure is ignored.
    default void wake(Collection<Peer> peers) {}

    /// The request that a primary sends to the other members while the DCS is unreachable.
    ///
    /// @param lasts how long the primary relies on the consent; null for one ttl
    /// @param majority whether the consent of a majority is sufficient
    record FailsafePing(
            MemberName name,
            String connUrl,
            String apiUrl,
            Map<String, Lsn> slots,
            @Nullable Duration lasts,
            boolean majority) {
        public FailsafePing {
            slots = Map.copyOf(slots);
        }
    }

    /// A vote request in quorum failsafe mode.
    ///
    /// @param lasts how long a vote is binding
    record Candidacy(MemberName name, Duration lasts) {}

    sealed interface Consent {
        /// The peer accepted the request.
        ///
        /// @param position the peer's WAL position; null if not reported
        record Accepted(@Nullable Lsn position) implements Consent {}

        record Denied(String reason) implements Consent {}
    }

    @Override
    void close();
}
