package io.tamada.rest.internal;

import java.util.List;

/// How a reload of the local configuration has ended. The texts contain no secret.
public sealed interface ReloadOutcome {

    /// @param waiting the changed settings that take effect only after a restart of the agent
    record Applied(List<String> waiting) implements ReloadOutcome {}

    /// The agent keeps its previous configuration.
    record Refused(String reason) implements ReloadOutcome {}

    /// The agent has the new configuration, but PostgreSQL does not run or restart with all of it.
    record Incomplete(String reason) implements ReloadOutcome {}

    /// The reload has not ended yet, or the host application does not report its outcome.
    record Unknown() implements ReloadOutcome {}
}
