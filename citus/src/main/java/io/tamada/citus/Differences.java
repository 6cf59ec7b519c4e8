package io.tamada.citus;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.reconcile.Reconciler;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Tracks the groups whose rows in `pg_dist_node` differ from the state in the DCS. That is normal
/// for some seconds after every primary change.
final class Differences {

    /// The coordinator cannot write a group's current address into `pg_dist_node`, so queries to
    /// that group may fail. The alarm quotes the error from Citus. Fix its cause, and the
    /// coordinator tries again by itself.
    private static final AlarmCode CODE =
            AlarmCode.critical("citus_node_differs", "Citus does not have a group's address");

    /// Citus retries the synchronization of its metadata every 5 s.
    static final Duration GRACE = Duration.ofSeconds(30);

    private final Reconciler rows;
    private final String database;

    Differences(TimeSource time, String database) {
        this.database = database;
        rows =
                new Reconciler(
                        time,
                        CODE,
                        GRACE,
                        "fix the cause, and the coordinator will retry automatically");
    }

    /// Records which groups differ now.
    void observed(Set<Integer> differing) {
        rows.retainOnly(differing.stream().map(String::valueOf).toList());
        differing.forEach(this::differs);
    }

    void failed(int group, @Nullable String cause) {
        differs(group);
        rows.failed(String.valueOf(group), String.valueOf(cause));
    }

    private void differs(int group) {
        rows.observed(
                String.valueOf(group),
                "could not update group " + group + " in pg_dist_node of database " + database);
    }

    boolean isOverdue(int group) {
        return rows.isOverdue(String.valueOf(group));
    }

    boolean anyIsRecent() {
        return rows.anyIsRecent();
    }

    List<Finding> problems() {
        return rows.problems();
    }
}
