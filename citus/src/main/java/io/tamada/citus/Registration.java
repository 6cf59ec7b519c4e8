package io.tamada.citus;

import io.tamada.ha.model.internal.Errors;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

/// Adds and removes rows of `pg_dist_node`. Citus makes one such change at a time, contacts every
/// primary for it, and may copy tables to a new one, so this runs separately from primary changes.
record Registration(NodeMetadata.Source metadata, Differences differences, List<Group> groups)
        implements Runnable {

    /// The maximum number of changes to one group in one run.
    private static final int STEPS_MAX = 100;

    /// A failure in one group does not affect the others.
    @Override
    public void run() {
        for (Group group : groups) {
            try (NodeMetadata nodes = metadata.open()) {
                register(nodes, group);
            } catch (SQLException e) {
                differences.failed(group.number(), Errors.text(e));
            }
        }
    }

    private void register(NodeMetadata nodes, Group group) throws SQLException {
        // Citus would also refuse, but only after waiting for a lock that a running drain holds.
        if (group.retired() && nodes.hasShards(group.number())) {
            differences.failed(
                    group.number(),
                    "the group is retired but still has shards; move them with citus_drain_node");
            return;
        }
        for (int step = 0; step < STEPS_MAX; step++) {
            List<NodeChange> changes = nodes.read().registration(group);
            if (changes.isEmpty()) {
                return;
            }
            nodes.apply(group.number(), changes, Duration.ZERO);
        }
    }
}
