package io.tamada.client;

/// The result of a cluster operation.
///
/// @param outcome how the operation ended
/// @param message a description of the result, or the reason for a refusal
public record OperationResult(Outcome outcome, String message) {

    /// Returns whether the operation was completed or accepted.
    public boolean isSuccess() {
        return outcome.isSuccess();
    }
}
