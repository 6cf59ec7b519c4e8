package io.tamada.ctl.command;

import io.tamada.client.Changed;
import io.tamada.client.Operation;
import io.tamada.client.OperationResult;
import io.tamada.client.Reason;
import io.tamada.ctl.Ctl;
import io.tamada.operations.plan.Consequence;

/// Shows the consequences of an operation, asks for confirmation, and runs only the plan that was
/// confirmed.
///
/// @param force whether to skip the questions, and to run the operation whatever its consequences
/// @param action the name of the operation, for the error message if the user declines
record Confirmation(Ctl ctl, boolean force, String action) {

    /// The cluster has changed since the confirmation, so the command begins again.
    static final class Outdated extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /// @param questions each must be answered with yes
    void ask(Operation<?> operation, String... questions) {
        for (Consequence cost : operation.consequences()) {
            if (cost.needsConfirmation()) {
                ctl.console().printError("Warning: " + cost.message());
            } else if (!force && cost.severity() != Consequence.Severity.INFO) {
                ctl.remark("Warning: " + cost.message());
            }
        }
        for (String question : questions) {
            ctl.confirm(force, action, question);
        }
    }

    /// Whether a changed plan is confirmed again. A script for `patronictl` has no answers for a
    /// second round of questions.
    boolean asksAgain() {
        return !force && !ctl.asPatronictl();
    }

    /// @param wait whether to wait until the operation has ended
    OperationResult run(Operation<?> operation, boolean wait) {
        Operation<?> planned = asksAgain() ? operation : operation.force();
        OperationResult result = wait ? planned.run() : planned.start();
        if (asksAgain() && result.reason() == Reason.CONFLICT && result.changed() == Changed.NO) {
            throw new Outdated();
        }
        return result;
    }
}
