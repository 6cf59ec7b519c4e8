package io.tamada.client;

/// The result of an operator action.
///
/// @param outcome how it ended
/// @param message what happened, or the reason for a refusal
public record OperationResult(Outcome outcome, String message) {

    /// Whether it was carried out or accepted.
    public boolean isSuccess() {
        return outcome.isSuccess();
    }
}
