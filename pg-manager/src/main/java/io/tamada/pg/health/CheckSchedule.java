package io.tamada.pg.health;

import io.tamada.ha.model.Finding;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.operations.protocol.MemberObservations;
import io.tamada.pg.os.Background;
import io.tamada.pg.os.Job;
import io.tamada.pg.os.JobKind;
import io.tamada.pg.sql.Sql;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides when the agent runs each [Check], runs it in the background, and keeps its findings. A
/// check runs soon after a change, and otherwise at a fixed interval. Thread-safe.
///
/// @param <F> the facts that the checks examine
public final class CheckSchedule<F> implements AutoCloseable {

    private static final Duration INTERVAL = JobKind.CHECKS.interval();

    /// How long a transient finding must last before it is reported. This is enough for standbys to
    /// connect after a start or a promotion.
    private static final Duration GRACE = Duration.ofSeconds(15);

    /// How long a check must keep failing before that is reported. One failure is expected when the
    /// server stops or is busy during a check.
    private static final Duration FAILURE_GRACE = INTERVAL.multipliedBy(3);

    /// The outcome of one run.
    ///
    /// @param error why the check could not complete; null if it has
    record Result(List<Finding> findings, @Nullable String error) {
        static <F> Result of(Check<F> check, F facts) throws InterruptedException {
            try {
                return new Result(check.run(facts), null);
            } catch (SQLException e) {
                return new Result(List.of(), Sql.problem(e));
            } catch (IOException e) {
                return new Result(List.of(), Errors.text(e));
            }
        }
    }

    /// One check with its next time and its last result.
    private final class Entry {
        private final Check<F> check;
        private final boolean isPaced;
        private Deadline due;

        /// The current findings, each with the time from which it is reported.
        private Map<Finding, Deadline> findings = Map.of();

        private boolean completed;
        private @Nullable String error;
        private Deadline errorReported = Deadline.after(time, FAILURE_GRACE);

        Entry(Check<F> check) {
            this.check = check;
            isPaced = check.pace() != null;
            due = Deadline.after(time, Objects.requireNonNullElse(check.pace(), soon));
        }

        /// A check that could not complete keeps its findings.
        void record(Result result) {
            if (error == null) {
                errorReported = Deadline.after(time, FAILURE_GRACE);
            }
            error = result.error();
            completed = error == null;
            if (!completed) {
                return;
            }
            Deadline reported =
                    Deadline.after(time, check.mayBeTransient() ? GRACE : Duration.ZERO);
            Map<Finding, Deadline> before = findings;
            findings = new LinkedHashMap<>();
            result.findings()
                    .forEach(each -> findings.put(each, before.getOrDefault(each, reported)));
            Duration pace = check.pace();
            if (pace != null) {
                due = Deadline.after(time, pace);
            } else if (check.mayBeTransient() && !findings.isEmpty()) {
                due = due.within(soon);
            }
        }
    }

    private final Background background;
    private final TimeSource time;
    private final Duration soon;

    /// The job of each slow check by its name, and under the empty name that of all others.
    private final Map<String, Job> jobs = new HashMap<>();

    /// The current checks by their subjects.
    private Map<Object, Entry> entries = Map.of();

    private Object circumstances = "";

    /// Creates a schedule without checks.
    ///
    /// @param soon the delay of the checks after a change, and the interval of a check whose
    ///   finding may be transient
    public CheckSchedule(Background background, Duration soon) {
        this.background = background;
        this.soon = soon;
        time = background.time();
    }

    /// Sets the checks that apply now. An instance that is already scheduled for the same subject
    /// is kept.
    ///
    /// @param now what the results depend on. When it changes, the checks run again soon, and the
    ///   results of a run in progress are ignored
    public synchronized void update(List<? extends Check<F>> checks, Object now) {
        Map<Object, Entry> before = entries;
        entries = new LinkedHashMap<>();
        for (Check<F> check : checks) {
            Entry known = before.get(check.subject());
            entries.put(check.subject(), known == null ? new Entry(check) : known);
        }
        if (!now.equals(circumstances)) {
            circumstances = now;
            unpaced().forEach(entry -> entry.due = Deadline.after(time, soon));
        }
    }

    /// Makes the checks due soon, without postponing any.
    synchronized void runSoon() {
        unpaced().forEach(entry -> entry.due = entry.due.within(soon));
    }

    private Stream<Entry> unpaced() {
        return entries.values().stream().filter(entry -> !entry.isPaced);
    }

    /// Starts the checks that are due. Returns immediately.
    public synchronized void start(F facts) {
        entries.values().stream()
                .filter(entry -> entry.due.hasPassed())
                .collect(Collectors.groupingBy(this::job))
                .forEach((job, due) -> start(job, due, facts));
    }

    private Job job(Entry entry) {
        String name = entry.check.isSlow() ? entry.check.id() : "";
        return jobs.computeIfAbsent(name, _ -> background.job(JobKind.CHECKS));
    }

    private void start(Job job, List<Entry> due, F facts) {
        if (job.isDue()) {
            Object atStart = circumstances;
            due.forEach(entry -> entry.due = Deadline.after(time, INTERVAL));
            job.poll(Duration.ZERO, () -> run(due, facts, atStart));
        }
    }

    private void run(List<Entry> due, F facts, Object atStart) throws InterruptedException {
        Map<Entry, Result> results = new HashMap<>();
        for (Entry entry : due) {
            results.put(entry, Result.of(entry.check, facts));
        }
        synchronized (this) {
            results.keySet().removeIf(entry -> !entry.isPaced && !atStart.equals(circumstances));
            results.forEach(Entry::record);
        }
    }

    /// Adds the checks' results, and the names of those that completed last time.
    synchronized void addTo(MemberObservations.Builder observations) {
        entries.values().forEach(entry -> entry.check.addTo(observations));
        observations.checked =
                entries.values().stream()
                        .filter(entry -> entry.completed)
                        .map(entry -> entry.check.id())
                        .toList();
    }

    /// Returns the findings in the order of the checks, and one for the checks that keep failing.
    public synchronized List<Finding> findings() {
        List<Finding> all = new ArrayList<>();
        Map<String, String> errors = new LinkedHashMap<>();
        for (Entry entry : entries.values()) {
            entry.findings.forEach((finding, reported) -> {
                if (reported.hasPassed()) {
                    all.add(finding);
                }
            });
            if (entry.error != null && entry.errorReported.hasPassed()) {
                errors.put(entry.check.id(), entry.error);
            }
        }
        all.addAll(failures(errors));
        return all;
    }

    /// @param errors by the name of the check
    static List<Finding> failures(Map<String, String> errors) {
        String message = "could not check the server for " + String.join(", ", errors.keySet());
        String remedy =
                "see the PostgreSQL log; until the check works again, these alarms cannot be raised";
        return errors.values().stream()
                .limit(1)
                .map(error -> Background.CHECK_FAILED.finding(message + ": " + error, remedy))
                .toList();
    }

    /// Interrupts the checks in progress, which ends the programs that they have started.
    @Override
    public synchronized void close() {
        jobs.values().forEach(Job::interrupt);
    }
}
