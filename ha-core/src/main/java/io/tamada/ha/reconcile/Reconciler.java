package io.tamada.ha.reconcile;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Tracks the differences between wanted and observed state for one kind of managed object.
///
/// A difference ends only when a comparison no longer finds it, not when a correction reports
/// success. Attempts are spaced by a growing delay, each new error is logged once, and a difference
/// that outlasts the grace period becomes a [Finding] with the last error.
///
/// It has no thread: the owner calls [#reconcile] periodically. An owner whose corrections complete
/// elsewhere calls [#observed] and [#failed] itself. It is thread-safe, and holds no lock while a
/// step runs. A subject is any key that identifies one object, such as a slot name.
public final class Reconciler {

    private static final System.Logger LOG = System.getLogger(Reconciler.class.getName());
    private static final Duration DELAY_FIRST = Duration.ofMillis(500);
    private static final Duration DELAY_MAX = Duration.ofSeconds(10);

    /// Reads the actual state and compares it with the wanted state.
    public interface Comparison {
        /// Returns a clause that names the object and how it differs; null if it is as wanted. A
        /// changed text resets the retry delay, so it must not contain a number that keeps
        /// changing.
        @Nullable String difference() throws Exception;
    }

    /// Attempts to remove a difference.
    public interface Correction {
        /// Returns the error; null if the correction was accepted.
        @Nullable String apply() throws Exception;
    }

    private record Difference(
            String text, @Nullable String error, Deadline graceEnds, Deadline due, Duration delay) {
        String message() {
            return error == null ? text : text + ": " + error;
        }
    }

    private final TimeSource time;
    private final AlarmCode code;
    private final Duration grace;
    private final String remedy;
    private final Map<String, Difference> differences = new TreeMap<>();

    /// @param grace how long a difference may last before it is reported
    public Reconciler(TimeSource time, AlarmCode code, Duration grace, String remedy) {
        this.time = time;
        this.code = code;
        this.grace = grace;
        this.remedy = remedy;
    }

    /// Compares, applies the correction if there is a difference and an attempt is due, and
    /// compares again. An exception from either step counts as a failed attempt.
    ///
    /// @return whether the subject was observed to be as wanted
    public boolean reconcile(String subject, Comparison comparison, Correction correction)
            throws InterruptedException {
        try {
            if (observed(subject, comparison.difference())) {
                return true;
            }
            if (!isDue(subject)) {
                return false;
            }
            String error = correction.apply();
            // A correction whose response was lost may have taken effect.
            if (observed(subject, comparison.difference())) {
                return true;
            }
            failed(subject, error);
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            failed(subject, Errors.text(e));
        }
        return false;
    }

    /// Records the result of a comparison.
    ///
    /// @return whether there is no difference
    public synchronized boolean observed(String subject, @Nullable String difference) {
        Difference before = differences.get(subject);
        if (difference == null) {
            differences.remove(subject);
            if (before != null && before.error() != null) {
                LOG.log(System.Logger.Level.INFO, "Resolved: {0}", before.text());
            }
        } else if (before == null || !before.text().equals(difference)) {
            Deadline graceEnds = before == null ? Deadline.after(time, grace) : before.graceEnds();
            Deadline now = Deadline.after(time, Duration.ZERO);
            differences.put(subject, new Difference(difference, null, graceEnds, now, DELAY_FIRST));
        }
        return difference == null;
    }

    /// Records an attempt that left the difference in place, and delays the next one.
    ///
    /// @param error null if the correction was accepted, but has had no effect yet
    public synchronized void failed(String subject, @Nullable String error) {
        if (!differences.containsKey(subject)) {
            observed(subject, subject + " could not be checked or updated");
        }
        Difference before = Objects.requireNonNull(differences.get(subject));
        Duration twice = before.delay().multipliedBy(2);
        Difference after =
                new Difference(
                        before.text(),
                        error,
                        before.graceEnds(),
                        Deadline.after(time, before.delay()),
                        twice.compareTo(DELAY_MAX) < 0 ? twice : DELAY_MAX);
        differences.put(subject, after);
        if (error != null && !error.equals(before.error())) {
            LOG.log(System.Logger.Level.WARNING, "Will retry: {0}", after.message());
        }
    }

    /// Whether the delay after the last failed attempt, if any, has passed.
    public synchronized boolean isDue(String subject) {
        Difference difference = differences.get(subject);
        return difference == null || difference.due().hasPassed();
    }

    /// Whether the subject has differed for longer than the grace period.
    public synchronized boolean isOverdue(String subject) {
        Difference difference = differences.get(subject);
        return difference != null && difference.graceEnds().hasPassed();
    }

    /// Whether any difference is within its grace period, so that it is worth comparing more often.
    public synchronized boolean anyIsRecent() {
        return differences.values().stream()
                .anyMatch(difference -> !difference.graceEnds().hasPassed());
    }

    /// Forgets all other subjects, because they are no longer managed.
    public synchronized void retainOnly(Collection<String> subjects) {
        differences.keySet().retainAll(subjects);
    }

    /// Returns a finding for each difference that has outlasted the grace period, ordered by
    /// subject.
    public synchronized List<Finding> problems() {
        return differences.values().stream()
                .filter(difference -> difference.graceEnds().hasPassed())
                .map(difference -> code.finding(difference.message(), remedy))
                .toList();
    }
}
