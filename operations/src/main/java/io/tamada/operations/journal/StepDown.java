package io.tamada.operations.journal;

import io.tamada.ha.policy.Rule;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The decision by which a leader ended its term.
record StepDown(JournalRecord decision, ChangeKind kind, String phrase) {

    /// @param phrase takes the member's name
    private record StepDownCause(ChangeKind kind, String phrase, Set<Rule> rules) {}

    private static final List<StepDownCause> CAUSES =
            List.of(
                    new StepDownCause(
                            ChangeKind.SWITCHOVER, "switchover from %s", Set.of(Rule.HAND_OVER)),
                    new StepDownCause(
                            ChangeKind.HANDOVER,
                            "the agent on %s was stopped",
                            Set.of(Rule.LEAVE_HANDS_OVER, Rule.LEAVE_STOPS, Rule.LEAVE_RELEASES)),
                    failure("storage failure on %s", Rule.HAND_OVER_STORAGE, Rule.RELEASE_STORAGE),
                    failure(
                            "%s lost the leader lease",
                            Rule.LEASE_GONE, Rule.FENCE_WITHOUT_LEASE, Rule.FENCE_STALE_PRIMARY),
                    failure(
                            "%s could not reach the DCS",
                            Rule.STOP_BEFORE_EDGE, Rule.FENCE_AT_EDGE),
                    failure("PostgreSQL on %s was unresponsive", Rule.HUNG),
                    failure(
                            "PostgreSQL on %s was down",
                            Rule.RELEASE_CRASHED, Rule.RELEASE_DOWN_IN_PAUSE),
                    failure(
                            "PostgreSQL on %s did not start",
                            Rule.RELEASE_CANNOT_START, Rule.START_TOO_SLOW),
                    failure("the host of %s could not start PostgreSQL", Rule.RELEASE_HOST_FAULT),
                    failure(
                            "the promotion of %s failed",
                            Rule.CANNOT_PROMOTE, Rule.PROMOTION_STALLED, Rule.PRE_PROMOTE_FAILED),
                    failure(
                            "the watchdog on %s could not be activated",
                            Rule.DEMOTE_WITHOUT_WATCHDOG),
                    failure(
                            "the data directory of %s was unusable",
                            Rule.RELEASE_WITHOUT_DATA,
                            Rule.RELEASE_BROKEN_DATA,
                            Rule.FOREIGN_LEADER));

    private static StepDownCause failure(String phrase, Rule... rules) {
        return new StepDownCause(ChangeKind.FAILOVER, phrase, Set.of(rules));
    }

    /// Explains the next term, or the lack of a leader, by this step-down.
    JournalSummary summary(@Nullable Instant since) {
        return new JournalSummary(since, decision.member(), kind, phrase, List.of(decision));
    }

    /// Finds the first step-down in the records; null if there is none. The first is the cause, and
    /// later ones are its consequences.
    ///
    /// @param end a leader's records, from its last decision as the leader
    static @Nullable StepDown in(List<JournalRecord> end) {
        for (JournalRecord record : end) {
            for (StepDownCause cause : CAUSES) {
                if (record.isAnyOf(cause.rules())) {
                    return new StepDown(
                            record, cause.kind(), cause.phrase().replace("%s", record.member()));
                }
            }
        }
        return null;
    }
}
