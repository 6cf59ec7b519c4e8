package io.tamada.dcs.raft;

import io.tamada.dcs.raft.wire.Address;
import io.tamada.dcs.raft.wire.Network;
import io.tamada.ha.dcs.StoreServers;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// Periodically tests a new connection to every other voter. Without this, followers would first
/// connect to each other when their leader is lost, and a blocked connection would show only then.
final class VoterLinks {
    private static final Duration INTERVAL = Duration.ofSeconds(30);
    private static final Duration RETRY = Duration.ofSeconds(5);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final RaftNode node;
    private final Network network;
    private final TimeSource time;
    private Set<String> failedLastTime = Set.of();
    private volatile List<Finding> problems = List.of();

    VoterLinks(RaftNode node, Network network, TimeSource time) {
        this.node = node;
        this.network = network;
        this.time = time;
    }

    List<Finding> problems() {
        return problems;
    }

    /// Reports a voter if two consecutive connections to it have failed although the leader is in
    /// contact with it. A voter that is down is not reported here, because the cluster's health
    /// verdict covers that.
    ///
    /// @return the pause before the next check
    Duration check() throws InterruptedException {
        Map<String, String> failed = new TreeMap<>();
        for (Address voter : node.voters().orElse(List.of())) {
            String error = voter.equals(node.self()) ? null : network.tryConnection(voter);
            if (error != null) {
                failed.put(voter.toString(), error);
            }
        }
        Duration pause = failed.isEmpty() ? INTERVAL : RETRY;
        Optional<List<String>> alive =
                failed.isEmpty() ? Optional.of(List.of()) : votersAliveAtLeader();
        failed.keySet().retainAll(alive.orElse(List.of()));
        if (failed.isEmpty() && alive.isPresent()) {
            // Close connections with outdated credentials only now that new connections work.
            // Earlier, a password that the other nodes do not have yet would disconnect this node.
            network.closeOutdated();
        }
        problems =
                failed.entrySet().stream()
                        .filter(voter -> failedLastTime.contains(voter.getKey()))
                        .map(voter ->
                                AlarmCode.DCS_VOTER_UNREACHABLE.finding(
                                        "this member cannot connect to DCS voter %s, although that voter is up: %s"
                                                .formatted(voter.getKey(), voter.getValue()),
                                        "check the firewalls and the raft section of both hosts; until then the DCS may be unable to elect a new leader"))
                        .toList();
        failedLastTime = failed.keySet();
        return pause;
    }

    private Optional<List<String>> votersAliveAtLeader() throws InterruptedException {
        return RaftServers.list(node.client(), Deadline.after(time, TIMEOUT))
                        instanceof StoreServers.Listing.Seen(var servers)
                ? Optional.of(
                        servers.stream()
                                .filter(StoreServers.Server::heard)
                                .map(StoreServers.Server::address)
                                .toList())
                : Optional.empty();
    }
}
