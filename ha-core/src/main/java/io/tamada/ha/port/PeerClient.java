package io.tamada.ha.port;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.time.Deadline;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Asks other members over their REST API, all at the same time.
public interface PeerClient extends AutoCloseable {

    /// Where do you stand? One answer per peer, by the deadline.
    Map<MemberName, PeerAnswer> ask(Collection<Peer> peers, Deadline by)
            throws InterruptedException;

    /// The store is silent: may I stay primary?
    Map<MemberName, Consent> failsafe(FailsafePing ping, Collection<Peer> peers, Deadline by)
            throws InterruptedException;

    /// Nobody leads: may I take over?
    Map<MemberName, Consent> votes(Candidacy candidacy, Collection<Peer> peers, Deadline by)
            throws InterruptedException;

    /// Does anybody answer there? Any HTTP answer, whatever its status, counts.
    boolean isAlive(Peer peer, Deadline by) throws InterruptedException;

    /// Keeps connections to these peers open, so that a question in an election needs no handshake.
    /// Is called in every cycle and returns at once.
    default void keepWarm(Collection<Peer> peers) {}

    /// What a primary says to the others while the store is silent.
    ///
    /// @param lasts for how long it counts on a consent; null when it doesn't say: one ttl
    /// @param majority the consent of a majority is enough for it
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

    /// What a member says that wants to take over where a majority decides.
    ///
    /// @param lasts how long a vote binds
    record Candidacy(MemberName name, Duration lasts) {}

    sealed interface Consent {
        /// @param position the peer's WAL position; null when it doesn't say
        record Accepted(@Nullable Lsn position) implements Consent {}

        record Denied(String reason) implements Consent {}
    }

    @Override
    void close();
}
