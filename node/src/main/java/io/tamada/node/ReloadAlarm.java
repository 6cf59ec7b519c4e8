package io.tamada.node;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import java.util.List;

/// The alarm from a refused reload until one succeeds. The member works with what it has loaded
/// earlier, so nothing else shows that its files are unusable until it is restarted.
final class ReloadAlarm {
    /// It is published without a login, so it does not quote the configuration.
    private static final Finding PROBLEM =
            AlarmCode.warning("reload_refused", "Reload was refused")
                    .finding(
                            "the agent has refused its last reload and keeps the previous configuration; it may not start again with its files",
                            "run tamadactl reload CLUSTER to see the cause, correct it, and reload again");

    private volatile boolean raised;

    void set(boolean refused) {
        raised = refused;
    }

    List<Finding> problems() {
        return raised ? List.of(PROBLEM) : List.of();
    }
}
