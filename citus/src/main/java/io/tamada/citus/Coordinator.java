package io.tamada.citus;

import io.tamada.ha.HaEvent;
import io.tamada.ha.HaNode;
import io.tamada.ha.HaStatus;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.HaTimings;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Problem;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.time.Deadline;
import java.sql.SQLException;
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
import org.jspecify.annotations.Nullable;

/// Keeps `pg_dist_node` in sync with the leaders of the groups. Runs on every member of the
/// coordinator group, but acts only on its primary.
///
/// One thread compares the table with the DCS, at least once per `loop_wait`, and immediately on an
/// event or a role change. It never waits for a lock in Citus: [Handover] and [Registration] make
/// the changes.
final class Coordinator implements AutoCloseable {

    private static final int WAITING_MAX = 100;
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    private final HaNode node;
    private final NodeMetadata.Source metadata;
    private final Groups groups;
    private final Differences differences;
    private final BlockingQueue<Message> inbox = new ArrayBlockingQueue<>(WAITING_MAX);
    private final Semaphore wakeUps = new Semaphore(0);
    private final Subscription ownChanges;
    private final Thread thread;

    private final Map<Integer, Handover> handovers = new HashMap<>();

    /// The `before_demote` events that wait for their turn, oldest first.
    private final Map<Integer, Message> turns = new LinkedHashMap<>();

    /// The leaders that have announced that they accept writes. Their published status may be
    /// older.
    private final Map<Integer, MemberName> promoted = new HashMap<>();

    private @Nullable NodeMetadata reader;
    private @Nullable Thread registration;

    /// @param expiry when the sender stops waiting
    private record Message(GroupEvent event, Deadline expiry, CountDownLatch done) {}

    Coordinator(
            HaNode node,
            Citus.Databases databases,
            String database,
            IntFunction<DistributedConfigStore> stores) {
        this.node = node;
        metadata = () -> NodeMetadata.open(databases, database);
        groups = new Groups(stores, wakeUps::release);
        differences = new Differences(node.time());
        ownChanges =
                node.listen(event -> {
                    if (!(event instanceof HaEvent.Decided)) {
                        wakeUps.release();
                    }
                });
        thread = PlatformThreads.start("citus-coordinator", this::run);
    }

    /// Returns when the event has been processed or its timeout has expired.
    void hear(GroupEvent event) throws InterruptedException {
        Message message =
                new Message(
                        event, Deadline.after(node.time(), event.timeout()), new CountDownLatch(1));
        if (inbox.offer(message)) {
            wakeUps.release();
            boolean _ = message.done().await(event.timeout().toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    List<Problem> problems() {
        return differences.problems();
    }

    private void run() {
        try {
            while (true) {
                cycle();
                Duration pause = differences.anyIsRecent() ? RETRY_DELAY : timings().loopWait();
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
        ClusterView own = status.view();
        boolean leads =
                status.isLeaderAt(node.time().nanos())
                        && status.postgres() instanceof LocalPostgres.Primary
                        && own != null
                        && own.systemId() != null;
        if (own == null || !leads) {
            release();
            return;
        }
        // A group whose change has just ended is not retried in the same cycle, or a change that
        // fails at once would be repeated without a pause.
        Set<Integer> changing = new HashSet<>(handovers.keySet());
        handovers.values().removeIf(Handover::hasEnded);
        try {
            followEvents();
            changing.addAll(handovers.keySet());
            compare(Group.coordinator(own, status.member()), changing);
            // Clients wait for a handover, and its next event would wait for the new connection.
            if (handovers.isEmpty()) {
                groups.probe(readDeadline());
            }
        } catch (SQLException | IllegalArgumentException e) {
            differences.failed(Group.COORDINATOR, Errors.text(e));
            differences.observed(Set.of(Group.COORDINATOR));
            closeReader();
        }
    }

    /// A planned stop waits for the handovers of all other groups, and its primary keeps serving
    /// meanwhile. Citus locks the table for each change until it commits, so the group would pause
    /// its queries only to wait, and after the cooldown Citus would terminate the other handover.
    private void followEvents() throws InterruptedException {
        List<Message> arrived = new ArrayList<>();
        inbox.drainTo(arrived);
        for (Message message : arrived) {
            Handover.Step step = verified(message);
            if (step != null) {
                Message superseded = turns.remove(message.event().group());
                if (superseded != null) {
                    superseded.done().countDown();
                }
                if (message.event().kind() == GroupEvent.Kind.BEFORE_DEMOTE) {
                    turns.put(message.event().group(), message);
                } else {
                    follow(step);
                }
            }
        }
        for (Message message : List.copyOf(turns.values())) {
            if (!isTurnTaken(message.event().group())) {
                turns.remove(message.event().group());
                // The leader may have changed during the wait.
                Handover.Step step = message.expiry().hasPassed() ? null : verified(message);
                if (step != null) {
                    follow(step);
                }
            }
        }
    }

    private boolean isTurnTaken(int group) {
        return handovers.keySet().stream().anyMatch(other -> other != group);
    }

    /// Returns null, and ends the sender's wait, unless the sender is its group's current leader.
    private Handover.@Nullable Step verified(Message message) throws InterruptedException {
        GroupEvent event = message.event();
        ClusterView view = groups.readGroup(event.group(), readDeadline());
        MemberStatus leader = view == null ? null : view.leaderMember();
        NodeAddress address =
                leader != null && leader.name().equals(event.leader())
                        ? NodeAddress.of(leader.connUrl())
                        : null;
        if (address == null) {
            message.done().countDown();
            return null;
        }
        return new Handover.Step(event, address, message.done());
    }

    private void follow(Handover.Step step) {
        int group = step.event().group();
        if (step.event().kind() == GroupEvent.Kind.AFTER_PROMOTE) {
            promoted.put(group, step.event().leader());
        } else {
            promoted.remove(group);
        }
        start(step);
    }

    private void start(Handover.Step step) {
        int group = step.event().group();
        Handover open = handovers.get(group);
        if (open == null || !open.offer(step)) {
            handovers.put(
                    group,
                    new Handover(step, metadata, node.time(), differences, wakeUps::release));
        }
    }

    /// Starts the changes that the table needs.
    ///
    /// @param changing the groups whose primary's row is left alone
    private void compare(Group own, Set<Integer> changing)
            throws SQLException, InterruptedException {
        NodeTable table = reader().read();
        Set<Integer> known = new HashSet<>(table.groups());
        known.addAll(promoted.keySet());
        List<Group> all = new ArrayList<>(List.of(own));
        groups.refreshAll(known, readDeadline())
                .forEach((number, view) -> all.add(Group.of(number, view, promoted.get(number))));

        Set<Integer> differing = new HashSet<>();
        List<Group> unregistered = new ArrayList<>();
        for (Group group : all) {
            int number = group.number();
            NodeAddress primary = group.primary();
            if (primary != null && !table.promoted(number, primary).isEmpty()) {
                differing.add(number);
                if (!changing.contains(number)) {
                    start(correction(number, primary));
                }
            } else if (!table.registration(group).isEmpty()) {
                differing.add(number);
                // If Citus would refuse, the attempt is made only to report its error.
                if (table.isSettled(all) || differences.lasts(number)) {
                    unregistered.add(group);
                }
            }
        }
        differences.observed(differing);
        if (!unregistered.isEmpty()
                && handovers.isEmpty()
                && (registration == null || !registration.isAlive())) {
            registration =
                    PlatformThreads.start(
                            "citus-registration",
                            new Registration(metadata, differences, unregistered));
        }
    }

    /// The step for a new primary that has sent no event.
    private Handover.Step correction(int group, NodeAddress primary) {
        MemberName self = node.status().member().name();
        return new Handover.Step(
                GroupEvent.of(GroupEvent.Kind.AFTER_PROMOTE, group, self, timings()),
                primary,
                new CountDownLatch(1));
    }

    private HaTimings timings() {
        return node.status().settings().timings();
    }

    private Deadline readDeadline() {
        return Deadline.after(node.time(), timings().retryTimeout());
    }

    private NodeMetadata reader() throws SQLException {
        if (reader == null) {
            reader = metadata.open();
        }
        return reader;
    }

    private void closeReader() {
        if (reader != null) {
            reader.close();
            reader = null;
        }
    }

    private void release() {
        List<Message> unanswered = new ArrayList<>(turns.values());
        inbox.drainTo(unanswered);
        unanswered.forEach(message -> message.done().countDown());
        turns.clear();
        handovers.values().forEach(Handover::close);
        handovers.clear();
        promoted.clear();
        if (registration != null) {
            registration.interrupt();
        }
        differences.observed(Set.of());
        groups.close();
        closeReader();
    }

    @Override
    public void close() {
        ownChanges.close();
        thread.interrupt();
    }
}
