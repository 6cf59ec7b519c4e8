package io.tamada.client.internal;

import io.tamada.client.Changed;
import io.tamada.client.ClientException.InvalidRequest;
import io.tamada.client.OperationResult;
import io.tamada.client.Outcome;
import io.tamada.client.Reason;
import io.tamada.ha.model.internal.Errors;

/// Creates and combines results. A result is retriable only if nothing was changed, unless its
/// operation is [repeatable][#repeatable].
public final class Results {
    private Results() {}

    public static OperationResult done(String message) {
        return of(Outcome.DONE, Reason.OK, Changed.YES, message);
    }

    /// Returns a success that has changed nothing, such as that of a wait.
    public static OperationResult unchanged(String message) {
        return of(Outcome.DONE, Reason.OK, Changed.NO, message);
    }

    public static OperationResult accepted(String message) {
        return of(Outcome.ACCEPTED, Reason.OK, Changed.YES, message);
    }

    public static OperationResult already(String message) {
        return of(Outcome.DONE, Reason.ALREADY_DONE, Changed.NO, message);
    }

    public static OperationResult refused(Reason reason, String message) {
        return failed(reason, Changed.NO, message);
    }

    public static OperationResult refused(InvalidRequest refusal) {
        return refused(refusal.reason(), Errors.text(refusal));
    }

    public static OperationResult failed(Reason reason, Changed changed, String message) {
        return of(Outcome.REFUSED, reason, changed, message);
    }

    public static OperationResult unknown(Reason reason, Changed changed, String message) {
        return of(Outcome.UNKNOWN, reason, changed, message);
    }

    /// The result of a write that the DCS has not confirmed.
    public static OperationResult unconfirmed(String message) {
        return unknown(Reason.DCS_UNAVAILABLE, Changed.MAYBE, message);
    }

    /// @param write names the write, as in `removal`
    /// @param command the `tamadactl` command that shows whether it has taken effect
    public static OperationResult unconfirmed(String write, String problem, String command) {
        return unconfirmed(
                "The DCS did not confirm the %s (%s); check with 'tamadactl %s'"
                        .formatted(write, problem, command));
    }

    /// The result of a write that the DCS has refused.
    public static OperationResult rejected(String reason) {
        return refused(Reason.DCS_REJECTED, "The DCS rejected the request: " + reason);
    }

    public static OperationResult of(
            Outcome outcome, Reason reason, Changed changed, String message) {
        return new OperationResult(
                outcome, reason, changed, reason.isTransient() && changed == Changed.NO, message);
    }

    /// Marks a result as retriable if its reason is transient, even if something was changed. It is
    /// for an operation that continues or does nothing when it is repeated.
    public static OperationResult repeatable(OperationResult result) {
        return new OperationResult(
                result.outcome(),
                result.reason(),
                result.changed(),
                result.reason().isTransient(),
                result.message());
    }

    /// Returns the result of a later step, and includes in it what an earlier step has changed.
    public static OperationResult after(Changed earlier, OperationResult later) {
        Changed changed = earlier.compareTo(later.changed()) > 0 ? earlier : later.changed();
        boolean acted = later.reason() == Reason.ALREADY_DONE && changed != Changed.NO;
        return of(later.outcome(), acted ? Reason.OK : later.reason(), changed, later.message());
    }

    /// Returns the result with the worse outcome, or the later one if the outcomes are equal. It
    /// includes the changes of both.
    public static OperationResult worse(OperationResult earlier, OperationResult later) {
        return later.outcome().worse(earlier.outcome()) == later.outcome()
                ? after(earlier.changed(), later)
                : after(later.changed(), earlier);
    }
}
