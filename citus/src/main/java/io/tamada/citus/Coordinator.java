package io.tamada.citus;

import io.tamada.ha.HaEvent;
import io.tamada.ha.HaNode;
import io.tamada.ha.HaStatus;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.HaTimings;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Keeps `pg_dist_node` in sync with the leaders of the groups. Runs on every member of the
/// coordinator group, but acts only on its primary.
///
/// One thread compares the table of each database with the DCS, at least once per `loop_wait`, and
/// immediately on an event or a role change. A failure in one database does not affect the others.
final class Coordinator implements AutoCloseable {

    private static final int WAITING_MAX = 100;
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    private final HaNode node;
    private final List<NodeTableKeeper> keepers;
    private final Groups groups;
    private final BlockingQueue<Message> inbox = new ArrayBlockingQueue<>(WAITING_MAX);
    private final Semaphore wakeUps = new Semaphore(0);
    private final Subscription ownChanges;
    private final Thread thread;

    /// The `before_demote` events that wait for the handovers of other groups to end, oldest first.
    private final Map<Integer, Message> waitingDemotions = new LinkedHashMap<>();

    /// The leaders that have announced that they accept writes. Their published status may be
    /// older.
    private final Map<Integer, MemberName> promoted = new HashMap<>();

    /// @param expiry when the sender stops waiting
    /// @param done one latch for each database
    private record Message(GroupEvent event, Deadline expiry, List<CountDownLatch> done) {
        void dismiss() {
            done.forEach(CountDownLatch::countDown);
        }
    }

    /// @param names the databases with the Citus extension
    /// @param isSetUp whether a database is ready for servers to be added
    Coordinator(
            HaNode node,
            Citus.Databases databases,
            List<String> names,
            Predicate<String> isSetUp,
            IntFunction<DistributedConfigStore> stores) {
        this.node = node;
        keepers =
                names.stream()
                        .map(name ->
                                new NodeTableKeeper(
                                        databases,
                                        name,
                                        () -> isSetUp.test(name),
                                        node.time(),
                                        wakeUps::release))
                        .toList();
        groups = new Groups(stores, wakeUps::release);
        ownChanges =
                node.listen(event -> {
                    if (!(event instanceof HaEvent.Decided)) {
                        wakeUps.release();
                    }
                });
        thread = PlatformThreads.start("citus-coordinator", this::run);
    }

    /// Returns when the event has been processed in all databases, or its timeout has expired.
    void handleEvent(GroupEvent event) throws InterruptedException {
        Message message =
                new Message(
                        event,
                        Deadline.after(node.time(), event.timeout()),
                        keepers.stream().map(_ -> new CountDownLatch(1)).toList());
        if (inbox.offer(message)) {
            wakeUps.release();
            for (CountDownLatch done : message.done()) {
                boolean _ =
                        done.await(message.expiry().remaining().toNanos(), TimeUnit.NANOSECONDS);
            }
        }
    }

    List<Finding> problems() {
        return keepers.stream().flatMap(keeper -> keeper.problems().stream()).toList();
    }

    /// Returns the view of a member that is the primary of an initialized group; otherwise null.
    static @Nullable ClusterView viewOfPrimary(HaStatus status, TimeSource time) {
        ClusterView own = status.view();
        boolean leads =
                status.isLeaderAt(time.nanos())
                        && status.postgres() instanceof LocalPostgres.Primary
                        && own != null
                        && own.systemId() != null;
        return leads ? own : null;
    }

    private void run() {
        try {
            while (true) {
                cycle();
                boolean soon = keepers.stream().anyMatch(NodeTableKeeper::hasRecentDifference);
                Duration pause = soon ? RETRY_DELAY : timings().loopWait();
                boolean _ = wakeUps.tryAcquire(pause.toMillis(), TimeUnit.MILLISECONDS);
                wakeUps.drainPermits();
            }
        } catch (InterruptedException e) {
            // Closed.
        } finally {
            release();
        }
    }

    private void cycle() throws InterruptedException {
        HaStatus status = node.status();
        ClusterView own = viewOfPrimary(status, node.time());
        if (own == null) {
            release();
            return;
        }
        keepers.forEach(NodeTableKeeper::beginCycle);
        try {
            processEvents();
            compare(Group.coordinator(own, status.member()));
            // Look for new groups only outside a handover. Clients wait for a handover, and opening
            // a DCS connection would delay its next event.
            if (inHandover().findAny().isEmpty()) {
                groups.probe(readDeadline());
            }
        } catch (IllegalArgumentException e) {
            keepers.forEach(keeper -> keeper.failed(e));
        }
    }

    /// Applies the events that have arrived. A planned stop waits for the handovers of all other
    /// groups, and its primary keeps serving meanwhile. Citus locks the table for each change until
    /// it commits. The group would otherwise pause its queries only to wait for that lock, and
    /// after the cooldown Citus would terminate the other handover.
    ///
    /// A group waits until no other group has a handover in any database. Otherwise two groups
    /// could each hold the lock in one database, and wait for each other.
    private void processEvents() throws InterruptedException {
        List<Message> arrived = new ArrayList<>();
        inbox.drainTo(arrived);
        for (Message message : arrived) {
            NodeAddress leader = verifiedLeader(message);
            if (leader != null) {
                Message superseded = waitingDemotions.remove(message.event().group());
                if (superseded != null) {
                    superseded.dismiss();
                }
                if (message.event().kind() == GroupEvent.Kind.BEFORE_DEMOTE) {
                    waitingDemotions.put(message.event().group(), message);
                } else {
                    startHandover(message, leader);
                }
            }
        }
        for (Message message : List.copyOf(waitingDemotions.values())) {
            int group = message.event().group();
            if (inHandover().allMatch(other -> other == group)) {
                waitingDemotions.remove(group);
                // The leader may have changed during the wait.
                NodeAddress leader = message.expiry().hasPassed() ? null : verifiedLeader(message);
                if (leader != null) {
                    startHandover(message, leader);
                }
            }
        }
    }

    private Stream<Integer> inHandover() {
        return keepers.stream().flatMap(keeper -> keeper.inHandover().stream());
    }

    /// Returns the sender's address if it is its group's current leader. Otherwise returns null,
    /// and ends the sender's wait.
    private @Nullable NodeAddress verifiedLeader(Message message) throws InterruptedException {
        GroupEvent event = message.event();
        ClusterView view = groups.readGroup(event.group(), readDeadline());
        MemberStatus leader = view == null ? null : view.leaderMember();
        NodeAddress address =
                leader != null && leader.name().equals(event.leader())
                        ? NodeAddress.of(leader.connUrl())
                        : null;
        if (address == null) {
            message.dismiss();
        }
        return address;
    }

    private void startHandover(Message message, NodeAddress leader) {
        GroupEvent event = message.event();
        if (event.kind() == GroupEvent.Kind.AFTER_PROMOTE) {
            promoted.put(event.group(), event.leader());
        } else {
            promoted.remove(event.group());
        }
        for (int i = 0; i < keepers.size(); i++) {
            keepers.get(i).start(new Handover.Step(event, leader, message.done().get(i)));
        }
    }

    /// Starts the changes that the tables need. The DCS is read after them, so that no table is
    /// newer than the leaders with which it is compared.
    private void compare(Group own) throws InterruptedException {
        Map<NodeTableKeeper, NodeTable> tables = new LinkedHashMap<>();
        Set<Integer> known = new HashSet<>(promoted.keySet());
        for (NodeTableKeeper keeper : keepers) {
            NodeTable table = keeper.read();
            if (table != null) {
                tables.put(keeper, table);
                known.addAll(table.groups());
            }
        }
        List<Group> all = new ArrayList<>(List.of(own));
        groups.refreshAll(known, readDeadline())
                .forEach((number, view) -> all.add(Group.of(number, view, promoted.get(number))));
        tables.forEach((keeper, table) -> keeper.update(table, all, this::correction));
    }

    /// Returns a substitute `after_promote` event for a group whose new primary has sent none.
    private GroupEvent correction(int group) {
        MemberName self = node.status().member().name();
        return GroupEvent.of(GroupEvent.Kind.AFTER_PROMOTE, group, self, timings());
    }

    private HaTimings timings() {
        return node.status().settings().timings();
    }

    private Deadline readDeadline() {
        return Deadline.after(node.time(), timings().retryTimeout());
    }

    private void release() {
        List<Message> unanswered = new ArrayList<>(waitingDemotions.values());
        inbox.drainTo(unanswered);
        unanswered.forEach(Message::dismiss);
        waitingDemotions.clear();
        promoted.clear();
        keepers.forEach(NodeTableKeeper::release);
        groups.close();
    }

    @Override
    public void close() {
        ownChanges.close();
        thread.interrupt();
    }
}
