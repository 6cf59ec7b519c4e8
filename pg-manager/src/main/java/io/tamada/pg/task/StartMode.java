package io.tamada.pg.task;

import io.tamada.ha.model.Upstream;
import java.util.Map;

/// The role in which the server starts.
public sealed interface StartMode {
    record Primary() implements StartMode {}

    record Standby(Upstream upstream, boolean leading) implements StartMode {}

    /// The server recovers to a target and then becomes a primary.
    record PointInTime(Map<String, String> recoveryConf) implements StartMode {}

    /// The server keeps the recovery settings that are in its files, such as those of a bootstrap
    /// script.
    record ExistingRecoverySettings() implements StartMode {}
}
