package io.tamada.client.internal;

import io.tamada.client.OperationResult;
import io.tamada.client.Reason;
import io.tamada.client.Sleeper;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The timeout of one call of the client. It shortens every request and wait of that call, and
/// nothing is sent after it has passed. Thus a request that the timeout has cut short cannot lead
/// to a change by being mistaken for a member that is down.
public final class CallTimeout {

    static final String EXPIRED_MESSAGE = "the timeout of the call has passed";

    /// Stands for no timeout. It is longer than any call, and still fits into a `long` in
    /// nanoseconds.
    private static final Duration UNLIMITED = Duration.ofDays(36_500);

    private static final Set<Reason> CUT_SHORT =
            EnumSet.of(Reason.UNREACHABLE, Reason.DCS_UNAVAILABLE, Reason.NOT_READY);

    private final TimeSource time;
    private final Duration timeout;
    private volatile Deadline end;

    /// @param timeout null for none
    CallTimeout(TimeSource time, @Nullable Duration timeout) {
        this.time = time;
        this.timeout = timeout == null || timeout.compareTo(UNLIMITED) > 0 ? UNLIMITED : timeout;
        end = Deadline.after(time, this.timeout);
    }

    /// Starts the timeout again, for the next call of an operation that consists of several calls.
    public void restart() {
        end = Deadline.after(time, timeout);
    }

    public boolean hasPassed() {
        return end.hasPassed();
    }

    /// Changes the reason to [Reason#TIMED_OUT] if the timeout may have caused the failure. A
    /// request or wait that was cut short says nothing about the cluster.
    public OperationResult attributeToTimeout(OperationResult result) {
        return hasPassed() && CUT_SHORT.contains(result.reason())
                ? new OperationResult(
                        result.outcome(),
                        Reason.TIMED_OUT,
                        result.changed(),
                        result.isRetriable(),
                        result.message())
                : result;
    }

    /// Returns `length`, or the remaining time if that is shorter.
    Duration cap(Duration length) {
        Duration left = end.remaining();
        return length.compareTo(left) < 0 ? length : left;
    }

    public MemberApi on(MemberApi api) {
        return (member, method, path, body, usual) ->
                hasPassed()
                        ? new RestReply.Unreachable(EXPIRED_MESSAGE)
                        : api.call(member, method, path, body, cap(usual));
    }

    Sleeper on(Sleeper sleeper) {
        return (length, woken) -> sleeper.sleep(cap(length), woken) && !hasPassed();
    }
}
