package io.tamada.ha;

import java.time.Instant;
import java.util.List;
import java.util.Map;

/// One decision: its input, the rule that fired, the rejected alternatives and the outcome.
///
/// @param sequence an increasing number; continues across agent restarts if the journal is kept in
///   a file
/// @param at the wall-clock time
/// @param seen a summary of the observation
/// @param rule the ID of the rule that fired
/// @param decision the message of the decision
/// @param because the alternatives considered and why they were rejected; one per candidate in a
///   leader race
/// @param outcome the result of executing the decision
/// @param times the number of consecutive HA cycles with the same decision
/// @param facts machine-readable details, such as the `former_leader` of an election
public record JournalEntry(
        long sequence,
        Instant at,
        String seen,
        String rule,
        String decision,
        List<String> because,
        String outcome,
        int times,
        Map<String, String> facts) {

    public JournalEntry {
        because = List.copyOf(because);
        facts = Map.copyOf(facts);
    }
}
