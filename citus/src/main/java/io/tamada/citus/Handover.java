package io.tamada.citus;

import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Changes the row of one group's primary. It has its own thread and connection, because Citus
/// waits for the queries that run on that group, and other groups must not wait with it.
///
/// An announced change is an open transaction, and queries to the group wait for it to end. The
/// handover ends when no transaction is open and no step is left.
final class Handover implements AutoCloseable {

    private static final System.Logger LOG = System.getLogger(Handover.class.getName());

    /// An event from a group's current leader.
    ///
    /// @param leader the address of that leader's server
    /// @param done counted down when the step has been applied, has failed or has been superseded
    record Step(GroupEvent event, NodeAddress leader, CountDownLatch done) {}

    private final int group;
    private final NodeMetadata.Source metadata;
    private final TimeSource time;
    private final Differences differences;
    private final Runnable onEnd;
    private final Thread thread;

    private @Nullable Step next;
    private boolean ended;

    /// Starts the thread with the first step.
    Handover(
            Step first,
            NodeMetadata.Source metadata,
            TimeSource time,
            Differences differences,
            Runnable onEnd) {
        this.group = first.event().group();
        this.metadata = metadata;
        this.time = time;
        this.differences = differences;
        this.onEnd = onEnd;
        boolean _ = offer(first);
        thread = PlatformThreads.start("citus-group-" + group, this::run);
    }

    /// Adds a step. It replaces one that has not begun, because each step describes the complete
    /// target state.
    ///
    /// @return false if the handover has ended
    synchronized boolean offer(Step step) {
        if (ended) {
            return false;
        }
        if (next != null) {
            next.done().countDown();
        }
        next = step;
        notifyAll();
        return true;
    }

    synchronized boolean hasEnded() {
        return ended;
    }

    private void run() {
        try {
            for (Step step = nextOrEnd(); step != null; step = nextOrEnd()) {
                transact(step);
            }
        } catch (InterruptedException e) {
            // Closed.
        } finally {
            end();
            onEnd.run();
        }
    }

    /// Runs one transaction. Closing the connection without a commit resumes the queries.
    private void transact(Step first) throws InterruptedException {
        Step step = first;
        try (NodeMetadata nodes = metadata.open()) {
            nodes.begin(first.event().cooldown().plus(first.event().timeout()));
            apply(nodes, step);
            Deadline until = Deadline.after(time, first.event().timeout());
            while (step.event().kind() != GroupEvent.Kind.AFTER_PROMOTE) {
                step.done().countDown();
                Step following = await(until);
                if (following == null) {
                    LOG.log(
                            System.Logger.Level.WARNING,
                            "Citus: timed out waiting for a new primary in group {0}: resuming queries",
                            Integer.toString(group));
                    return;
                }
                step = following;
                apply(nodes, step);
            }
            nodes.commit();
        } catch (SQLException e) {
            differences.failed(group, Errors.text(e));
        } finally {
            step.done().countDown();
        }
    }

    private void apply(NodeMetadata nodes, Step step) throws SQLException {
        NodeTable table = nodes.read();
        List<NodeChange> changes =
                step.event().kind() == GroupEvent.Kind.BEFORE_DEMOTE
                        ? table.parked(group)
                        : table.promoted(group, step.leader());
        nodes.apply(group, changes, step.event().cooldown());
    }

    private synchronized @Nullable Step await(Deadline until) throws InterruptedException {
        while (next == null && !until.hasPassed()) {
            TimeUnit.NANOSECONDS.timedWait(this, until.remaining().toNanos());
        }
        Step step = next;
        next = null;
        return step;
    }

    private synchronized @Nullable Step nextOrEnd() {
        Step step = next;
        next = null;
        ended = step == null;
        return step;
    }

    private synchronized void end() {
        ended = true;
        if (next != null) {
            next.done().countDown();
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
