package io.tamada.client.internal;

import io.tamada.client.Changed;
import io.tamada.client.OperationResult;
import io.tamada.client.Reason;
import io.tamada.ha.model.MemberStatus;
import io.tamada.operations.protocol.OperationStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Replaces the data of standbys with a new clone. An instance serves one operation.
public final class Reinitialization {

    private static final Duration POLL = Duration.ofSeconds(1);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration WAIT_MAX = Duration.ofDays(1);

    private final ClusterAccess access;
    private final boolean fromLeader;
    private final Predicate<MemberStatus> cancelsTask;

    /// The clones that have been accepted, and are not known to have ended.
    private final List<CloneProgress> runningClones = new ArrayList<>();

    private OperationResult worst = Results.unchanged("Reinitialize is completed");

    /// @param cancelsTask decides whether to repeat a request with `force` if the member is busy
    ///   with another task
    public Reinitialization(
            ClusterAccess access, boolean fromLeader, Predicate<MemberStatus> cancelsTask) {
        this.access = access;
        this.fromLeader = fromLeader;
        this.cancelsTask = cancelsTask;
    }

    /// Requests the reinitializations, reports each response to the progress listener, and returns
    /// the worst.
    ///
    /// @param force cancels a member's running task
    public OperationResult begin(List<MemberStatus> members, boolean force) {
        OperationResult all = Results.unchanged("");
        for (MemberStatus member : members) {
            all = Results.worse(all, begin(member, force));
        }
        return all;
    }

    private OperationResult begin(MemberStatus member, boolean force) {
        OperationResult result = request(member, force);
        access.progress().step(result.message());
        return !force && result.reason() == Reason.BUSY && cancelsTask.test(member)
                ? begin(member, true)
                : result;
    }

    private OperationResult request(MemberStatus member, boolean force) {
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("force", force);
        body.put("from_leader", fromLeader);
        String path = member.software() == null ? "reinitialize" : "reinitialize?track=true";
        RestReply reply = access.api().call(member, "POST", path, body, REQUEST_TIMEOUT);
        if (reply.statusOrZero() != 200) {
            return new MemberOperations(access).failed("reinitialize", member, reply);
        }
        OperationStatus.Id id = reply.read(OperationStatus.Id.class);
        runningClones.add(new CloneProgress(access, member, id == null ? null : id.operation()));
        return Results.accepted("Success: reinitialize for member " + member.name());
    }

    /// Waits for the clones that have begun, and returns the worst result.
    ///
    /// @param requested the result of [#begin(List, boolean)]
    public OperationResult await(OperationResult requested) {
        announce();
        if (!access.await(this::progressText, WAIT_MAX, POLL, this::haveEnded)) {
            worst =
                    Results.unknown(
                            Reason.TIMED_OUT,
                            Changed.YES,
                            "Reinitialize is still in progress on: " + names());
        }
        return requested.isSuccess()
                ? Results.after(requested.changed(), worst)
                : Results.worse(worst, requested);
    }

    private boolean haveEnded() {
        List<CloneProgress> asked = List.copyOf(runningClones);
        List<CloneProgress.ClonePoll> answers = MemberApi.concurrently(asked, CloneProgress::poll);
        for (int i = 0; i < asked.size(); i++) {
            OperationResult end = asked.get(i).update(answers.get(i));
            if (end != null) {
                runningClones.remove(asked.get(i));
                access.progress().step(end.message());
                worst = end.isSuccess() ? worst : end;
            }
        }
        if (runningClones.size() < asked.size()) {
            announce();
        }
        return runningClones.isEmpty();
    }

    private void announce() {
        if (!runningClones.isEmpty()) {
            access.progress().step("Waiting for reinitialize to complete on: " + names());
        }
    }

    private String names() {
        return ClusterAccess.names(runningClones.stream().map(CloneProgress::member).toList());
    }

    private String progressText() {
        return runningClones.stream().map(CloneProgress::work).collect(Collectors.joining("; "))
                + " (Ctrl-C does not cancel the operation)";
    }
}
