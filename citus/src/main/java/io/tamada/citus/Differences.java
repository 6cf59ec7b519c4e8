package io.tamada.citus;

import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The groups whose rows in `pg_dist_node` are not what they should be, since when, and why.
///
/// A difference is normal for some seconds after every primary change. Only one that lasts is a
/// problem.
final class Differences {

    private static final System.Logger LOG = System.getLogger(Differences.class.getName());

    /// Citus retries the synchronization of its metadata every 5 s.
    static final Duration GRACE = Duration.ofSeconds(30);

    /// @param error the last error; null if no attempt has failed
    private record Difference(Deadline graceEnds, @Nullable String error) {}

    private final TimeSource time;
    private final Map<Integer, Difference> groups = new TreeMap<>();
    private List<String> logged = List.of();

    Differences(TimeSource time) {
        this.time = time;
    }

    /// Records which groups differ now, and logs the problems that are new.
    synchronized void observed(Set<Integer> differing) {
        groups.keySet().retainAll(differing);
        differing.forEach(group -> groups.computeIfAbsent(group, _ -> fresh()));
        List<String> problems = problems();
        for (String problem : problems) {
            if (!logged.contains(problem)) {
                LOG.log(System.Logger.Level.WARNING, "Citus: {0}", problem);
            }
        }
        logged = problems;
    }

    synchronized void failed(int group, @Nullable String cause) {
        Difference before = groups.getOrDefault(group, fresh());
        String error = String.valueOf(cause);
        groups.put(group, new Difference(before.graceEnds(), error));
        if (!error.equals(before.error())) {
            LOG.log(
                    System.Logger.Level.INFO,
                    "Citus: could not update group {0} in pg_dist_node, will retry: {1}",
                    Integer.toString(group),
                    error);
        }
    }

    private Difference fresh() {
        return new Difference(Deadline.after(time, GRACE), null);
    }

    synchronized boolean lasts(int group) {
        Difference difference = groups.get(group);
        return difference != null && difference.graceEnds().hasPassed();
    }

    synchronized boolean anyIsRecent() {
        return groups.keySet().stream().anyMatch(group -> !lasts(group));
    }

    /// Describes each difference that lasts and whose correction has failed.
    synchronized List<String> problems() {
        List<String> problems = new ArrayList<>();
        groups.forEach((group, difference) -> {
            if (lasts(group) && difference.error() != null) {
                problems.add(
                        "could not update group %d in pg_dist_node: %s"
                                .formatted(group, difference.error()));
            }
        });
        return problems;
    }
}
