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
/// @param warnings those of them that an operator should see
/// @param facts what programs read in the journal, as codes
public record Step(
        Decision decision,
        Memory memory,
        String says,
        List<String> because,
        Set<String> warnings,
        Map<String, String> facts) {

    public Step {
        because = List.copyOf(because);
        warnings = Set.copyOf(warnings);
        facts = Map.copyOf(facts);
    }

    public Step(Decision decision, Memory memory, String says, List<String> because) {
        this(decision, memory, says, because, Set.of(), Map.of());
    }
}
