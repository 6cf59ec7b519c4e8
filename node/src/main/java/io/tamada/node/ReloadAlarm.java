package io.tamada.node;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import java.util.List;

/// The alarm that is raised after a refused reload, until a reload succeeds. The member keeps
/// running with its previous configuration, so without the alarm nobody would notice the invalid
/// files before the next restart.
final class ReloadAlarm {

    /// The agent could not load its configuration file, or a certificate or key that the file
    /// names. It keeps running with its previous configuration. **Do not restart it or switch over
    /// yet,** because it may not start again.
    ///
    /// Run `tamadactl reload demo NAME` or read the agent's log to see the cause. Correct it, and
    /// reload again. The alarm ends when a reload succeeds.
    private static final AlarmCode CODE = AlarmCode.warning("reload_refused", "Reload was refused");

    /// Alarms can be read without authentication, so the text does not quote the configuration.
    private static final Finding PROBLEM =
            CODE.finding(
                    "the last reload failed, so the agent keeps the previous configuration; it may fail to start with the current files",
                    "run tamadactl reload CLUSTER to see the cause, correct it, and reload again");

    private volatile boolean raised;

    void set(boolean refused) {
        raised = refused;
    }

    List<Finding> problems() {
        return raised ? List.of(PROBLEM) : List.of();
    }
}
