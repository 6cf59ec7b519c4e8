package example;

import io.tamada.ha.HaNode;
import io.tamada.ha.HaStatus;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.port.PeerClient;
import io.tamada.ha.time.Deadline;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/// The requests between members, as calls within one process. Between hosts, you send each over
/// your own authenticated transport, and the receiver makes the same call on its [HaNode].
final class LocalPeers implements PeerClient {

    private static final Duration FRESH = Duration.ofSeconds(1);

    private final Map<MemberName, HaNode> running;

    LocalPeers(Map<MemberName, HaNode> running) {
        this.running = running;
    }

    /// An election compares these answers, so they must be newer than the question.
    @Override
    public Map<MemberName, PeerAnswer> ask(Collection<Peer> peers, Deadline by)
            throws InterruptedException {
        Map<MemberName, PeerAnswer> answers = new HashMap<>();
        for (Peer peer : peers) {
            HaNode node = running.get(peer.name());
            answers.put(
                    peer.name(),
                    node == null
                            ? new PeerAnswer.Silent("unreachable")
                            : answer(node.freshStatus(FRESH)));
        }
        return answers;
    }

    private static PeerAnswer answer(HaStatus status) {
        return switch (status.postgres()) {
            case LocalPostgres.Primary primary -> answer(status, false, primary.position(), false);
            case LocalPostgres.Standby standby ->
                    answer(status, true, standby.position(), standby.isReplayingOwn());
            default -> new PeerAnswer.Silent("PostgreSQL does not respond");
        };
    }

    private static PeerAnswer answer(
            HaStatus status, boolean inRecovery, Lsn position, boolean replaying) {
        return new PeerAnswer.Answered(
                inRecovery,
                position,
                status.postgres().timeline(),
                status.tags(),
                status.watchdogFailed(),
                status.generation(),
                replaying,
                status.lineage(),
                status.obstacles());
    }

    @Override
    public Map<MemberName, Consent> failsafe(
            FailsafePing ping, Collection<Peer> peers, Deadline by) {
        return consents(peers, node -> node.failsafe(ping));
    }

    @Override
    public Map<MemberName, Consent> votes(
            Candidacy candidacy, Collection<Peer> peers, Deadline by) {
        return consents(peers, node -> node.vote(candidacy));
    }

    private Map<MemberName, Consent> consents(
            Collection<Peer> peers, Function<HaNode, HaNode.FailsafeReply> request) {
        Map<MemberName, Consent> consents = new HashMap<>();
        for (Peer peer : peers) {
            HaNode node = running.get(peer.name());
            HaNode.FailsafeReply reply = node == null ? null : request.apply(node);
            consents.put(
                    peer.name(),
                    reply instanceof HaNode.FailsafeReply.Accepted(Lsn position)
                            ? new Consent.Accepted(position)
                            : new Consent.Denied(Objects.toString(reply, "unreachable")));
        }
        return consents;
    }

    @Override
    public boolean isAlive(Peer peer, Deadline by) {
        return running.containsKey(peer.name());
    }

    @Override
    public void close() {}
}
