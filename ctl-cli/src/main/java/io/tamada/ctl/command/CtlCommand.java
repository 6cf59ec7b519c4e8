package io.tamada.ctl.command;

import io.tamada.client.OperationResult;
import io.tamada.client.Outcome;
import io.tamada.ctl.Ctl;
import io.tamada.ctl.terminal.Console;
import java.util.concurrent.Callable;

/// The base class of all commands.
public abstract class CtlCommand implements Callable<Integer> {

    public final Ctl ctl;

    public CtlCommand(Ctl ctl) {
        this.ctl = ctl;
    }

    /// Runs the command.
    ///
    /// @throws io.tamada.ctl.CtlError if the command fails
    protected abstract Outcome act();

    @Override
    public final Integer call() {
        return code(act());
    }

    /// The exit code. Commands that `patronictl` does not have may override it.
    protected int code(Outcome outcome) {
        return ctl.exitCode(outcome);
    }

    public final Console console() {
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
