package io.tamada.ctl.command;

import io.tamada.client.Changed;
import io.tamada.client.ClientException;
import io.tamada.client.Operation;
import io.tamada.client.OperationResult;
import io.tamada.client.Outcome;
import io.tamada.client.Reason;
import io.tamada.ctl.ConfigSource;
import io.tamada.ctl.Ctl;
import io.tamada.ctl.CtlError;
import io.tamada.ctl.output.TimeText;
import io.tamada.ctl.terminal.Console;
import io.tamada.ctl.terminal.Prompt;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/// The base class of all commands.
@Command(footerHeading = "%nExamples:%n")
abstract class CtlCommand implements Callable<Integer> {

    /// The file name that stands for standard input.
    static final String STDIN = "-";

    /// The reasons that mean that a member or the DCS has rejected a request, or that it has not
    /// arrived. Any other reason points to an error in the command or to the state of the cluster.
    private static final Set<Reason> REJECTIONS =
            EnumSet.of(
                    Reason.ACCESS_DENIED, Reason.UNREACHABLE, Reason.DCS_REJECTED, Reason.CONFLICT);

    @SuppressWarnings("NullAway.Init") // Commands sets it when it creates the command.
    Ctl ctl;

    /// Runs the command.
    ///
    /// @throws CtlError if the command fails
    protected abstract Outcome execute();

    @Override
    public final Integer call() {
        try {
            return exitCodeFor(execute());
        } catch (ClientException.InvalidRequest e) {
            return error(Outcome.REFUSED, e.reason(), CtlError.text(e));
        } catch (Confirmation.Outdated e) {
            console().printError("The cluster has changed meanwhile, so nothing was done yet.");
            return call();
        } catch (CtlError.Failed e) {
            return error(e.result().outcome(), e.result().reason(), e.result().message());
        }
    }

    /// Prints an error, and returns the exit code. `patronictl` exits with 1 after every error.
    private int error(Outcome outcome, Reason reason, String message) {
        console().progress("");
        console().printError("Error: " + message);
        return ctl.exitsStrictly() && (outcome == Outcome.UNKNOWN || REJECTIONS.contains(reason))
                ? exitCodeFor(outcome)
                : 1;
    }

    /// Ends the command unless the operation has succeeded.
    static OperationResult requireSuccess(OperationResult result) {
        if (!result.isSuccess()) {
            throw new CtlError.Failed(result);
        }
        return result;
    }

    /// Returns whether the cluster is already in the requested state. For `patronictl` that is an
    /// error.
    final boolean isAlreadyDone(Operation<?> operation) {
        if (operation.isAlreadyDone() && ctl.asPatronictl()) {
            throw new CtlError(operation.start().message());
        }
        return operation.isAlreadyDone();
    }

    /// Ends the command with an error if the DCS became unavailable while a change was awaited.
    static OperationResult failIfDcsLost(OperationResult result) {
        return result.reason() == Reason.DCS_UNAVAILABLE && result.changed() == Changed.YES
                ? requireSuccess(result)
                : result;
    }

    /// The exit code. Commands that `patronictl` does not have may override it.
    protected int exitCodeFor(Outcome outcome) {
        return ctl.exitCode(outcome);
    }

    final Console console() {
        return ctl.console();
    }

    /// Reads a file that an option names.
    final String read(String file) {
        return file.equals(STDIN) ? console().readAll() : ConfigSource.text(Path.of(file));
    }

    /// Ends the command unless `--force` was given or the user agrees.
    final void confirmOrAbort(boolean force, String question) {
        if (!force && !ctl.dialogue().confirm(question)) {
            throw new CtlError.Aborted();
        }
    }

    /// Returns the time of `--scheduled`, and asks for it unless `--force` was given; null for now.
    final @Nullable OffsetDateTime scheduledTime(
            @Nullable String given, boolean force, Prompt prompt) {
        ZoneId zone = ctl.host().zone();
        if (given != null || force) {
            return TimeText.parseSchedule(given == null ? "" : given, zone);
        }
        String question = prompt.text(ctl, TimeText.example(ctl.host().time().wall(), zone));
        return TimeText.parseSchedule(ctl.dialogue().ask(question, "now"), zone);
    }

    /// Prints a result's message, if it has one.
    final Outcome report(OperationResult result) {
        if (!result.message().isEmpty()) {
            console().line(result.message());
        }
        return result.outcome();
    }
}
