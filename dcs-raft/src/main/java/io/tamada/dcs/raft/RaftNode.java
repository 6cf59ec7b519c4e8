package io.tamada.dcs.raft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.RaftServiceFactory;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.ProtobufMsgFactory;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.util.concurrent.FixedThreadsExecutorGroup;
import io.tamada.dcs.raft.wire.Address;
import io.tamada.dcs.raft.wire.Caller;
import io.tamada.dcs.raft.wire.Listener;
import io.tamada.dcs.raft.wire.Messages;
import io.tamada.dcs.raft.wire.Network;
import io.tamada.dcs.raft.wire.Pace;
import io.tamada.dcs.raft.wire.RaftAnswers;
import io.tamada.dcs.raft.wire.VoteGate;
import io.tamada.dcs.raft.wire.WireTimers;
import io.tamada.ha.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// A member of the group with a vote and with the data: network, log, machine and the consensus
/// library's node.
final class RaftNode implements AutoCloseable, RaftMachine.Listener {

    static final String GROUP = "tamada";

    private static final System.Logger LOG = System.getLogger(RaftNode.class.getName());

    /// So many entries are kept between two snapshots: the log stays at a few megabytes.
    private static final int SNAPSHOT_EVERY = 4096;

    private static final int QUESTIONS_MAX = 256;

    private static final int ROOM_BYTES = 4 << 20;

    /// How long the first node of a new group waits before it stands for election, and the random
    /// part that is added to it.
    private static final int FIRST_ELECTION_MILLIS = 150;

    private static final int FIRST_ELECTION_SPREAD_MILLIS = 100;

    private final RaftSettings settings;
    private final Address self;
    private final DataFolder folder;
    private final Listener listener;
    private final ScheduledThreadPoolExecutor timer = WireTimers.scheduler("raft-timer");
    private final FixedThreadsExecutorGroup appenders = NodeOptionsOf.appenders();
    private final Executor perTask = task -> Thread.ofVirtual().name("raft-call").start(task);
    private final Semaphore questions = new Semaphore(QUESTIONS_MAX);
    private final Caller consensusCaller;
    private final Caller storeCaller;
    private final LogStorage log;
    private final RaftMachine machine;
    private final LeaderDesk desk;
    private final GroupClient client;
    private final Ticker ticker;
    private final @Nullable String damage;
    private final VoteGate gate;
    private final GroupIdentity identity;
    private final Membership membership;
    private final Succession succession;
    private final Pace pace;
    private final Rhythm rhythm;
    private volatile @Nullable Node node;
    private volatile boolean closed;
    private volatile boolean founding;
    private final Runnable whenBroken;
    private final AtomicBoolean broken = new AtomicBoolean();
    private int sinceSnapshot;

    private RaftNode(
            RaftSettings settings,
            Network network,
            Listener listener,
            DataFolder folder,
            TimeSource time,
            Runnable whenBroken) {
        this.whenBroken = whenBroken;
        this.settings = settings;
        this.self = Objects.requireNonNull(settings.self());
        this.folder = folder;
        this.listener = listener;
        RaftSettings.Timing timing = settings.timing();
        int connectMillis = (int) Math.min(2_000, timing.connection().toMillis());
        long silence = timing.connection().toMillis();
        this.consensusCaller = new Caller(network, timer, connectMillis, silence);
        this.storeCaller = new Caller(network, timer, connectMillis, silence);
        this.machine = new RaftMachine(self, time, this);
        this.log = NodeOptionsOf.log(folder, machine.clock()::received);
        this.desk = new LeaderDesk(machine, log);
        this.client =
                new GroupClient(storeCaller, settings.nodes(), self, desk, timing.connection());
        this.ticker = new Ticker(machine, desk, timer);
        this.damage = folder.isFresh() ? null : folder.damage();
        this.gate = new VoteGate(!folder.isJoining() && !folder.isFresh() && damage == null);
        RaftAnswers.register(listener, gate, perTask);
        this.pace = new Pace(timing.heartbeat());
        this.rhythm = new Rhythm(timing, pace, this::waitForLeader, timer);
        this.identity = new GroupIdentity(folder, network, machine, client, time);
        this.membership = new Membership(this, settings, folder, gate, identity, client, time);
        listener.answer(Messages.ASK, this::asked);
        this.succession = new Succession(this, settings, folder, network, timer);
        network.onForeignGroup(succession::suspect);
    }

    /// Takes folder and port, and starts. Whether there is a leader is seen by asking.
    ///
    /// @param whenBroken is called when the node has stopped working for good; must return at once
    /// @throws IllegalArgumentException when the folder or the port cannot be had, with what to do
    static RaftNode open(
            RaftSettings settings, Network network, TimeSource time, Runnable whenBroken) {
        Address self = Objects.requireNonNull(settings.self());
        LibraryNoise.quieten();
        ProtobufMsgFactory.load();
        DataFolder folder = DataFolder.open(settings.dataDir(), self);
        Listener listener;
        try {
            listener = Listener.bind(network, Objects.requireNonNull(settings.bind()));
        } catch (RuntimeException e) {
            folder.close();
            throw e;
        }
        RaftNode node = new RaftNode(settings, network, listener, folder, time, whenBroken);
        try {
            node.begin();
            return node;
        } catch (RuntimeException e) {
            node.close();
            throw e;
        }
    }

    private void begin() {
        // A node that is started can stand for election at once.
        identity.restore();
        if (damage != null) {
            desk.hasDamagedLog();
            tellDamage();
        } else if (!folder.isFresh()) {
            startConsensus(folder.isJoining() ? List.of() : settings.nodes());
            identity.restore();
        }
        listener.start();
        membership.start();
    }

    private void tellDamage() {
        String state = folder.isSuperseded() ? "outdated" : "damaged";
        String what = "raft: the data in " + folder + " is " + state + " (" + damage + "): ";
        if (settings.nodes().size() == 1) {
            throw new IllegalArgumentException(
                    what
                            + "no other node has it; move the folder away to begin with an empty"
                            + " store, into which the members write all keys again");
        }
        LOG.log(
                System.Logger.Level.ERROR,
                what
                        + "this node gets the others' data as soon as they have a majority without"
                        + " it; where they can't have one any more, the store has to begin anew, see"
                        + " \"Restore after a disaster\" in docs/operations.md");
    }

    /// Whether its data can't be read, so that it doesn't take part before it has the others'.
    boolean isDamaged() {
        return damage != null;
    }

    /// Starts a new group together with all nodes that are configured. One of them, which all agree
    /// on, stands for election right away: nobody has to wait until a leader is silent that never
    /// was. The others would stand in their turn.
    void foundGroup() {
        startConsensus(settings.nodes());
        Address first =
                settings.nodes().stream().min(Comparator.comparing(Address::toString)).orElse(self);
        if (self.equals(first)) {
            founding = true;
            standAfter(FIRST_ELECTION_MILLIS, FIRST_ELECTION_SPREAD_MILLIS);
        }
    }

    private void endFounding() {
        if (founding && desk.leader() != null) {
            founding = false;
            waitForLeader(settings.timing().election().toMillis());
        }
    }

    /// From now on this node stands for election when the leader was silent for so long, and a
    /// random time more.
    private void waitForLeader(long millis) {
        standAfter((int) millis, (int) settings.timing().spread().toMillis());
    }

    private void standAfter(int millis, int spreadMillis) {
        Node here = node;
        if (here != null) {
            here.getRaftOptions().setMaxElectionDelayMs(spreadMillis);
            here.resetElectionTimeoutMs(millis);
        }
    }

    /// Starts the library's node.
    ///
    /// @param initial the members as long as the log names none; empty for a node that waits to be
    ///   given a log
    void startConsensus(List<Address> initial) {
        PeerId id = peer(self);
        Configuration members = new Configuration(initial.stream().map(RaftNode::peer).toList());
        NodeManager.getInstance().addAddress(id.getEndpoint());
        try {
            NodeOptions options =
                    NodeOptionsOf.node(
                            settings,
                            folder,
                            members,
                            machine,
                            log,
                            consensusCaller,
                            gate,
                            appenders);
            Node started =
                    ScopedValue.where(Pace.OF_NODE, pace)
                            .call(() ->
                                    RaftServiceFactory.createAndInitRaftNode(GROUP, id, options));
            node = started;
            waitForLeader(settings.timing().election().toMillis());
            desk.serve(started);
        } catch (RuntimeException e) {
            throw new IllegalArgumentException(
                    "raft: cannot start with the data in "
                            + folder
                            + " ("
                            + e.getMessage()
                            + "): repair it, or move the folder away so that this member gets its"
                            + " data from the others",
                    e);
        }
    }

    private static PeerId peer(Address address) {
        return new PeerId(address.host(), address.port());
    }

    private void asked(Listener.Question question) throws IOException {
        Ask.Received received = Ask.read(question.body());
        if (!questions.tryAcquire()) {
            question.answer(Messages.ASK, Reply.bytes(new Reply.NotLeader(null)));
            return;
        }
        perTask.execute(() -> {
            try {
                question.answer(
                        Messages.ASK, Reply.bytes(desk.answer(received.ask(), received.millis())));
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            } finally {
                questions.release();
            }
        });
    }

    GroupClient client() {
        return client;
    }

    LeaderDesk desk() {
        return desk;
    }

    Address self() {
        return self;
    }

    Succession succession() {
        return succession;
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
                        : members.listPeers().stream()
                                .map(peer -> new Address(peer.getIp(), peer.getPort()))
                                .toList());
    }

    /// How far the log was applied here.
    long appliedIndex() {
        Node here = node;
        return here == null ? 0 : here.getLastAppliedLogIndex();
    }

    /// Whether its disk would take a whole segment of the log, and more.
    boolean hasRoom() {
        return folder.hasRoomFor(ROOM_BYTES);
    }

    boolean isClosed() {
        return closed;
    }

    /// False while it joins: the group can't count on it in an election yet.
    boolean votes() {
        return gate.isOpen();
    }

    @Override
    public void leaderChanged() {
        Address leader = desk.leader();
        LOG.log(
                System.Logger.Level.INFO,
                leader == null ? "raft: no leader" : "raft: " + leader + " leads");
        perTask.execute(() -> {
            endFounding();
            client.leaderChanged();
            ticker.reconsider();
        });
    }

    @Override
    public void applied(int entries) {
        ticker.reconsider();
        sinceSnapshot += entries;
        Node here = node;
        if (sinceSnapshot >= SNAPSHOT_EVERY && here != null) {
            sinceSnapshot = 0;
            here.snapshot(status -> {
                if (!status.isOk()) {
                    LOG.log(
                            System.Logger.Level.WARNING,
                            "no snapshot was taken: " + status.getErrorMsg());
                }
            });
        }
    }

    @Override
    public void granted(long ttlNanos) {
        rhythm.granted(ttlNanos);
    }

    @Override
    public void broken(String problem) {
        LOG.log(System.Logger.Level.ERROR, "this raft node has stopped working: " + problem);
        // Both the library and who joins the group may say so, and even of a node that was closed.
        if (!closed && !broken.getAndSet(true)) {
            whenBroken.run();
        }
    }

    /// Stops within a few seconds; hands the lead over first if it has it.
    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        membership.close();
        ticker.stop();
        Node here = node;
        if (here != null) {
            here.shutdown();
            joinFor(here, Duration.ofSeconds(5));
        }
        NodeManager.getInstance().removeAddress(peer(self).getEndpoint());
        consensusCaller.close();
        storeCaller.close();
        listener.close();
        appenders.shutdownGracefully();
        timer.shutdownNow();
        folder.close();
    }

    private static void joinFor(Node node, Duration limit) {
        Thread joining =
                Executors.defaultThreadFactory()
                        .newThread(() -> {
                            try {
                                node.join();
                            } catch (InterruptedException _) {
                                Thread.currentThread().interrupt();
                            }
                        });
        joining.setDaemon(true);
        joining.start();
        try {
            if (!joining.join(limit)) {
                LOG.log(System.Logger.Level.WARNING, "the raft node takes long to stop");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
