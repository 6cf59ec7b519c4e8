package io.tamada.ha.policy;

import java.util.List;

/// The result of the policy.
///
/// @param decision the action to take
/// @param memory the state for the next observation
/// @param says the message of the decision
/// @param because the alternatives considered and why they were rejected
public record Step(Decision decision, Memory memory, String says, List<String> because) {
    public Step {
        because = List.copyOf(because);
    }
}
