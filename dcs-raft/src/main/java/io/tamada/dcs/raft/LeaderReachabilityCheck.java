package io.tamada.dcs.raft;

import io.tamada.dcs.raft.wire.Address;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Transfers the Raft leadership if the other voters cannot connect to the leader.
///
/// The leader sends heartbeats over connections that it opened itself. Behind a firewall that
/// blocks incoming connections, it would stay the leader but serve no other member. It hands over
/// only to a voter that can reach a majority, because a failed transfer would interrupt its own
/// member too.
final class LeaderReachabilityCheck {
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    private static final System.Logger LOG =
            System.getLogger(LeaderReachabilityCheck.class.getName());
    private static final int TIMEOUT_MILLIS = 1_000;

    private final RaftNode node;

    /// Whether the previous check found this node unreachable. Asking a voter makes it probe again,
    /// so only its second report is current.
    private boolean wasUnreachable;

    LeaderReachabilityCheck(RaftNode node) {
        this.node = node;
    }

    /// Checks once, and transfers the leadership if two consecutive checks agree.
    ///
    /// @return the pause before the next check
    Duration check() throws InterruptedException {
        Address successor = node.self().equals(node.handler().leader()) ? successor() : null;
        if (successor != null && wasUnreachable) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "raft: the other voters cannot connect to {0}: transferring leadership to {1}",
                    node.self(),
                    successor);
            node.transferLeadership(successor);
        }
        wasUnreachable = successor != null && !wasUnreachable;
        return INTERVAL;
    }

    /// Returns a voter that can reach a majority. Returns null if there is none, or if some voter
    /// can reach this node and can therefore forward the requests of the others.
    private @Nullable Address successor() throws InterruptedException {
        List<Address> voters = node.voters().orElse(List.of());
        Map<Address, List<Address>> unreachableFrom = new LinkedHashMap<>();
        for (Address voter : voters) {
            if (!voter.equals(node.self())
                    && node.client().sendToNode(voter, new RaftRequest.Census(), TIMEOUT_MILLIS)
                            instanceof RaftReply.Census census) {
                if (!census.unreachable().contains(node.self())) {
                    return null;
                }
                unreachableFrom.put(voter, census.unreachable());
            }
        }
        return unreachableFrom.entrySet().stream()
                .filter(voter ->
                        unreachableFrom.keySet().stream()
                                        .filter(other -> !voter.getValue().contains(other))
                                        .count()
                                > voters.size() / 2)
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(null);
    }
}
