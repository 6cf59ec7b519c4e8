package io.tamada.ha.runtime;

import io.tamada.ha.model.Alarm;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.internal.Values;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.Step;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.policy.questions.WaitAlarms;
import io.tamada.ha.policy.questions.recovery.ConnectionFailures;
import io.tamada.ha.policy.questions.recovery.LocalProblems;
import io.tamada.ha.policy.questions.recovery.TimelineGaps;
import io.tamada.ha.policy.questions.standby.StandbyWithoutWal;
import io.tamada.ha.policy.state.AbandonedWal;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Assembles the alarms and notes that a member publishes, and logs them when they change. Used
/// only by the engine thread.
final class Alarms {

    /// How long a failed reinitialization is reported. The member may work correctly without it.
    private static final Duration FAILED_COPY_REPORT_TIME = Duration.ofHours(1);

    /// The maximum number of alarms with one code. The component that reports them logs all of
    /// them.
    private static final int SAME_CODE_MAX = 10;

    /// The maximum number of alarms with one code in the combined text.
    private static final int TEXTS_MAX = 3;

    /// The minimum interval for logging the same alarm, which may recur with each retry.
    private static final Duration LOG_INTERVAL = Duration.ofMinutes(1);

    private static final Pattern NUMBERS = Pattern.compile("\\b\\d+\\b");

    /// The placeholder for the cluster name in a remedy. The policy writes it, because it does not
    /// know the name.
    private static final Pattern CLUSTER = Pattern.compile("(tamadactl [a-z-]+) CLUSTER\\b");

    private final System.Logger log;
    private final String cluster;
    private final GracePeriods gracePeriods = new GracePeriods();
    private @Nullable FailedCopy failedCopy;
    private Map<AlarmCode, Instant> since = Map.of();
    private Set<String> notes = Set.of();
    private String logged = "";
    private long loggedNanos;

    /// @param isReinitialize whether the copy was a reinitialization of existing data
    private record FailedCopy(String problem, boolean isReinitialize, long atNanos) {}

    Alarms(System.Logger log, String scope) {
        this.cluster = Matcher.quoteReplacement(Values.shellWord(scope));
        this.log = log;
    }

    void copyBegins() {
        failedCopy = null;
    }

    void taskEnded(TaskView.Ended ended, long now) {
        boolean isReinitialize = ended.task() instanceof PostgresTask.Reinitialize;
        if (isReinitialize || ended.task() instanceof PostgresTask.Clone) {
            failedCopy =
                    ended.result() instanceof TaskResult.Failed(String problem, _)
                            ? new FailedCopy(problem, isReinitialize, now)
                            : null;
        }
    }

    /// Returns the alarms of one HA cycle, causes before their consequences.
    ///
    /// @param reported the problems that PostgreSQL's control, the DCS and other sources report
    List<Alarm> of(Observation seen, Step step, LocalPostgres postgres, List<Finding> reported) {
        List<Finding> all = new ArrayList<>();
        add(all, ofFailedCopy(seen, postgres));
        all.addAll(LocalProblems.of(seen, step.memory()));
        add(all, ConnectionFailures.problem(seen));
        boolean explained = !all.isEmpty();
        reported.forEach(problem -> add(all, problem));
        Finding wait = explained ? null : WaitAlarms.problem(seen, step);
        add(all, wait);
        add(all, StandbyWithoutWal.problem(seen, step.memory()));
        add(all, TimelineGaps.problem(seen));
        add(all, AbandonedWal.problem(seen, step.memory().election().abandoned()));
        List<Alarm> alarms = new ArrayList<>();
        List<Finding> judged = gracePeriods.apply(seen, all, wait);
        Map<AlarmCode, Instant> before = since;
        since = new HashMap<>();
        for (Finding problem : judged) {
            Instant now = seen.wall().truncatedTo(ChronoUnit.SECONDS);
            Instant began = before.getOrDefault(problem.code(), now);
            since.put(problem.code(), began);
            String message = TextLimit.abbreviate(problem.message());
            String remedy = CLUSTER.matcher(problem.remedy()).replaceAll("$1 " + cluster);
            Alarm alarm =
                    new Alarm(problem.code().id(), problem.severity(), began, message, remedy);
            alarms.add(isStandby(seen) ? alarm.onStandby() : alarm);
        }
        logNotes(alarms);
        logAlarms(alarms, seen);
        return alarms;
    }

    /// A former primary that may still accept writes puts data at risk, so it is not treated as a
    /// standby.
    private static boolean isStandby(Observation seen) {
        return seen.anotherMemberLeads(seen.viewOrEmpty()) && !seen.postgres().mayAcceptWrites();
    }

    /// Logs a note once, and without its remedy, because nobody needs to act.
    private void logNotes(List<Alarm> alarms) {
        Set<String> before = notes;
        notes = new HashSet<>();
        for (Alarm alarm : alarms) {
            String key = withoutNumbers(alarm.message());
            if (alarm.isNote() && notes.add(key) && !before.contains(key)) {
                log.log(System.Logger.Level.INFO, "Note: " + alarm.message());
            }
        }
    }

    private void logAlarms(List<Alarm> alarms, Observation seen) {
        String text = text(alarms);
        if (text == null) {
            return;
        }
        String key = withoutNumbers(text);
        if (!key.equals(logged) || seen.now() - loggedNanos >= LOG_INTERVAL.toNanos()) {
            if (alarms.stream().anyMatch(alarm -> !alarm.isNote() && isDcsOutage(alarm))) {
                log.log(System.Logger.Level.ERROR, PatroniLogLines.DCS_FAILS);
            }
            log.log(System.Logger.Level.WARNING, "ALARM: " + text);
            logged = key;
            loggedNanos = seen.now();
        }
    }

    private static boolean isDcsOutage(Alarm alarm) {
        return alarm.is(AlarmCode.DCS_UNREACHABLE) || alarm.is(AlarmCode.DCS_NO_MAJORITY);
    }

    /// Removes the numbers from a message, because durations and sizes change in every cycle while
    /// the problem stays the same.
    static String withoutNumbers(String text) {
        return NUMBERS.matcher(text).replaceAll("");
    }

    /// Returns the alarms as one text, without the notes; null if there are none.
    static @Nullable String text(List<Alarm> all) {
        List<Alarm> alarms = all.stream().filter(alarm -> !alarm.isNote()).toList();
        Map<String, Integer> counts = new HashMap<>();
        List<String> texts = new ArrayList<>();
        for (Alarm alarm : alarms) {
            if (counts.merge(alarm.code(), 1, Integer::sum) <= TEXTS_MAX) {
                texts.add(alarm.text());
            }
        }
        if (texts.size() < alarms.size()) {
            texts.add("and " + (alarms.size() - texts.size()) + " more in the log");
        }
        return texts.isEmpty() ? null : String.join("; ", texts);
    }

    private static void add(List<Finding> all, @Nullable Finding problem) {
        if (problem != null
                && !all.contains(problem)
                && all.stream().filter(other -> other.code().equals(problem.code())).count()
                        < SAME_CODE_MAX) {
            all.add(problem);
        }
    }

    private @Nullable Finding ofFailedCopy(Observation seen, LocalPostgres postgres) {
        FailedCopy failed = failedCopy;
        if (failed == null) {
            return null;
        }
        if (postgres instanceof LocalPostgres.NoData) {
            return LocalProblems.ofMissingCopy(failed.problem());
        }
        boolean recent = seen.now() - failed.atNanos() < FAILED_COPY_REPORT_TIME.toNanos();
        return failed.isReinitialize() && recent
                ? LocalProblems.ofFailedCopy(seen, failed.problem())
                : null;
    }
}
