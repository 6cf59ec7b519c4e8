package io.tamada.ha.runtime;

import io.tamada.ha.model.Alarm.Severity;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.questions.Waits;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Decides which of a member's findings need a person yet. The others are notes. Used only by the
/// engine thread.
final class Urgency {

    /// Hosts that are switched on together start their agents within this time.
    private static final Duration START = Duration.ofMinutes(1);

    /// When each condition began. The time for which its source called it a note is left out.
    private Map<AlarmCode, Long> began = Map.of();

    private @Nullable Long firstCycle;
    private boolean reachedDcs;

    /// When the embedded DCS was last waiting for its voters without an alarm.
    private @Nullable Long dcsStarted;

    /// Returns the findings of one HA cycle, each with the severity that it has now.
    ///
    /// @param wait the finding among them that only says that the member waits for long
    List<Finding> judge(Observation seen, List<Finding> all, @Nullable Finding wait) {
        long now = seen.now();
        if (firstCycle == null) {
            firstCycle = now;
        }
        reachedDcs |= seen.view() != null;
        boolean starting =
                (!reachedDcs && now - firstCycle < START.toNanos())
                        || hasNote(all, AlarmCode.DCS_AWAITS_PARTNERS);
        Map<AlarmCode, Long> before = began;
        began = new HashMap<>();
        all.stream()
                .filter(problem -> problem.severity() != Severity.NOTE)
                .forEach(problem ->
                        began.put(problem.code(), before.getOrDefault(problem.code(), now)));
        List<Finding> judged =
                all.stream()
                        .map(problem -> isInGrace(problem, now, starting) ? note(problem) : problem)
                        .toList();
        if (hasNote(judged, AlarmCode.DCS_AWAITS_PARTNERS)
                || hasNote(judged, AlarmCode.DCS_NO_MAJORITY)) {
            dcsStarted = now;
        }
        // An election can begin only when the DCS works.
        boolean excused = dcsStarted != null && now - dcsStarted < Waits.alarmAfter(seen).toNanos();
        return judged.stream()
                .map(problem -> excused && problem.equals(wait) ? note(problem) : problem)
                .toList();
    }

    private boolean isInGrace(Finding problem, long now, boolean starting) {
        Duration grace = problem.code().grace();
        return grace.isPositive()
                && (starting || now - began.getOrDefault(problem.code(), now) < grace.toNanos());
    }

    private static Finding note(Finding problem) {
        return problem.as(Severity.NOTE);
    }

    private static boolean hasNote(List<Finding> all, AlarmCode code) {
        return all.stream()
                .anyMatch(problem ->
                        problem.code().equals(code) && problem.severity() == Severity.NOTE);
    }
}
