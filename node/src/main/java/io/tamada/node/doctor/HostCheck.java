package io.tamada.node.doctor;

import io.tamada.ha.model.Finding;
import io.tamada.pg.health.Check;
import java.util.List;

/// A read-only check of the host and its configuration. To add a check, implement this and list it
/// in [Doctor].
interface HostCheck extends Check<DiagnosticContext> {

    /// When the agent runs a check. `tamada doctor` runs all checks.
    enum Due {
        NEVER,
        /// At startup, on a reload, and for `--validate-config`. Such a check must not need the DCS
        /// or a server.
        ON_LOAD,
        /// At intervals while the agent runs. The findings become alarms of the member.
        PERIODICALLY
    }

    /// Returns the findings; empty if there are none. Completes in bounded time.
    @Override
    List<Finding> run(DiagnosticContext context) throws InterruptedException;

    default Due due() {
        return Due.NEVER;
    }
}
