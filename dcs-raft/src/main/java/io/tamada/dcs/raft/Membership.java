package io.tamada.dcs.raft;

import io.tamada.dcs.raft.wire.Address;
import io.tamada.dcs.raft.wire.VoteGate;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Joins a node to its Raft group, and again if it is removed while it runs.
///
/// A node without data first queries the others. If one of them has a log, the group exists, and
/// this node is new or has lost its data. It starts without a member list, does not vote
/// ([VoteGate]), and requests to be added. It votes once it has applied everything that was
/// committed when the leader responded. If none has a log, they form a new group
/// ([GroupFormation]).
///
/// A node with damaged data moves it aside once the others have elected a leader without it,
/// because that leader has every acknowledged entry. It then joins like a node that has lost its
/// data.
final class Membership implements AutoCloseable {

    private static final System.Logger LOG = System.getLogger(Membership.class.getName());

    /// Someone has removed this voter with `remove-store-server` while it was cut off from the
    /// others. It joins again by itself as soon as the Raft leader can connect to it, so check the
    /// firewall of its host.
    private static final AlarmCode REMOVED =
            AlarmCode.warning("dcs_voter_removed", "Voter was removed")
                    .after(AlarmCode.SHORT_GRACE);

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);
    private static final int PAUSE_MILLIS = 100;
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

    private final RaftNode node;
    private final GroupFormation formation;
    private final RaftDirectory directory;
    private final VoteGate gate;
    private final GroupIdentity identity;
    private final GroupClient client;
    private final TimeSource time;
    private @Nullable Thread thread;
    private volatile boolean removed;

    Membership(
            RaftNode node,
            GroupFormation formation,
            RaftDirectory directory,
            VoteGate gate,
            GroupIdentity identity,
            GroupClient client,
            TimeSource time) {
        this.node = node;
        this.formation = formation;
        this.directory = directory;
        this.gate = gate;
        this.identity = identity;
        this.client = client;
        this.time = time;
    }

    List<Finding> problems() {
        return removed
                ? List.of(
                        REMOVED.finding(
                                node.self()
                                        + " was removed from the voters of the embedded DCS, and has not been added again yet",
                                "check that the other voters can connect to it; to keep it out, stop it or remove raft.self_addr"))
                : formation.problems();
    }

    void start() {
        thread = PlatformThreads.start("raft-membership", this::run);
    }

    private void run() {
        try {
            long begun = time.nanos();
            if (node.isDamaged()) {
                replaceData();
            } else if (directory.isFresh()) {
                formOrJoinGroup();
            }
            long index = join();
            while (node.appliedIndex() < index) {
                Thread.sleep(PAUSE_MILLIS);
            }
            identity.establish();
            if (directory.isJoining()) {
                awaitEndOfElections(begun);
                directory.joined();
                LOG.log(
                        System.Logger.Level.INFO,
                        "raft: "
                                + node.self()
                                + " has caught up with the group and is now a voter");
            }
            gate.open();
            rejoinWhenRemoved();
        } catch (InterruptedException _) {
            // The node is being closed.
        } catch (IOException | RuntimeException e) {
            node.broken("cannot join the Raft group: " + e);
        }
    }

    private void replaceData() throws InterruptedException, IOException {
        RaftReply reply;
        do {
            reply = client.send(new RaftRequest.Members(), Deadline.after(time, REQUEST_TIMEOUT));
        } while (!(reply instanceof RaftReply.Members));
        LOG.log(
                System.Logger.Level.WARNING,
                "raft: "
                        + node.self()
                        + " is copying the data from the other nodes; its previous data is kept in "
                        + directory.setAside());
        node.startConsensus(List.of());
    }

    private void formOrJoinGroup() throws InterruptedException, IOException {
        Optional<Address> member = formation.awaitDecision();
        if (member.isPresent()) {
            LOG.log(
                    System.Logger.Level.INFO,
                    "raft: " + node.self() + " is joining the group of " + member.get());
            directory.beginJoining();
            node.startConsensus(List.of());
        } else {
            gate.open();
            node.formGroup();
        }
    }

    /// Rejoins the group if this node has been removed from it. A node that was removed while it
    /// was disconnected is not notified, so it checks the list of voters whenever it knows no
    /// leader.
    private void rejoinWhenRemoved() throws InterruptedException {
        while (true) {
            Thread.sleep(CHECK_INTERVAL);
            if (node.handler().leader() == null
                    && client.send(new RaftRequest.Members(), Deadline.after(time, CHECK_INTERVAL))
                            instanceof RaftReply.Members(var voters)
                    && voters.stream()
                            .noneMatch(voter -> voter.address().equals(node.self().toString()))) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "raft: " + node.self() + " was removed from the group; joining it again");
                removed = true;
                long _ = join();
                removed = false;
            }
        }
    }

    /// Repeats the join request until the leader confirms membership.
    private long join() throws InterruptedException {
        while (true) {
            RaftReply reply =
                    client.send(
                            new RaftRequest.Join(node.self()),
                            Deadline.after(time, REQUEST_TIMEOUT));
            if (reply instanceof RaftReply.Joined(long index)) {
                return index;
            }
        }
    }

    /// Waits for any election in progress to end. A vote cast before the data was lost can affect
    /// at most that election.
    private void awaitEndOfElections(long begunNanos) throws InterruptedException {
        RaftSettings.Timing timing = node.settings().timing();
        Duration wait = timing.election().plus(timing.jitter()).multipliedBy(3);
        while (time.nanos() - begunNanos < wait.toNanos()) {
            Thread.sleep(PAUSE_MILLIS);
        }
    }

    @Override
    public void close() {
        Thread running = thread;
        if (running != null) {
            running.interrupt();
        }
    }
}
