package io.tamada.dcs.raft;

import io.tamada.dcs.raft.wire.Address;
import io.tamada.dcs.raft.wire.Caller;
import io.tamada.dcs.raft.wire.GroupId;
import io.tamada.dcs.raft.wire.Network;
import io.tamada.ha.dcs.StoreServers;
import io.tamada.ha.port.PlatformThreads;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/// Makes a node join a new Raft group that has replaced its own, because the new group needs its
/// vote.
///
/// All of these conditions must hold:
///
/// - This node knows no leader.
/// - A majority of its group present the same other group ID, each in an authenticated handshake,
///   so its group cannot elect a leader. This is checked for the configured nodes and for the
///   voters in the log, which differ after a node was added or removed.
/// - The other group has a leader that a majority confirms, and that lists this node as a member.
///
/// A node that is down, or runs a version without group IDs, is no evidence. The node's data is
/// kept: see [RaftDirectory#setAside].
final class GroupReplacement {

    private static final System.Logger LOG = System.getLogger(GroupReplacement.class.getName());
    private static final int TIMEOUT_MILLIS = 2_000;
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    private final RaftNode node;

    private final RaftDirectory directory;
    private final Network network;
    private final ScheduledExecutorService timer;
    private final Executor threads = PlatformThreads.pool("raft-succession");
    private final AtomicBoolean busy = new AtomicBoolean();

    GroupReplacement(
            RaftNode node,
            RaftDirectory directory,
            Network network,
            ScheduledExecutorService timer) {
        this.node = node;

        this.directory = directory;
        this.network = network;
        this.timer = timer;
    }

    /// Starts a check after a node of another group was rejected. Does not block.
    void scheduleCheck() {
        if (isLeaderless() && busy.compareAndSet(false, true)) {
            threads.execute(this::check);
        }
    }

    private boolean isLeaderless() {
        return !node.isClosed() && node.handler().leader() == null;
    }

    private void check() {
        try {
            Optional<GroupId> successor = successor();
            if (successor.isPresent() && isLeaderless()) {
                directory.markSuperseded(network.group());
                node.broken(
                        "a majority of its partners now belong to Raft group "
                                + successor.get()
                                + "; restarting to join that group");
                return;
            }
        } catch (IOException e) {
            LOG.log(System.Logger.Level.WARNING, "cannot mark the data as superseded", e);
        } catch (InterruptedException | RejectedExecutionException _) {
            // The node is being closed.
            return;
        }
        allowNextCheck();
    }

    private void allowNextCheck() {
        try {
            var _ =
                    timer.schedule(
                            () -> busy.set(false),
                            CHECK_INTERVAL.toMillis(),
                            TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException _) {
            // The node is being closed.
        }
    }

    /// Returns the ID of the group that has replaced this node's group, or empty if there is no
    /// proof of one.
    Optional<GroupId> successor() throws InterruptedException {
        List<Address> voters = node.voters().orElse(null);
        if (voters == null) {
            return Optional.empty();
        }
        for (Map.Entry<GroupId, Set<Address>> other : foreignNodes(voters).entrySet()) {
            Set<Address> nodes = other.getValue();
            if (isMajority(nodes, node.settings().nodes())
                    && isMajority(nodes, voters)
                    && leaderListsThisNode(nodes)) {
                return Optional.of(other.getKey());
            }
        }
        return Optional.empty();
    }

    /// The partners and voters that belong to other groups, by group.
    private Map<GroupId, Set<Address>> foreignNodes(List<Address> voters) {
        Set<Address> others = new HashSet<>(node.settings().partners());
        others.addAll(voters);
        others.remove(node.self());
        Map<GroupId, Set<Address>> foreign = new HashMap<>();
        for (Address other : others) {
            GroupId id = network.groupOf(other, TIMEOUT_MILLIS);
            if (id.conflictsWith(network.group())) {
                foreign.computeIfAbsent(id, _ -> new HashSet<>()).add(other);
            }
        }
        return foreign;
    }

    private static boolean isMajority(Set<Address> nodes, List<Address> of) {
        return of.stream().filter(nodes::contains).count() > of.size() / 2;
    }

    /// Whether the other group's leader lists this node as a voter. Only a leader that a majority
    /// has confirmed answers this request.
    private boolean leaderListsThisNode(Set<Address> nodes) throws InterruptedException {
        String self = node.self().toString();
        try (Caller caller =
                new Caller(network.asClient(), timer, TIMEOUT_MILLIS, TIMEOUT_MILLIS)) {
            GroupClient client =
                    new GroupClient(
                            caller,
                            List.copyOf(nodes),
                            null,
                            null,
                            node.settings().timing().connection());
            for (Address other : nodes) {
                if (client.sendToNode(other, new RaftRequest.Members(), TIMEOUT_MILLIS)
                        instanceof RaftReply.Members(List<StoreServers.Server> servers)) {
                    return servers.stream().anyMatch(server -> server.address().equals(self));
                }
            }
        }
        return false;
    }
}
