package io.tamada.ha.runtime;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.policy.Alarm;
import io.tamada.ha.policy.ConnectionRules;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.StarvedStandby;
import io.tamada.ha.policy.Step;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.policy.Waits;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Puts together the alarm that a member publishes, and logs it when it changes. Of the engine's
/// thread alone.
final class Alarms {

    private static final System.Logger LOG = System.getLogger("io.tamada.ha");

    /// How long a failed copy is reported; the member may do well without it.
    private static final Duration FAILED_COPY = Duration.ofHours(1);

    /// An alarm names no more of the server's problems; the log has them all.
    private static final int PROBLEMS_MAX = 3;

    /// An alarm that comes and goes with each retry is logged no more often than this.
    private static final Duration LOG_AGAIN = Duration.ofMinutes(1);

    private @Nullable FailedCopy failedCopy;
    private String logged = "";
    private long loggedNanos;

    /// @param asked it was to replace the data, at an operator's request
    private record FailedCopy(String problem, boolean asked, long atNanos) {}

    void copyBegins() {
        failedCopy = null;
    }

    void taskEnded(TaskView.Ended ended, long now) {
        boolean asked = ended.task() instanceof PostgresTask.Reinitialize;
        if (asked || ended.task() instanceof PostgresTask.Clone) {
            failedCopy =
                    ended.result() instanceof TaskResult.Failed(String problem, _)
                            ? new FailedCopy(problem, asked, now)
                            : null;
        }
    }

    /// Causes come first, then their consequences.
    ///
    /// @param problems what the server's manager reports
    /// @return null when all is well
    @Nullable String of(
            Observation seen, Step step, LocalPostgres postgres, List<String> problems) {
        List<String> all = new ArrayList<>();
        add(all, ofFailedCopy(seen, postgres));
        add(all, Alarm.of(seen, step.memory()));
        String connections = ConnectionRules.alarm(seen);
        add(all, connections);
        boolean explained = !all.isEmpty();
        // One that keeps the server down is among them already.
        String named = String.join("; ", all);
        List<String> more = problems.stream().filter(p -> !named.contains(p)).toList();
        all.addAll(more.subList(0, Math.min(more.size(), PROBLEMS_MAX)));
        if (more.size() > PROBLEMS_MAX) {
            all.add("and " + (more.size() - PROBLEMS_MAX) + " more in the log");
        }
        String waits = explained ? null : Waits.alarm(seen, step);
        String starved = StarvedStandby.alarm(seen, step.memory());
        add(all, waits);
        add(all, starved);
        log(
                Stream.of(connections, waits, starved)
                        .filter(Objects::nonNull)
                        .collect(Collectors.joining("; ")),
                seen.now());
        return all.isEmpty() ? null : String.join("; ", all);
    }

    private static void add(List<String> all, @Nullable String alarm) {
        if (alarm != null) {
            all.add(alarm);
        }
    }

    private void log(String alarm, long now) {
        if (!alarm.isEmpty()
                && (!alarm.equals(logged) || now - loggedNanos >= LOG_AGAIN.toNanos())) {
            LOG.log(System.Logger.Level.WARNING, "ALARM: " + alarm);
            logged = alarm;
            loggedNanos = now;
        }
    }

    private @Nullable String ofFailedCopy(Observation seen, LocalPostgres postgres) {
        FailedCopy failed = failedCopy;
        if (failed == null) {
            return null;
        }
        if (postgres instanceof LocalPostgres.NoData) {
            return Alarm.ofMissingCopy(failed.problem());
        }
        boolean recent = seen.now() - failed.atNanos() < FAILED_COPY.toNanos();
        return failed.asked() && recent ? Alarm.ofFailedCopy(seen, failed.problem()) : null;
    }
}
