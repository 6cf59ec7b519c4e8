package io.tamada.citus;

import io.tamada.ha.model.Finding;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.time.TimeSource;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Keeps `pg_dist_node` of one database up to date for the [Coordinator], on whose thread it runs.
/// It never waits for a lock in Citus: [Handover] and [Registration] make the changes.
final class NodeTableKeeper {

    private final NodeMetadata.Source metadata;
    private final BooleanSupplier isSetUp;
    private final TimeSource time;
    private final Runnable wakeUp;
    private final Differences differences;
    private final Map<Integer, Handover> handovers = new HashMap<>();

    /// The groups whose primary's row is being changed, and is not corrected in this cycle.
    private final Set<Integer> changing = new HashSet<>();

    private @Nullable NodeMetadata reader;
    private @Nullable Thread registration;

    /// @param isSetUp whether the database has the coordinator's row and the login, without which
    ///   no server can be added
    /// @param wakeUp called when a handover has ended
    NodeTableKeeper(
            Citus.Databases databases,
            String database,
            BooleanSupplier isSetUp,
            TimeSource time,
            Runnable wakeUp) {
        this.isSetUp = isSetUp;
        this.time = time;
        this.wakeUp = wakeUp;
        metadata = () -> NodeMetadata.open(databases, database);
        differences = new Differences(time, database);
    }

    /// A group whose change has just ended is not retried in the same cycle, or a change that fails
    /// at once would be repeated without a pause.
    void beginCycle() {
        changing.clear();
        changing.addAll(handovers.keySet());
        handovers.values().removeIf(Handover::hasEnded);
    }

    /// Returns the groups whose primary's row is being changed.
    Set<Integer> inHandover() {
        return Set.copyOf(handovers.keySet());
    }

    void start(Handover.Step step) {
        int group = step.event().group();
        changing.add(group);
        Handover open = handovers.get(group);
        if (open == null || !open.offer(step)) {
            handovers.put(group, new Handover(step, metadata, time, differences, wakeUp));
        }
    }

    /// Returns null, and records the failure, if the table cannot be read.
    @Nullable NodeTable read() {
        try {
            if (reader == null) {
                reader = metadata.open();
            }
            return reader.read();
        } catch (SQLException e) {
            failed(e);
            return null;
        }
    }

    /// Records that the table could not be compared.
    void failed(Exception cause) {
        differences.failed(Group.COORDINATOR, Errors.text(cause));
        differences.observed(Set.of(Group.COORDINATOR));
        closeReader();
    }

    /// Starts the changes that the table needs.
    ///
    /// @param correction returns the event for a group whose new primary has sent none
    void update(NodeTable table, List<Group> all, IntFunction<GroupEvent> correction) {
        Set<Integer> differing = new HashSet<>();
        List<Group> unregistered = new ArrayList<>();
        for (Group group : all) {
            int number = group.number();
            NodeAddress primary = group.primary();
            if (primary != null && !table.promoted(number, primary).isEmpty()) {
                differing.add(number);
                if (!changing.contains(number)) {
                    start(
                            new Handover.Step(
                                    correction.apply(number), primary, new CountDownLatch(1)));
                }
            } else if (!table.registration(group).isEmpty()) {
                differing.add(number);
                // If Citus would refuse, the attempt is made only to report its error.
                if ((isSetUp.getAsBoolean() && table.isSettled(all))
                        || differences.isOverdue(number)) {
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

    boolean hasRecentDifference() {
        return differences.anyIsRecent();
    }

    /// Can be called on any thread.
    List<Finding> problems() {
        return differences.problems();
    }

    /// Ends all work, because this member is not the coordinator's primary.
    void release() {
        handovers.values().forEach(Handover::close);
        handovers.clear();
        if (registration != null) {
            registration.interrupt();
        }
        differences.observed(Set.of());
        closeReader();
    }

    private void closeReader() {
        if (reader != null) {
            reader.close();
            reader = null;
        }
    }
}
