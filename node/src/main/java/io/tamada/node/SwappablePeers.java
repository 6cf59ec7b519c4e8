package io.tamada.node;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.model.internal.ClusterRecord;
import io.tamada.ha.port.PeerClient;
import io.tamada.ha.time.Deadline;
import io.tamada.rest.HttpPeerClient;
import io.tamada.rest.MemberRelay;
import java.util.Collection;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A peer client whose delegate a reload can replace, because the engine keeps the client that it
/// was built with.
final class SwappablePeers implements PeerClient, MemberRelay {

    private volatile HttpPeerClient client;
    private @Nullable HttpPeerClient previous;
    private Consumer<PeerClient> expectation = _ -> {};

    SwappablePeers(HttpPeerClient first) {
        client = first;
    }

    /// Switches to another client. The old one is closed at the next switch, so that requests in
    /// flight can complete.
    synchronized void use(HttpPeerClient next) {
        closePrevious();
        previous = client;
        expectation.accept(next);
        client = next;
    }

    private void closePrevious() {
        if (previous != null) {
            previous.close();
        }
    }

    @Override
    public Map<MemberName, PeerAnswer> ask(Collection<Peer> peers, Deadline by)
            throws InterruptedException {
        return client.ask(peers, by);
    }

    @Override
    public Map<MemberName, ClusterRecord> records(Collection<Peer> peers, Deadline by)
            throws InterruptedException {
        return client.records(peers, by);
    }

    @Override
    public Map<MemberName, Consent> failsafe(FailsafePing ping, Collection<Peer> peers, Deadline by)
            throws InterruptedException {
        return client.failsafe(ping, peers, by);
    }

    @Override
    public Map<MemberName, Consent> votes(Candidacy candidacy, Collection<Peer> peers, Deadline by)
            throws InterruptedException {
        return client.votes(candidacy, peers, by);
    }

    @Override
    public boolean isAlive(Peer peer, Deadline by) throws InterruptedException {
        return client.isAlive(peer, by);
    }

    @Override
    public void keepWarm(Collection<Peer> peers) {
        client.keepWarm(peers);
    }

    @Override
    public void wake(Collection<Peer> peers) {
        client.wake(peers);
    }

    @Override
    public synchronized void expectCluster(String scope, ClusterView view) {
        expectation = next -> next.expectCluster(scope, view);
        expectation.accept(client);
    }

    @Override
    public Reply forward(Peer to, String method, String path, @Nullable String body, Deadline by)
            throws InterruptedException {
        return client.forward(to, method, path, body, by);
    }

    @Override
    public MemberRelay toOtherGroup() {
        return (to, method, path, body, by) ->
                client.toOtherGroup().forward(to, method, path, body, by);
    }

    @Override
    public synchronized void close() {
        closePrevious();
        client.close();
    }
}
