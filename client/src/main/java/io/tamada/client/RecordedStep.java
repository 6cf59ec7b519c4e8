package io.tamada.client;

import io.tamada.operations.journal.JournalRecord;
import java.time.Instant;
import java.util.List;

/// An entry of a member's decision journal.
///
/// @param at the time of the decision, by the member's clock
/// @param member the name of the member that decided
/// @param rule the rule ID. Unlike the texts, it is the same in all releases.
/// @param decision the decision, for people
/// @param seen a summary of the state that the member observed
/// @param because the alternatives that were considered and rejected
/// @param outcome the result of the decision; empty if it had none
/// @param times the number of consecutive HA cycles with this decision
public record RecordedStep(
        Instant at,
        String member,
        String rule,
        String decision,
        String seen,
        List<String> because,
        String outcome,
        long times) {

    static RecordedStep of(JournalRecord entry) {
        return new RecordedStep(
                entry.at(),
                entry.member(),
                entry.rule(),
                entry.decision(),
                entry.seen(),
                entry.because(),
                entry.outcome(),
                entry.times());
    }
}
