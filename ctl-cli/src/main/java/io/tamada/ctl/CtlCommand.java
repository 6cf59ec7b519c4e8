package io.tamada.ctl;

import io.tamada.client.OperationResult;
import io.tamada.client.Outcome;
import java.util.concurrent.Callable;

/// What all commands have in common.
abstract class CtlCommand implements Callable<Integer> {

    final Ctl ctl;

    CtlCommand(Ctl ctl) {
        this.ctl = ctl;
    }

    /// Does it.
    ///
    /// @throws CtlError when it can't be done
    abstract Outcome act();

    @Override
    public final Integer call() {
        return code(act());
    }

    /// The exit code. Commands that Patroni's tool does not have may have codes of their own.
    int code(Outcome outcome) {
        return ctl.exitCode(outcome);
    }

    final Console console() {
        return ctl.console();
    }

    /// Prints a result's message, if it has one.
    final Outcome report(OperationResult result) {
        if (!result.message().isEmpty()) {
            console().line(result.message());
        }
        return result.outcome();
    }
}
