package io.tamada.ha.port.internal;

import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.port.PeerClient;
import io.tamada.ha.time.Deadline;
import java.util.Collection;
import java.util.Map;

/// A peer client for a member without peers: every call returns immediately with no responses. A
/// test overrides the methods for which it needs a response.
public class NoPeers implements PeerClient {

    public NoPeers() {}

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
