package io.tamada.citus;

import io.tamada.ha.HaNode;
import io.tamada.ha.HaStatus;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.time.Deadline;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Keeps `pg_dist_node` in sync with the leaders of the groups. Runs on every member of the
/// coordinator group, but acts only on its primary.
///
/// One thread does the work, at least once per `loop_wait`, and immediately on an event or a leader
/// change. Only one primary change is in progress at a time; other updates wait until it is
/// complete.
final class Coordinator implements AutoCloseable {

    private static final System.Logger LOG = System.getLogger(Coordinator.class.getName());
    private static final int WAITING_MAX = 100;

    /// Each step applies one change to a group.
    private static final int STEPS_MAX = 100;

    /// Not every PostgreSQL version has all of these parameters.
    private static final String NO_TIMEOUTS =
            "SELECT set_config(name, '0', false) FROM pg_settings WHERE name IN"
                    + " ('idle_in_transaction_session_timeout', 'idle_session_timeout', 'transaction_timeout')";

    private final HaNode node;
    private final Citus.Databases databases;
    private final String database;
    private final Groups groups;
    private final BlockingQueue<Message> inbox = new ArrayBlockingQueue<>(WAITING_MAX);
    private final Thread thread;
    private @Nullable Connection connection;
    private @Nullable Handover handover;
    private String lastProblem = "";

    /// @param event null to refresh all groups
    private record Message(@Nullable GroupEvent event, CountDownLatch done) {}

    Coordinator(
            HaNode node,
            Citus.Databases databases,
            String database,
            IntFunction<DistributedConfigStore> stores) {
        this.node = node;
        this.databases = databases;
        this.database = database;
        groups = new Groups(stores, this::requestRefresh);
        thread = Thread.ofVirtual().name("citus-coordinator").start(this::run);
    }

    private void requestRefresh() {
        // Any queued message also triggers a refresh.
        if (inbox.isEmpty()) {
            boolean _ = inbox.offer(new Message(null, new CountDownLatch(1)));
        }
    }

    /// Returns when the event has been processed or its timeout has expired.
    void hear(GroupEvent event) throws InterruptedException {
        Message message = new Message(event, new CountDownLatch(1));
        if (inbox.offer(message)) {
            boolean _ = message.done().await(event.timeout().toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    private void run() {
        try {
            while (true) {
                Message message = inbox.poll(pause().toMillis(), TimeUnit.MILLISECONDS);
                try {
                    cycle(message == null ? null : message.event());
                } finally {
                    if (message != null) {
                        message.done().countDown();
                    }
                }
            }
        } catch (InterruptedException e) {
            // Closed.
        } finally {
            release();
        }
    }

    private Duration pause() {
        Handover open = handover;
        Duration usual = node.status().settings().timings().loopWait();
        return open == null || open.until().remaining().compareTo(usual) > 0
                ? usual
                : open.until().remaining();
    }

    private void cycle(@Nullable GroupEvent event) throws InterruptedException {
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
        try {
            if (event != null) {
                follow(event);
            }
            if (handover != null && handover.until().hasPassed()) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "Citus: timed out waiting for a new primary in group {0}: resuming queries",
                        Integer.toString(handover.group()));
                connected().rollback();
                end();
            }
            if (handover == null) {
                refreshAll(own);
            }
            lastProblem = "";
        } catch (SQLException | IllegalArgumentException e) {
            String problem = String.valueOf(e.getMessage());
            if (!problem.equals(lastProblem)) {
                lastProblem = problem;
                LOG.log(
                        System.Logger.Level.WARNING,
                        "Citus: could not update pg_dist_node: {0}",
                        problem);
            }
            disconnect();
        }
    }

    /// Applies an event, but only if it comes from the group's current leader.
    private void follow(GroupEvent event) throws SQLException, InterruptedException {
        ClusterView view = groups.readGroup(event.group(), readDeadline());
        MemberStatus leader = view == null ? null : view.leaderMember();
        NodeAddress address = leader == null ? null : NodeAddress.of(leader.connUrl());
        boolean elsewhere = handover != null && handover.group() != event.group();
        if (view == null
                || leader == null
                || address == null
                || elsewhere
                || !leader.name().equals(event.leader())) {
            return;
        }
        if (event.kind() != GroupEvent.Kind.AFTER_PROMOTE && handover == null) {
            connected().setAutoCommit(false);
            handover = new Handover(event.group(), Deadline.after(node.time(), event.timeout()));
        }
        NodeMetadata nodes = new NodeMetadata(connected());
        switch (event.kind()) {
            case BEFORE_DEMOTE -> nodes.apply(nodes.read().parked(event.group()), event.cooldown());
            case BEFORE_PROMOTE ->
                    nodes.apply(nodes.read().promoted(event.group(), address), event.cooldown());
            case AFTER_PROMOTE -> {
                if (handover != null) {
                    nodes.apply(nodes.read().promoted(event.group(), address), event.cooldown());
                    connected().commit();
                    end();
                }
                reconcile(Group.led(event.group(), view, leader), NodeTable::next);
            }
        }
    }

    private void end() throws SQLException {
        handover = null;
        connected().setAutoCommit(true);
    }

    private void refreshAll(ClusterView own) throws SQLException, InterruptedException {
        List<Group> all = new ArrayList<>();
        all.add(Group.of(Group.COORDINATOR, own));
        groups.refreshAll(new NodeMetadata(connected()).read().groups(), readDeadline())
                .forEach((number, view) -> all.add(Group.of(number, view)));
        // Citus can add and remove servers only while the primaries of all groups are reachable.
        Set<String> problems = new LinkedHashSet<>();
        all.forEach(group -> attempt(group, NodeTable::nextOfPrimary, problems));
        all.forEach(group -> attempt(group, NodeTable::next, problems));
        if (!problems.isEmpty()) {
            throw new SQLException(String.join("; ", problems));
        }
    }

    /// A failure in one group does not affect the others.
    private void attempt(
            Group group,
            BiFunction<NodeTable, Group, List<NodeChange>> steps,
            Set<String> problems) {
        try {
            reconcile(group, steps);
        } catch (SQLException e) {
            problems.add("group " + group.number() + ": " + e.getMessage());
            disconnect();
        }
    }

    private void reconcile(Group group, BiFunction<NodeTable, Group, List<NodeChange>> steps)
            throws SQLException {
        NodeMetadata nodes = new NodeMetadata(connected());
        for (int step = 0; step < STEPS_MAX; step++) {
            List<NodeChange> changes = steps.apply(nodes.read(), group);
            if (changes.isEmpty()) {
                return;
            }
            LOG.log(
                    System.Logger.Level.INFO,
                    "Citus: group {0}: {1}",
                    Integer.toString(group.number()),
                    changes);
            connected().setAutoCommit(changes.size() == 1);
            nodes.apply(changes, node.status().settings().timings().retryTimeout());
            if (changes.size() > 1) {
                connected().commit();
            }
            connected().setAutoCommit(true);
        }
    }

    private Deadline readDeadline() {
        return Deadline.after(node.time(), node.status().settings().timings().retryTimeout());
    }

    private Connection connected() throws SQLException {
        Connection open = connection;
        if (open == null) {
            open = databases.open(database);
            connection = open;
            // During a primary change, the transaction stays idle until the next event.
            Sql.run(open, NO_TIMEOUTS);
        }
        return open;
    }

    private void release() {
        groups.close();
        disconnect();
    }

    /// Closing the connection rolls back uncommitted changes.
    private void disconnect() {
        handover = null;
        Connection open = connection;
        connection = null;
        if (open != null) {
            try {
                open.close();
            } catch (SQLException e) {
                LOG.log(System.Logger.Level.DEBUG, "Could not close the connection", e);
            }
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
