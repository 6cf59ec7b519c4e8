package io.tamada.node.doctor;

import java.util.List;

/// A read-only check of the host and its configuration.
interface Check {

    /// Returns the findings; empty if there are none. Completes in bounded time.
    List<Diagnosis> examine(DiagnosticContext context) throws InterruptedException;
}
