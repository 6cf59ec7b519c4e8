package io.tamada.client;

import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// An operation that has been validated, and has not changed anything yet. It is for one use on one
/// thread.
///
/// [#start()] and [#run()] throw [ClientException.InvalidRequest] if the request turns out to be
/// invalid after all.
///
/// @param <P> what there is to show before the operation is confirmed
public final class Operation<P> {
    private final P plan;
    private final Supplier<OperationResult> request;
    private final UnaryOperator<OperationResult> wait;
    private @Nullable OperationResult started;

    /// Creates an operation whose request does all that can be waited for.
    Operation(P plan, Supplier<OperationResult> request) {
        this(plan, request, UnaryOperator.identity());
    }

    /// @param wait is given the result of the request
    Operation(P plan, Supplier<OperationResult> request, UnaryOperator<OperationResult> wait) {
        this.plan = plan;
        this.request = request;
        this.wait = wait;
    }

    /// Returns what the operation would do, or the state that it was validated against.
    public P plan() {
        return plan;
    }

    /// Makes the request. Most operations have ended when it returns; [Operations] names those that
    /// go on. A second call returns the same result.
    public OperationResult start() {
        if (started == null) {
            started = request.get();
        }
        return started;
    }

    /// Makes the request unless that has been done, and waits until the operation has ended.
    public OperationResult run() {
        return wait.apply(start());
    }
}
