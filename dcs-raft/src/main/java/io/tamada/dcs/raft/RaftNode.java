package io.tamada.dcs.raft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.RaftServiceFactory;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.ProtobufMsgFactory;
import com.alipay.sofa.jraft.util.concurrent.FixedThreadsExecutorGroup;
import io.tamada.dcs.raft.log.SegmentLog;
import io.tamada.dcs.raft.wire.Address;
import io.tamada.dcs.raft.wire.Caller;
import io.tamada.dcs.raft.wire.HeartbeatScaler;
import io.tamada.dcs.raft.wire.Listener;
import io.tamada.dcs.raft.wire.Messages;
import io.tamada.dcs.raft.wire.Network;
import io.tamada.dcs.raft.wire.Peers;
import io.tamada.dcs.raft.wire.RaftNodeOptions;
import io.tamada.dcs.raft.wire.RaftRpcHandlers;
import io.tamada.dcs.raft.wire.VoteGate;
import io.tamada.dcs.raft.wire.WireTimers;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A voting Raft node with its data: network, log, state machine and the consensus library's node.
final class RaftNode implements AutoCloseable, RaftMachine.Listener {

    static final String GROUP = "tamada";

    private static final System.Logger LOG = System.getLogger(RaftNode.class.getName());

    /// The number of entries between two snapshots. It limits the time that a start takes.
    private static final int SNAPSHOT_EVERY = 4096;

    /// The log size above which every change triggers a snapshot. Two snapshots are needed to
    /// shorten the log, because the library discards only the entries before the previous one.
    private static final long LOG_BYTES_MAX = 4 << 20;

    /// Files in this member's `raft.data_dir` were lost or damaged, so it does not vote in the
    /// embedded DCS. Start the other voters. As soon as they form a majority without this member,
    /// it copies their data. If they have lost their data too, [create a new Raft
    /// group](../recovery.md#the-raft-majority-is-permanently-lost).
    private static final AlarmCode NOT_VOTING =
            AlarmCode.warning("dcs_voter_without_data", "Voter has no data")
                    .after(Duration.ofMinutes(1));

    /// How long a node may wait for its group's data before that is reported. Joining a healthy
    /// group takes less.
    private static final Duration CATCH_UP = Duration.ofSeconds(10);

    private static final Duration FIRST_CHECK = Duration.ofSeconds(5);
    private static final int REQUESTS_MAX = 256;

    private static final int FREE_SPACE_BYTES = 4 << 20;

    /// The election timeout of the first node of a new group, and the maximum jitter added to it.
    private static final int FIRST_ELECTION_MILLIS = 150;

    private static final int FIRST_ELECTION_SPREAD_MILLIS = 100;

    private volatile RaftSettings settings;
    private final Address self;
    private final RaftDirectory directory;
    private final Listener listener;
    private final ScheduledThreadPoolExecutor timer = WireTimers.scheduler("raft-timer");
    private final FixedThreadsExecutorGroup appenders = NodeOptionsFactory.appenders();
    private final Executor perTask = PlatformThreads.pool("raft-call");
    private final Semaphore requestPermits = new Semaphore(REQUESTS_MAX);
    private final Caller consensusCaller;
    private final Caller storeCaller;
    private final SegmentLog log;
    private final RaftMachine machine;
    private final RaftRequestHandler handler;
    private final GroupClient client;
    private final ExpiryTicker ticker;
    private final @Nullable String damage;
    private final Deadline catchUp;
    private final VoteGate gate;
    private final GroupIdentity identity;
    private final Membership membership;
    private final GroupReplacement replacement;
    private final VoterLinks links;
    private final ExecutorService checks =
            Executors.newThreadPerTaskExecutor(PlatformThreads.factory("raft-check"));
    private final HeartbeatScaler scaler;
    private final HeartbeatTiming heartbeatTiming;
    private volatile @Nullable Node node;
    private volatile boolean closed;
    private volatile boolean isFormingGroup;
    private final Runnable whenBroken;
    private final AtomicBoolean broken = new AtomicBoolean();
    private int sinceSnapshot;

    private RaftNode(
            RaftSettings settings,
            Network network,
            Listener listener,
            RaftDirectory directory,
            GroupFormation.Quorum quorum,
            String memberKey,
            TimeSource time,
            Runnable whenBroken) {
        this.whenBroken = whenBroken;
        this.settings = settings;
        this.self = Objects.requireNonNull(settings.self());
        this.directory = directory;
        this.listener = listener;
        RaftSettings.Timing timing = settings.timing();
        int connectMillis = (int) Math.min(2_000, timing.connection().toMillis());
        long idleTimeout = timing.connection().toMillis();
        this.consensusCaller = new Caller(network, timer, connectMillis, idleTimeout);
        this.storeCaller = new Caller(network, timer, connectMillis, idleTimeout);
        this.machine = new RaftMachine(self, time, this);
        this.log = NodeOptionsFactory.log(directory, machine.clock()::received);
        this.handler = new RaftRequestHandler(machine, log, memberKey);
        this.client =
                new GroupClient(storeCaller, settings.nodes(), self, handler, timing.connection());
        this.ticker = new ExpiryTicker(machine, handler, timer);
        this.damage = directory.isFresh() ? null : directory.damage();
        this.catchUp = Deadline.after(time, CATCH_UP);
        this.gate = new VoteGate(!directory.isJoining() && !directory.isFresh() && damage == null);
        RaftRpcHandlers.register(listener, gate, perTask);
        this.scaler = new HeartbeatScaler(timing.heartbeat());
        this.heartbeatTiming = new HeartbeatTiming(timing, scaler, this::setElectionTimeout, timer);
        this.identity = new GroupIdentity(directory, network, machine, client, time);
        this.membership =
                new Membership(
                        this,
                        new GroupFormation(this, network, quorum, time),
                        directory,
                        gate,
                        identity,
                        client,
                        time);
        listener.registerHandler(Messages.DCS_REQUEST, this::handleRequest);
        this.replacement = new GroupReplacement(this, directory, network, timer);
        network.onForeignGroup(replacement::scheduleCheck);
        this.links = new VoterLinks(this, network, time);
    }

    /// Locks the directory, binds the port and starts the node. Does not wait for a leader.
    ///
    /// @param memberKey see [RaftReply.Host]
    /// @param whenBroken called when the node has failed permanently; must not block
    /// @throws IllegalArgumentException if the directory or port is unavailable; the message
    ///   includes the fix
    static RaftNode open(
            RaftSettings settings,
            Network network,
            GroupFormation.Quorum quorum,
            String memberKey,
            TimeSource time,
            Runnable whenBroken) {
        Address self = Objects.requireNonNull(settings.self());
        LibraryLogging.disableByDefault();
        LibrarySignal.keepHandler();
        ProtobufMsgFactory.load();
        RaftDirectory directory = RaftDirectory.open(settings.dataDir(), self);
        Listener listener;
        try {
            listener = Listener.bind(network, Objects.requireNonNull(settings.bind()));
        } catch (RuntimeException e) {
            directory.close();
            throw e;
        }
        RaftNode node =
                new RaftNode(
                        settings,
                        network,
                        listener,
                        directory,
                        quorum,
                        memberKey,
                        time,
                        whenBroken);
        try {
            node.begin();
            return node;
        } catch (RuntimeException e) {
            node.close();
            throw e;
        }
    }

    private void begin() {
        // Restore the group ID first, because a started node can stand for election immediately.
        identity.restore();
        if (damage != null) {
            handler.markLogDamaged();
            reportDamage();
        } else if (!directory.isFresh()) {
            startConsensus(directory.isJoining() ? List.of() : settings.nodes());
            identity.restore();
        }
        listener.start();
        membership.start();
        repeat(new LeaderReachabilityCheck(this)::check);
        repeat(links::check);
    }

    /// Runs a check repeatedly on its own thread.
    ///
    /// @param check returns the pause before its next run
    private void repeat(Callable<Duration> check) {
        var _ =
                checks.submit(() -> {
                    Duration pause = FIRST_CHECK;
                    while (true) {
                        Thread.sleep(pause);
                        try {
                            pause = check.call();
                        } catch (RuntimeException e) {
                            LOG.log(
                                    closed
                                            ? System.Logger.Level.DEBUG
                                            : System.Logger.Level.WARNING,
                                    "raft: could not check the connections",
                                    e);
                        }
                    }
                });
    }

    /// Starts to transfer the Raft leadership. If the transfer fails, this node remains the leader.
    void transferLeadership(Address successor) {
        Node localNode = node;
        if (localNode != null) {
            localNode.transferLeadershipTo(Peers.of(successor));
        }
    }

    private void reportDamage() {
        String state = directory.isSuperseded() ? "outdated" : "damaged";
        String what = "raft: the data in " + directory + " is " + state + " (" + damage + "): ";
        if (settings.nodes().size() == 1) {
            throw new IllegalArgumentException(
                    what
                            + "no other node has a copy; move the directory away to start with an empty DCS, and the members will write their keys again");
        }
        LOG.log(
                System.Logger.Level.WARNING,
                what
                        + "this node will copy the data from the other nodes once they have a majority without it");
    }

    /// Returns an alarm if this node has been waiting too long for its group's data. Otherwise
    /// returns the problems of its membership and connections.
    List<Finding> problems() {
        if (canVote() || (damage == null && !directory.isJoining()) || !catchUp.hasPassed()) {
            return Stream.concat(membership.problems().stream(), links.problems().stream())
                    .toList();
        }
        return List.of(
                NOT_VOTING.finding(
                        "this member does not vote in the embedded DCS until it has copied the data from a majority of the other voters"
                                + (damage == null
                                        ? ""
                                        : "; its own data in "
                                                + directory
                                                + " cannot be used: "
                                                + damage),
                        "start the other voters; if their data is gone for good, see docs/recovery.md"));
    }

    /// Whether the node's data is unreadable, so that it must copy the group's data before it
    /// participates.
    boolean isDamaged() {
        return damage != null;
    }

    /// Starts a new group with all configured nodes. One node, chosen deterministically, starts an
    /// election immediately, so the group does not wait for a full election timeout. The others use
    /// their normal timeout.
    void formGroup() {
        startConsensus(settings.nodes());
        Address first =
                settings.nodes().stream().min(Comparator.comparing(Address::toString)).orElse(self);
        if (self.equals(first)) {
            setElectionTimeoutAndJitter(FIRST_ELECTION_MILLIS, FIRST_ELECTION_SPREAD_MILLIS);
            isFormingGroup = true;
            // The others may have elected a leader while this node was starting.
            endFormation();
        }
    }

    private void endFormation() {
        if (isFormingGroup && handler.leader() != null) {
            isFormingGroup = false;
            setElectionTimeout(settings.timing().election().toMillis());
        }
    }

    /// Sets the election timeout, to which random jitter is added.
    private void setElectionTimeout(long millis) {
        setElectionTimeoutAndJitter((int) millis, (int) settings.timing().jitter().toMillis());
    }

    private void setElectionTimeoutAndJitter(int millis, int spreadMillis) {
        Node localNode = node;
        if (localNode != null) {
            localNode.getRaftOptions().setMaxElectionDelayMs(spreadMillis);
            localNode.resetElectionTimeoutMs(millis);
        }
    }

    private boolean isRaftLeader() {
        Node localNode = node;
        return localNode != null && localNode.isLeader(false);
    }

    /// Starts the library's node.
    ///
    /// @param initial the members to use while the log lists none; empty for a node that waits to
    ///   receive a log
    void startConsensus(List<Address> initial) {
        PeerId id = Peers.of(self);
        Configuration members = new Configuration(initial.stream().map(Peers::of).toList());
        NodeManager.getInstance().addAddress(id.getEndpoint());
        try {
            NodeOptions options =
                    NodeOptionsFactory.node(
                            settings,
                            directory,
                            members,
                            machine,
                            log,
                            new RaftNodeOptions(consensusCaller, gate, this::isRaftLeader),
                            appenders);
            Node started =
                    ScopedValue.where(HeartbeatScaler.OF_NODE, scaler)
                            .call(() ->
                                    RaftServiceFactory.createAndInitRaftNode(GROUP, id, options));
            node = started;
            setElectionTimeout(settings.timing().election().toMillis());
            handler.serve(started);
        } catch (RuntimeException e) {
            throw new IllegalArgumentException(
                    "raft: cannot start with the data in "
                            + directory
                            + " ("
                            + Errors.text(e)
                            + "); repair it, or move the directory away so that this node copies the data from the other nodes",
                    e);
        }
    }

    private void handleRequest(Listener.IncomingRequest incoming) throws IOException {
        RaftRequest.Received received = RaftRequest.read(incoming.body());
        if (!requestPermits.tryAcquire()) {
            incoming.answer(Messages.DCS_REQUEST, RaftReply.bytes(new RaftReply.NotLeader(null)));
            return;
        }
        perTask.execute(() -> {
            try {
                incoming.answer(Messages.DCS_REQUEST, RaftReply.bytes(answer(received)));
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            } finally {
                requestPermits.release();
            }
        });
    }

    private RaftReply answer(RaftRequest.Received received) throws InterruptedException {
        RaftReply reply = handler.answer(received.request(), received.millis());
        if (reply instanceof RaftReply.Census census) {
            return new RaftReply.Census(census.hasLog(), canVote(), client.unreachable());
        }
        if (!(reply instanceof RaftReply.NotLeader(Address leader, boolean _))
                || leader == null
                || leader.equals(self)) {
            return reply;
        }
        return received.forward()
                ? client.forward(leader, received.request(), received.millis())
                : new RaftReply.NotLeader(leader, true);
    }

    RaftSettings settings() {
        return settings;
    }

    /// Applies the partners, passwords and TLS settings.
    void reload(RaftSettings changed) {
        client.reload(changed);
        settings = changed;
    }

    GroupClient client() {
        return client;
    }

    RaftRequestHandler handler() {
        return handler;
    }

    Address self() {
        return self;
    }

    GroupReplacement replacement() {
        return replacement;
    }

    /// The voters according to this node's log, or the configured nodes if it has no readable log
    /// that names any. Empty until the log has been read.
    Optional<List<Address>> voters() {
        if (isDamaged() && node == null) {
            return Optional.of(settings.nodes());
        }
        if (!(node instanceof NodeImpl started)) {
            return Optional.empty();
        }
        Configuration members = started.getCurrentConf();
        return Optional.of(
                members == null || members.isEmpty()
                        ? settings.nodes()
                        : members.listPeers().stream().map(Peers::address).toList());
    }

    /// Returns the index of the last entry applied here.
    long appliedIndex() {
        Node localNode = node;
        return localNode == null ? 0 : localNode.getLastAppliedLogIndex();
    }

    /// Whether the disk has space for more than a full log segment.
    boolean hasFreeSpace() {
        return directory.hasFreeSpaceFor(FREE_SPACE_BYTES);
    }

    boolean isClosed() {
        return closed;
    }

    /// False while the node is joining and cannot vote yet.
    boolean canVote() {
        return gate.isOpen();
    }

    @Override
    public void leaderChanged() {
        Address leader = handler.leader();
        LOG.log(
                System.Logger.Level.INFO,
                leader == null ? "raft: no leader" : "raft: " + leader + " is the leader");
        perTask.execute(() -> {
            endFormation();
            client.leaderChanged();
            ticker.reschedule();
        });
    }

    @Override
    public void applied(int entries) {
        ticker.reschedule();
        sinceSnapshot += entries;
        if (sinceSnapshot >= SNAPSHOT_EVERY || log.bytes() > LOG_BYTES_MAX) {
            sinceSnapshot = 0;
            snapshot();
        }
    }

    @Override
    public void snapshotLoaded() {
        directory.snapshotStored();
    }

    /// Starts to take a snapshot, after which the library discards old entries.
    void snapshot() {
        Node localNode = node;
        if (localNode != null) {
            localNode.snapshot(status -> {
                if (status.isOk()) {
                    directory.snapshotStored();
                } else if (status.getRaftError() != RaftError.EBUSY) {
                    LOG.log(
                            System.Logger.Level.WARNING,
                            "raft: failed to take a snapshot: " + status.getErrorMsg());
                }
            });
        }
    }

    @Override
    public void sessionGranted(long ttlNanos) {
        heartbeatTiming.granted(ttlNanos);
    }

    @Override
    public void broken(String problem) {
        // Closing interrupts the join thread, which closes any file that it is using.
        boolean expected = closed;
        LOG.log(
                expected ? System.Logger.Level.DEBUG : System.Logger.Level.ERROR,
                "raft: node failed: " + problem);
        // Both the library and the join thread can report a failure.
        if (!expected && !broken.getAndSet(true)) {
            whenBroken.run();
        }
    }

    /// Stops within a few seconds. A leader transfers leadership first.
    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        checks.shutdownNow();
        membership.close();
        ticker.stop();
        Node localNode = node;
        if (localNode != null) {
            localNode.shutdown();
            joinFor(localNode, Duration.ofSeconds(5));
        }
        NodeManager.getInstance().removeAddress(Peers.of(self).getEndpoint());
        consensusCaller.close();
        storeCaller.close();
        listener.close();
        appenders.shutdownGracefully();
        timer.shutdownNow();
        directory.close();
    }

    private static void joinFor(Node node, Duration limit) {
        Thread joining =
                PlatformThreads.start(
                        "raft-stop",
                        () -> {
                            try {
                                node.join();
                            } catch (InterruptedException _) {
                                Thread.currentThread().interrupt();
                            }
                        });
        try {
            if (!joining.join(limit)) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "raft: timed out waiting for the node to stop");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
