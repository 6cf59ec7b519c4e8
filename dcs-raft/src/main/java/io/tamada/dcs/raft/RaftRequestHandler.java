package io.tamada.dcs.raft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.storage.LogStorage;
import io.tamada.dcs.raft.machine.CommandCodec;
import io.tamada.dcs.raft.machine.CommandOutcome;
import io.tamada.dcs.raft.machine.LogClock;
import io.tamada.dcs.raft.wire.Address;
import io.tamada.dcs.raft.wire.Peers;
import io.tamada.ha.dcs.StoreServers;
import io.tamada.ha.model.internal.Errors;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Handles requests on one node. The leader executes them; other nodes redirect to the leader.
final class RaftRequestHandler {

    /// The maximum size of a log entry, in bytes.
    static final int COMMAND_MAX = 1 << 20;

    private static final String TIMEOUT_MESSAGE = "timed out waiting for a Raft majority";

    private final RaftMachine machine;
    private final LogStorage log;
    private final String memberKey;
    private volatile @Nullable Node node;
    private volatile boolean damaged;

    /// @param log used to check whether this node has a log
    /// @param memberKey see [RaftReply.Host]
    RaftRequestHandler(RaftMachine machine, LogStorage log, String memberKey) {
        this.memberKey = memberKey;
        this.machine = machine;
        this.log = log;
    }

    /// Records that this node has a log that cannot be read.
    void markLogDamaged() {
        damaged = true;
    }

    /// Starts serving requests with this node.
    void serve(Node started) {
        node = started;
    }

    /// Blocks until there is a response, for at most `millis`.
    RaftReply answer(RaftRequest request, int millis) throws InterruptedException {
        Node localNode = node;
        if (request instanceof RaftRequest.Census) {
            // A node that installed a snapshot has no entries until the next one arrives.
            return new RaftReply.Census(
                    damaged || log.getLastLogIndex() > 0 || machine.appliedIndex() > 0);
        }
        if (request instanceof RaftRequest.Host) {
            return new RaftReply.Host(memberKey);
        }
        if (localNode == null) {
            return new RaftReply.NotLeader(null);
        }
        LogClock.Leadership leadership = machine.clock().leadership();
        // Do not block: on a slow disk, the library holds its lock beyond the caller's deadline.
        if (leadership == null || !localNode.isLeader(false)) {
            return new RaftReply.NotLeader(leader());
        }
        try {
            return switch (request) {
                case RaftRequest.Propose(byte[] command, boolean _) ->
                        propose(localNode, leadership, command, millis);
                case RaftRequest.Range(String prefix) -> range(localNode, prefix, millis);
                case RaftRequest.Await(long revision, int wait) ->
                        changes(revision, Math.min(wait, millis));
                case RaftRequest.Join(Address who) -> join(localNode, leadership, who, millis);
                case RaftRequest.Members _ -> members(localNode, millis);
                case RaftRequest.Remove(Address who) -> remove(localNode, leadership, who, millis);
                case RaftRequest.Census _, RaftRequest.Host _ ->
                        new RaftReply.Failed("not a request for the leader");
            };
        } catch (TimeoutException _) {
            return new RaftReply.Failed(TIMEOUT_MESSAGE);
        } catch (ExecutionException e) {
            return new RaftReply.Failed(Errors.text(e.getCause() == null ? e : e.getCause()));
        } catch (IllegalStateException e) {
            return new RaftReply.Failed("the Raft node is shutting down");
        }
    }

    /// Returns the leader known to this node.
    @Nullable Address leader() {
        return machine.leader();
    }

    private RaftReply propose(
            Node localNode, LogClock.Leadership leadership, byte[] command, int millis)
            throws InterruptedException, ExecutionException, TimeoutException {
        String wrong = problemOf(command);
        if (wrong != null) {
            return new RaftReply.Failed(wrong);
        }
        RaftMachine.Proposal proposal = new RaftMachine.Proposal();
        // Passing the term makes the library reject the entry if leadership was lost and regained
        // since it was stamped; see LogClock.
        localNode.apply(
                new Task(
                        CommandCodec.stamped(leadership.stamp(), command),
                        proposal,
                        leadership.term()));
        return new RaftReply.Decided(proposal.outcome.get(millis, TimeUnit.MILLISECONDS));
    }

    /// Validates a command. An unreadable command in the log would stop every node.
    private static @Nullable String problemOf(byte[] command) {
        if (command.length > COMMAND_MAX) {
            return "the command has "
                    + command.length
                    + " bytes, which exceeds the limit of "
                    + COMMAND_MAX
                    + " bytes";
        }
        try {
            CommandCodec.read("it", command, CommandCodec::command);
            return null;
        } catch (IOException e) {
            return "invalid command: " + Errors.text(e);
        }
    }

    private RaftReply range(Node localNode, String prefix, int millis)
            throws InterruptedException, ExecutionException, TimeoutException {
        readIndex(localNode, millis);
        return new RaftReply.Entries(machine.range(prefix));
    }

    /// Waits until a majority has confirmed this node as leader, and all earlier commits are
    /// applied here.
    private static long readIndex(Node localNode, int millis)
            throws InterruptedException, ExecutionException, TimeoutException {
        CompletableFuture<Long> confirmed = new CompletableFuture<>();
        localNode.readIndex(
                new byte[0],
                new ReadIndexClosure(-1) {
                    @Override
                    public void run(Status status, long index, byte[] context) {
                        if (status.isOk()) {
                            confirmed.complete(index);
                        } else {
                            confirmed.completeExceptionally(new IOException(status.getErrorMsg()));
                        }
                    }
                });
        return confirmed.get(millis, TimeUnit.MILLISECONDS);
    }

    private RaftReply changes(long revision, int millis) throws InterruptedException {
        RaftReply.Changes changes = machine.changes().await(revision, millis);
        return changes == null ? new RaftReply.NotLeader(leader()) : changes;
    }

    private RaftReply join(Node localNode, LogClock.Leadership leadership, Address who, int millis)
            throws InterruptedException, ExecutionException, TimeoutException {
        PeerId peer = Peers.of(who);
        if (localNode.listPeers().contains(peer)) {
            awaitPendingChanges(localNode, leadership, millis);
        } else {
            changeMembership(done -> localNode.addPeer(peer, done), millis);
        }
        return new RaftReply.Joined(readIndex(localNode, millis));
    }

    private static RaftReply members(Node localNode, int millis)
            throws InterruptedException, ExecutionException, TimeoutException {
        readIndex(localNode, millis);
        List<PeerId> alive = localNode.listAlivePeers();
        return new RaftReply.Members(
                localNode.listPeers().stream()
                        .map(peer ->
                                new StoreServers.Server(
                                        Peers.address(peer).toString(),
                                        peer.equals(localNode.getLeaderId()),
                                        alive.contains(peer)))
                        .toList());
    }

    /// Removes only an unreachable voter. The leader is in contact with a majority, so the
    /// remaining voters still have one.
    private RaftReply remove(
            Node localNode, LogClock.Leadership leadership, Address who, int millis)
            throws InterruptedException, ExecutionException, TimeoutException {
        PeerId peer = Peers.of(who);
        if (localNode.listAlivePeers().contains(peer)) {
            return new RaftReply.Decided(
                    new CommandOutcome.Refused(
                            who
                                    + " is still an active voter; stop it first, or it will rejoin the group"));
        }
        if (localNode.listPeers().contains(peer)) {
            changeMembership(done -> localNode.removePeer(peer, done), millis);
        } else {
            awaitPendingChanges(localNode, leadership, millis);
        }
        return new RaftReply.Decided(new CommandOutcome.Applied(readIndex(localNode, millis)));
    }

    /// Waits for pending membership changes. The library lists the members of an uncommitted
    /// change, which can still be lost with its leader. A command proposed now commits after that
    /// change or not at all.
    private void awaitPendingChanges(Node localNode, LogClock.Leadership leadership, int millis)
            throws InterruptedException, ExecutionException, TimeoutException {
        var _ = propose(localNode, leadership, ExpiryTicker.TICK, millis);
    }

    /// Requests a membership change and waits until it is committed.
    private static void changeMembership(Consumer<Closure> change, int millis)
            throws InterruptedException, ExecutionException, TimeoutException {
        CompletableFuture<Boolean> agreed = new CompletableFuture<>();
        change.accept(status -> {
            if (status.isOk()) {
                agreed.complete(true);
            } else {
                agreed.completeExceptionally(new IOException(status.getErrorMsg()));
            }
        });
        agreed.get(millis, TimeUnit.MILLISECONDS);
    }
}
