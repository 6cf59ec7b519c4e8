package io.tamada.client;

import io.tamada.client.internal.CallTimeout;
import io.tamada.client.internal.ClusterAccess;
import io.tamada.client.internal.Refusal;
import io.tamada.client.internal.Results;
import io.tamada.ha.model.internal.Errors;
import io.tamada.operations.plan.Consequence;
import io.tamada.operations.plan.internal.Plan;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// An operation that has been validated, and has not changed anything yet. It is for one use on one
/// thread.
///
/// [#start()] and [#run()] throw [ClientException.InvalidRequest] if the request turns out to be
/// invalid after all. The client's timeout starts again with each of them.
///
/// @param <P> what there is to show before the operation is confirmed
public final class Operation<P> {
    private final CallTimeout limit;
    private final P plan;
    private final Supplier<OperationResult> request;
    private UnaryOperator<OperationResult> wait = UnaryOperator.identity();
    private boolean repeatable;
    private boolean alreadyDone;
    private @Nullable OperationResult started;
    private Plan.Ready confirmed = new Plan.Ready(List.of(), List.of());
    private @Nullable Supplier<Plan> planAgain;

    Operation(ClusterAccess access, P plan, Supplier<OperationResult> request) {
        this.limit = access.dcs().limit();
        this.plan = plan;
        this.request = request;
    }

    /// Creates an operation that does nothing, because the cluster is already in the requested
    /// state.
    static <P> Operation<P> already(ClusterAccess access, P plan, String message) {
        Operation<P> nothing = new Operation<>(access, plan, () -> Results.already(message));
        nothing.alreadyDone = true;
        return nothing;
    }

    /// Adds the wait that follows the request.
    ///
    /// @param end takes the result of the request, waits until the operation has ended, and returns
    ///   the final result
    Operation<P> then(UnaryOperator<OperationResult> end) {
        wait = end;
        return this;
    }

    /// Sets whether the operation is safe to repeat after it has changed something.
    ///
    /// @param harmless whether a second call would continue the first one, or do nothing
    Operation<P> repeatable(boolean harmless) {
        repeatable = harmless;
        return this;
    }

    /// Sets the plan that the user confirms.
    ///
    /// @param now computes the plan again from the current state, just before the operation starts
    /// @throws ClientException.InvalidRequest if the first plan is a refusal
    Operation<P> planned(Plan first, Supplier<Plan> now) {
        confirmed = Refusal.requireReady(first);
        planAgain = now;
        return this;
    }

    /// Returns the consequences of a switchover, failover, restart or reinitialization. [#start()]
    /// and [#run()] check them again. If there is a new one, or the operation is no longer
    /// possible, they change nothing and return [Reason#CONFLICT]; prepare it again then.
    public List<Consequence> consequences() {
        return confirmed.consequences();
    }

    /// Lets the operation run even if its plan has changed. Use it if nobody confirms the plan.
    public Operation<P> force() {
        planAgain = null;
        return this;
    }

    /// Returns what the operation would do, or the state that it was validated against.
    public P plan() {
        return plan;
    }

    /// Returns whether the cluster is already in the requested state, so that there is nothing to
    /// confirm. [#start()] then sends nothing, and returns [Reason#ALREADY_DONE].
    public boolean isAlreadyDone() {
        return alreadyDone;
    }

    /// Sends the request. Most operations have ended when this returns; [Operations] documents
    /// those that continue. A second call returns the same result.
    public OperationResult start() {
        begin();
        return sendRequest();
    }

    /// Makes the request unless that has been done, and waits until the operation has ended.
    public OperationResult run() {
        begin();
        return sendAndWait();
    }

    private void begin() {
        limit.restart();
        if (started == null
                && planAgain != null
                && !(planAgain.get() instanceof Plan.Ready now
                        && now.isCoveredBy(confirmed.token()))) {
            started = Results.refused(Reason.CONFLICT, Plan.CHANGED);
            wait = UnaryOperator.identity();
        }
    }

    /// Like [#start()], but does not restart the timeout or check the plan again.
    OperationResult sendRequest() {
        if (started == null) {
            started = finalResult(request.get());
        }
        return started;
    }

    /// Like [#run()], but does not restart the timeout or check the plan again.
    OperationResult sendAndWait() {
        OperationResult sent = sendRequest();
        try {
            return finalResult(wait.apply(sent));
        } catch (ClientException.Unavailable e) {
            return finalResult(
                    Results.unknown(Reason.DCS_UNAVAILABLE, sent.changed(), Errors.text(e)));
        }
    }

    private OperationResult finalResult(OperationResult result) {
        OperationResult own = limit.attributeToTimeout(result);
        return repeatable ? Results.repeatable(own) : own;
    }
}
