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
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Assembles the alarm that a member publishes, and logs it when it changes. Used only by the
/// engine thread.
final class Alarms {

    /// How long a failed reinitialization is reported. The member may work correctly without it.
    private static final Duration FAILED_COPY = Duration.ofHours(1);

    /// The maximum number of server problems in an alarm. The log has all of them.
    private static final int PROBLEMS_MAX = 3;

    /// The minimum interval for logging the same alarm, which may recur with each retry.
    private static final Duration LOG_AGAIN = Duration.ofMinutes(1);

    private static final Pattern NUMBERS = Pattern.compile("\\b\\d+\\b");

    private final System.Logger log;
    private @Nullable FailedCopy failedCopy;
    private String logged = "";
    private long loggedNanos;

    /// @param asked whether the copy was a reinitialization of existing data
    private record FailedCopy(String problem, boolean asked, long atNanos) {}

    Alarms(System.Logger log) {
        this.log = log;
    }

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

    /// Lists causes before their consequences.
    ///
    /// @param problems the problems that the PostgreSQL control reports
    /// @return null if there is no alarm
    @Nullable String of(
            Observation seen, Step step, LocalPostgres postgres, List<String> problems) {
        List<String> all = new ArrayList<>();
        add(all, ofFailedCopy(seen, postgres));
        add(all, Alarm.of(seen, step.memory()));
        add(all, ConnectionRules.alarm(seen));
        boolean explained = !all.isEmpty();
        // A problem that prevents startup is already included.
        String named = String.join("; ", all);
        List<String> more = problems.stream().filter(p -> !named.contains(p)).toList();
        all.addAll(more.subList(0, Math.min(more.size(), PROBLEMS_MAX)));
        if (more.size() > PROBLEMS_MAX) {
            all.add("and " + (more.size() - PROBLEMS_MAX) + " more in the log");
        }
        add(all, explained ? null : Waits.alarm(seen, step));
        add(all, StarvedStandby.alarm(seen, step.memory()));
        if (all.isEmpty()) {
            return null;
        }
        String alarm = String.join("; ", all);
        log(alarm, seen.now());
        return alarm;
    }

    private static void add(List<String> all, @Nullable String alarm) {
        if (alarm != null) {
            all.add(alarm);
        }
    }

    private void log(String alarm, long now) {
        // Durations and sizes change in every cycle while the problem stays the same.
        String problem = NUMBERS.matcher(alarm).replaceAll("");
        if (!problem.equals(logged) || now - loggedNanos >= LOG_AGAIN.toNanos()) {
            log.log(System.Logger.Level.WARNING, "ALARM: " + alarm);
            logged = problem;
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
