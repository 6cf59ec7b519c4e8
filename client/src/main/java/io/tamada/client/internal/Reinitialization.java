package io.tamada.client.internal;

import io.tamada.client.Changed;
import io.tamada.client.OperationResult;
import io.tamada.client.Reason;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Replaces the data of standbys with a new clone.
public record Reinitialization(ClusterAccess access) {

    private static final Duration POLL = Duration.ofSeconds(2);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration WAIT_MAX = Duration.ofDays(1);
    private static final Duration SILENCE_MAX = Duration.ofMinutes(1);

    /// The task may start shortly after the request, so a member that still appears unchanged is
    /// considered finished only after this many polls.
    private static final int POLLS_BEFORE_START_MAX = 5;

    /// @param force cancels the member's running task
    public OperationResult begin(MemberStatus member, boolean force, boolean fromLeader) {
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("force", force);
        body.put("from_leader", fromLeader);
        RestReply reply = access.api().call(member, "POST", "reinitialize", body, REQUEST_TIMEOUT);
        return reply.statusOrZero() == 200
                ? Results.accepted("Success: reinitialize for member " + member.name())
                : new MemberOperations(access).failed("reinitialize", member, reply);
    }

    /// Reports each request to the progress listener.
    ///
    /// @param cancelsTask is asked whether to force a member that runs another task
    public OperationResult begin(
            MemberStatus member,
            boolean force,
            boolean fromLeader,
            Predicate<MemberStatus> cancelsTask) {
        OperationResult result = begin(member, force, fromLeader);
        access.progress().step(result.message());
        return !force && result.reason() == Reason.BUSY && cancelsTask.test(member)
                ? begin(member, true, fromLeader, cancelsTask)
                : result;
    }

    /// @return the worst result
    public OperationResult await(List<MemberStatus> started) {
        List<MemberStatus> waiting = new ArrayList<>(started);
        Map<MemberStatus, Course> courses = new HashMap<>();
        OperationResult worst = Results.observed("Reinitialize is completed");
        int announced = 0;
        Deadline deadline = Deadline.after(access.time(), WAIT_MAX);
        for (int poll = 0; !waiting.isEmpty() && !deadline.hasPassed(); poll++) {
            if (announced != waiting.size()) {
                announced = waiting.size();
                access.progress()
                        .step(
                                "Waiting for reinitialize to complete on: "
                                        + ClusterAccess.names(waiting));
            }
            if (!access.sleeper().sleep(POLL)) {
                break;
            }
            List<String> works = new ArrayList<>();
            for (MemberFacts facts : access.facts(waiting)) {
                String state = facts.report().state();
                works.add(
                        facts.name()
                                + ": "
                                + (facts.report().work() == null ? state : facts.report().work()));
                OperationResult end =
                        courses.computeIfAbsent(facts.member(), _ -> new Course(access.time()))
                                .end(facts, poll);
                if (end != null) {
                    waiting.remove(facts.member());
                    access.progress().step(end.message());
                    worst = end.isSuccess() ? worst : end;
                }
            }
            if (!waiting.isEmpty()) {
                access.progress()
                        .waiting(
                                String.join("; ", works)
                                        + " (Ctrl-C does not cancel the operation)");
            }
        }
        access.progress().waiting("");
        return waiting.isEmpty()
                ? worst
                : Results.unknown(
                        Reason.TIMED_OUT,
                        Changed.YES,
                        "Reinitialize is still in progress on: " + ClusterAccess.names(waiting));
    }

    /// What the polls have shown of one member.
    private static final class Course {
        private final TimeSource time;
        private Deadline answerDue;
        private boolean begun;

        /// An agent that was restarted may have dropped the request, and started the old data.
        private boolean interrupted;

        Course(TimeSource time) {
            this.time = time;
            answerDue = Deadline.after(time, SILENCE_MAX);
        }

        /// Returns null while the operation goes on.
        @Nullable OperationResult end(MemberFacts facts, int poll) {
            String state = facts.report().state();
            if (!facts.answered()) {
                interrupted = true;
                return answerDue.hasPassed() ? unknown(facts, "its agent does not respond") : null;
            }
            answerDue = Deadline.after(time, SILENCE_MAX);
            if (!state.equals(PostgresState.RUNNING.text())) {
                begun = true;
                interrupted &= !state.equals(PostgresState.CREATING_REPLICA.text());
                return null;
            }
            if (!begun && poll < POLLS_BEFORE_START_MAX) {
                return null;
            }
            // A member whose clone failed also returns to running, with its old data.
            if (facts.report().alarms().stream().anyMatch(a -> a.is(AlarmCode.REINIT_FAILED))) {
                return Results.failed(
                        Reason.FAILED,
                        Changed.MAYBE,
                        "Failed: reinitialize for member "
                                + facts.name()
                                + ": "
                                + facts.report().alarm());
            }
            return interrupted
                    ? unknown(
                            facts,
                            "it is running, but its agent was unreachable meanwhile; check its log")
                    : Results.done("Reinitialize is completed on: " + facts.name());
        }

        private static OperationResult unknown(MemberFacts facts, String reason) {
            return Results.unknown(
                    Reason.UNREACHABLE,
                    Changed.MAYBE,
                    "The result of reinitialize for member "
                            + facts.name()
                            + " is unknown: "
                            + reason);
        }
    }
}
