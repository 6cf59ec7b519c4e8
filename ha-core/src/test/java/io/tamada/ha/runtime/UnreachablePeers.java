package io.tamada.ha.runtime;

import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.port.PeerClient;
import io.tamada.ha.time.Deadline;
import java.util.Collection;
import java.util.Map;

/// Peers that never answer.
final class UnreachablePeers implements PeerClient {
    @Override
    public Map<MemberName, PeerAnswer> ask(Collection<Peer> peers, Deadline by) {
        return Map.of();
    }

    @Override
    public Map<MemberName, Consent> failsafe(
            FailsafePing ping, Collection<Peer> peers, Deadline by) {
        return Map.of();
    }

    @Override
    public Map<MemberName, Consent> votes(
            Candidacy candidacy, Collection<Peer> peers, Deadline by) {
        return Map.of();
    }

    @Override
    public boolean isAlive(Peer peer, Deadline by) {
        return false;
    }

    @Override
    public void close() {}
}
