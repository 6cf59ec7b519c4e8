package io.tamada.client.internal;

import io.tamada.client.OperationResult;
import io.tamada.client.Outcome;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PostgresState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Replaces the data of standbys with a new clone.
public record Reinitialization(ClusterAccess access) {

    private static final Duration POLL = Duration.ofSeconds(2);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(60);

    /// A day.
    private static final int POLLS_MAX = 43_200;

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
                ? new OperationResult(
                        Outcome.ACCEPTED, "Success: reinitialize for member " + member.name())
                : MemberOperations.failed("reinitialize", member, reply);
    }

    /// Whether the request was refused because another task is running. Patroni's API has only this
    /// text for it.
    public static boolean isBusy(OperationResult result) {
        return result.message().endsWith(" already in progress)");
    }

    /// @return the worst result
    public OperationResult await(List<MemberStatus> started) {
        List<MemberStatus> waiting = new ArrayList<>(started);
        Set<MemberStatus> begun = new HashSet<>();
        OperationResult worst = new OperationResult(Outcome.DONE, "Reinitialize is completed");
        for (int poll = 0; !waiting.isEmpty() && poll < POLLS_MAX; poll++) {
            if (!access.progress().showsWaiting()) {
                access.progress()
                        .step(
                                "Waiting for reinitialize to complete on: "
                                        + ClusterAccess.names(waiting));
            }
            if (!access.pauses().pause(POLL)) {
                break;
            }
            List<String> works = new ArrayList<>();
            for (MemberFacts facts : access.facts(waiting)) {
                String state = facts.state();
                works.add(facts.name() + ": " + (facts.work() == null ? state : facts.work()));
                if (state.equals(PostgresState.RUNNING.text())
                        && (begun.contains(facts.member()) || poll >= POLLS_BEFORE_START_MAX)) {
                    waiting.remove(facts.member());
                    OperationResult end = end(facts);
                    access.progress().step(end.message());
                    worst = end.isSuccess() ? worst : end;
                } else if (!state.isEmpty() && !state.equals(PostgresState.RUNNING.text())) {
                    begun.add(facts.member());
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
                : new OperationResult(
                        Outcome.UNKNOWN,
                        "Reinitialize is still in progress on: " + ClusterAccess.names(waiting));
    }

    /// A member whose clone failed also returns to running, with its old data.
    private static OperationResult end(MemberFacts facts) {
        return facts.alarms().stream().anyMatch(a -> a.is(AlarmCode.REINIT_FAILED))
                ? new OperationResult(
                        Outcome.REFUSED,
                        "Failed: reinitialize for member " + facts.name() + ": " + facts.alarm())
                : new OperationResult(
                        Outcome.DONE, "Reinitialize is completed on: " + facts.name());
    }
}
