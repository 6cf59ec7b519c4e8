package io.tamada.node.doctor;

import io.tamada.ha.model.Finding;
import java.util.List;

/// A read-only check of the host and its configuration. To add a check, implement this and list it
/// in [Doctor].
interface Check {

    /// When the agent runs a check. The doctor runs them all.
    enum Due {
        NEVER,
        /// At a start and a reload, and in the validation. It must need neither the DCS nor a
        /// server.
        ON_LOAD,
        /// While it runs. The findings are its alarms.
        PERIODICALLY
    }

    /// Returns the findings; empty if there are none. Completes in bounded time.
    List<Finding> examine(DiagnosticContext context) throws InterruptedException;

    default Due due() {
        return Due.NEVER;
    }
}
