package io.tamada.ha.policy;

import java.util.List;
import java.util.Map;
import java.util.Set;

/// The result of the policy.
///
/// @param decision the action to take
/// @param memory the state for the next observation
/// @param says the message of the decision
/// @param because the alternatives considered and why they were rejected
/// @param warnings the entries of `because` that are logged as warnings
/// @param alarms the entries of `because` that repeat an alarm; an alarm is logged only when it
///   changes
/// @param facts keys and values that are stored in the journal for programs to read
public record Step(
        Decision decision,
        Memory memory,
        String says,
        List<String> because,
        Set<String> warnings,
        Set<String> alarms,
        Map<String, String> facts) {

    public Step {
        because = List.copyOf(because);
        warnings = Set.copyOf(warnings);
        alarms = Set.copyOf(alarms);
        facts = Map.copyOf(facts);
    }

    public Step(Decision decision, Memory memory, String says, List<String> because) {
        this(decision, memory, says, because, Set.of(), Set.of(), Map.of());
    }
}
