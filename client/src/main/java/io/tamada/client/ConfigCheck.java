package io.tamada.client;

import io.tamada.ha.model.PendingRestart;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// What a change of the dynamic configuration would do.
///
/// @param changes one line for each changed setting, without secrets
/// @param findings what is invalid or would be rejected ([Verdict.Level#PROBLEM]), and what
///   deserves attention, such as a member that was not checked. Each names the members that it is
///   about, or `configuration`.
/// @param misplaced the texts of those problems that are PostgreSQL parameters at the wrong level
/// @param restarts the parameters that would need a restart, by member
/// @param restartOrder the steps of a rolling restart that would apply them
public record ConfigCheck(
        List<String> changes,
        List<Verdict> findings,
        List<String> misplaced,
        Map<String, PendingRestart> restarts,
        List<RestartStep> restartOrder) {

    public ConfigCheck {
        changes = List.copyOf(changes);
        findings = List.copyOf(findings);
        misplaced = List.copyOf(misplaced);
        restarts = Collections.unmodifiableMap(new TreeMap<>(restarts));
        restartOrder = List.copyOf(restartOrder);
    }

    /// Returns whether no finding is a problem.
    public boolean isAcceptable() {
        return findings.stream().noneMatch(Verdict::isProblem);
    }
}
