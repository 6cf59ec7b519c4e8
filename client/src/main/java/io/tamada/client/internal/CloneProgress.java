package io.tamada.client.internal;

import io.tamada.client.Changed;
import io.tamada.client.OperationResult;
import io.tamada.client.Reason;
import io.tamada.dcs.health.MemberReport;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.time.Deadline;
import io.tamada.operations.protocol.OperationStatus;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Follows the reinitialization of one member until it has failed, or PostgreSQL runs again.
///
/// A member keeps the result under an operation ID. For Patroni, release 0.6.0, and an agent that
/// has been restarted since the request, the result is inferred from the states that were seen.
final class CloneProgress {

    private static final Duration UNREACHABLE_TIMEOUT = Duration.ofMinutes(1);

    /// If there is no operation ID, a member that still appears to be running may not have begun
    /// yet. After this time, its clone is assumed to have ended unobserved.
    private static final Duration START_TIMEOUT = Duration.ofSeconds(10);

    /// The responses of the member to one poll.
    ///
    /// @param operation the response to `GET /operations/ID`; null if it was not requested
    /// @param status the member's status, read after the operation
    record ClonePoll(@Nullable RestReply operation, MemberReport status) {}

    private final ClusterAccess access;
    private final MemberStatus member;
    private final Deadline startDeadline;

    /// When the wait for an unreachable member ends; null while the member responds.
    private @Nullable Deadline responseDeadline;

    /// The operation ID; null if there is none, or once the result has been received.
    private @Nullable Long operation;

    private boolean cloned;
    private boolean begun;

    /// Whether the agent may have been restarted. It may then have dropped the request, and started
    /// PostgreSQL with the old data.
    private boolean interrupted;

    private String work = "";

    /// @param operation the ID; null if the member has given none
    CloneProgress(ClusterAccess access, MemberStatus member, @Nullable Long operation) {
        this.access = access;
        this.member = member;
        this.operation = operation;
        startDeadline = Deadline.after(access.time(), START_TIMEOUT);
    }

    MemberStatus member() {
        return member;
    }

    /// Describes what the member was last seen doing.
    String work() {
        return member.name() + ": " + work;
    }

    ClonePoll poll() {
        return new ClonePoll(
                operation == null ? null : access.api().get(member, "operations/" + operation),
                access.api().get(member, "patroni").report());
    }

    /// Processes one poll, and returns the result; null while the reinitialization is in progress.
    @Nullable OperationResult update(ClonePoll answer) {
        MemberReport status = answer.status();
        work = Objects.requireNonNullElse(status.work(), status.state());
        boolean isUnreachable = status.problem() != null;
        if (answer.operation() instanceof RestReply.Answered reply && reply.status() == 200) {
            OperationStatus tracked = reply.read(OperationStatus.class);
            if (tracked != null && tracked.status() != null) {
                if (tracked.status() != 200) {
                    return failed(tracked.answer());
                }
                cloned = true;
                operation = null;
            }
        } else if (answer.operation() instanceof RestReply.Answered reply
                && reply.status() / 100 == 4) {
            // The agent has forgotten the ID, or no longer lets this client ask for it.
            operation = null;
            interrupted = true;
            begun = true;
        } else {
            isUnreachable |= answer.operation() != null;
        }
        if (isUnreachable) {
            interrupted = true;
            if (responseDeadline == null) {
                responseDeadline = Deadline.after(access.time(), UNREACHABLE_TIMEOUT);
            }
            return responseDeadline.hasPassed() ? unknown("its agent does not respond") : null;
        }
        responseDeadline = null;
        if (!status.state().equals(PostgresState.RUNNING.text())) {
            begun = true;
            interrupted &= !status.state().equals(PostgresState.CREATING_REPLICA.text());
            return null;
        }
        if (cloned) {
            return completed();
        }
        return operation == null && (begun || startDeadline.hasPassed()) ? inferred(status) : null;
    }

    /// Infers the result for a member that is running again. That state alone is no proof of
    /// success: after a failed clone, a member runs again with its old data.
    private OperationResult inferred(MemberReport running) {
        if (running.alarms().stream().anyMatch(a -> a.is(AlarmCode.REINIT_FAILED))) {
            return failed(running.alarm());
        }
        return interrupted
                ? unknown("it is running, but its agent was unreachable meanwhile; check its log")
                : completed();
    }

    private OperationResult completed() {
        return Results.done("Reinitialize is completed on: " + member.name());
    }

    private OperationResult failed(@Nullable Object reason) {
        return Results.failed(
                Reason.FAILED,
                Changed.MAYBE,
                "Failed: reinitialize for member " + member.name() + ": " + reason);
    }

    private OperationResult unknown(String reason) {
        return Results.unknown(
                Reason.UNREACHABLE,
                Changed.MAYBE,
                "The result of reinitialize for member "
                        + member.name()
                        + " is unknown: "
                        + reason);
    }
}
