package io.tamada.operations.protocol;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// The response to `GET /operations/ID`.
///
/// @param status the HTTP status of the command; null while it is running
/// @param error its [ErrorCode]; null if it has none
/// @param answer the body of its response; null while it is running
public record OperationStatus(
        @Nullable String command,
        @Nullable Instant began,
        @Nullable Integer status,
        @Nullable String error,
        @Nullable String answer) {

    /// The response to a command whose result is kept under an ID.
    public record Id(long operation) {}
}
