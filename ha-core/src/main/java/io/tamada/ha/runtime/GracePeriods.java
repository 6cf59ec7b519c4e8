package io.tamada.ha.runtime;

import io.tamada.ha.model.Alarm;
import io.tamada.ha.model.Alarm.Severity;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.questions.WaitAlarms;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Downgrades a member's findings to notes while they are within their grace period. Used only by
/// the engine thread.
final class GracePeriods {

    /// Hosts that are switched on together start their agents within this time.
    private static final Duration START = Duration.ofMinutes(1);

    /// For how long each condition was present, minus the time for which it was absent. An
    /// intermittent fault thus uses up its grace period too. A finding that is reported as a note
    /// counts as absent.
    private final Map<AlarmCode, Long> lasted = new HashMap<>();

    private Set<AlarmCode> present = Set.of();
    private long lastCycle;

    private @Nullable Long firstCycle;
    private boolean reachedDcs;

    /// When the embedded DCS was last waiting for its voters without an alarm.
    private @Nullable Long dcsStarted;

    /// When a cluster without a synchronous standby was last seen cloning a member.
    private @Nullable Long firstStandbyCloned;

    /// Returns the findings of one HA cycle, each with the severity that it has now.
    ///
    /// @param wait the finding, if any, that only reports that the member has been waiting for a
    ///   long time
    List<Finding> apply(Observation seen, List<Finding> all, @Nullable Finding wait) {
        long now = seen.now();
        if (firstCycle == null) {
            firstCycle = now;
        }
        reachedDcs |= seen.view() != null;
        boolean starting =
                (!reachedDcs && now - firstCycle < START.toNanos())
                        || hasNote(all, AlarmCode.DCS_AWAITS_PARTNERS);
        count(all, now);
        List<Finding> judged = asNotes(all, problem -> isInGrace(problem, starting));
        if (hasNote(judged, AlarmCode.DCS_AWAITS_PARTNERS)
                || hasNote(judged, AlarmCode.DCS_NO_MAJORITY)) {
            dcsStarted = now;
        }
        if (isCloningFirstStandby(seen.viewOrEmpty())) {
            firstStandbyCloned = now;
        }
        // An election can begin only when the DCS works, and a commit in strict mode can end only
        // when a standby streams.
        boolean dcsIsNew = isRecent(dcsStarted, seen);
        boolean standbyIsNew = isRecent(firstStandbyCloned, seen);
        Predicate<Finding> expected =
                problem ->
                        (dcsIsNew && problem.equals(wait))
                                || (standbyIsNew
                                        && problem.code().equals(AlarmCode.COMMITS_WAITING));
        return asNotes(judged, expected);
    }

    private static boolean isRecent(@Nullable Long time, Observation seen) {
        return time != null && seen.now() - time < WaitAlarms.alarmAfter(seen).toNanos();
    }

    private static boolean isCloningFirstStandby(ClusterView view) {
        return view.sync().value().standbys().isEmpty()
                && view.members().values().stream()
                        .filter(m -> m.state().equals(PostgresState.CREATING_REPLICA.text()))
                        .anyMatch(m -> m.alarms().stream().noneMatch(Alarm::disablesMember));
    }

    private void count(List<Finding> all, long now) {
        long elapsed = now - lastCycle;
        // The upper limit ensures that a long fault is forgotten soon after its end.
        lasted.replaceAll((code, nanos) ->
                Math.clamp(
                        present.contains(code) ? nanos + elapsed : nanos - elapsed,
                        0,
                        2 * code.grace().toNanos()));
        present =
                all.stream()
                        .filter(problem -> problem.severity() != Severity.NOTE)
                        .map(Finding::code)
                        .collect(Collectors.toSet());
        present.forEach(code -> lasted.putIfAbsent(code, 0L));
        lastCycle = now;
    }

    private boolean isInGrace(Finding problem, boolean starting) {
        Duration grace = problem.code().grace();
        return grace.isPositive()
                && (starting || lasted.getOrDefault(problem.code(), 0L) < grace.toNanos());
    }

    private static List<Finding> asNotes(List<Finding> all, Predicate<Finding> which) {
        return all.stream().map(each -> which.test(each) ? each.as(Severity.NOTE) : each).toList();
    }

    private static boolean hasNote(List<Finding> all, AlarmCode code) {
        return all.stream()
                .anyMatch(each -> each.code().equals(code) && each.severity() == Severity.NOTE);
    }
}
