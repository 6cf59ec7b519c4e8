package io.tamada.client;

/// The result of a cluster operation.
///
/// @param outcome how the operation ended
/// @param reason why it ended that way, as a value that a program can test
/// @param changed whether the cluster was changed; a failed operation may have changed it too
/// @param isRetriable whether the same call is safe to repeat, and may then succeed without a
///   repair
/// @param message a description for people, whose wording may change
public record OperationResult(
        Outcome outcome, Reason reason, Changed changed, boolean isRetriable, String message) {

    /// Returns whether the operation was completed or accepted.
    public boolean isSuccess() {
        return outcome.isSuccess();
    }
}
