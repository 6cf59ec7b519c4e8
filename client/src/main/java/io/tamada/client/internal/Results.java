package io.tamada.client.internal;

import io.tamada.client.OperationResult;

/// Combines the results of an operation on several members.
public final class Results {
    private Results() {}

    /// Returns the result with the worse outcome, or the later one.
    public static OperationResult worse(OperationResult earlier, OperationResult later) {
        return later.outcome().worse(earlier.outcome()) == later.outcome() ? later : earlier;
    }
}
