package io.tamada.client;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of a switchover dry run.
///
/// @param verdicts the result of each precondition that the leader checks
/// @param successor the member that would be promoted; null if there is no eligible candidate
/// @param gap an estimate of how long writes would be unavailable
public record SwitchoverCheck(List<Verdict> verdicts, @Nullable String successor, Duration gap) {

    /// Copies the list.
    public SwitchoverCheck {
        verdicts = List.copyOf(verdicts);
    }

    /// Returns whether the switchover would be performed.
    public boolean isPossible() {
        return successor != null && verdicts.stream().noneMatch(Verdict::isProblem);
    }
}
