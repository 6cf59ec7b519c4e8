package io.tamada.client;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a switchover would do now.
///
/// @param verdicts each condition that the leader checks
/// @param successor the member that would lead; null when none could
/// @param gap an estimate of how long writes would be unavailable
public record SwitchoverCheck(List<Verdict> verdicts, @Nullable String successor, Duration gap) {

    /// Copies the list.
    public SwitchoverCheck {
        verdicts = List.copyOf(verdicts);
    }

    /// Whether it would be carried out.
    public boolean isPossible() {
        return successor != null && verdicts.stream().noneMatch(Verdict::isProblem);
    }
}
