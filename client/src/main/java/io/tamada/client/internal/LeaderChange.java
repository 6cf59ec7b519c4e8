package io.tamada.client.internal;

import io.tamada.client.Changed;
import io.tamada.client.ClientException.InvalidRequest;
import io.tamada.client.ClientException.Unavailable;
import io.tamada.client.OperationResult;
import io.tamada.client.Outcome;
import io.tamada.client.Reason;
import io.tamada.client.SwitchoverCheck;
import io.tamada.client.SwitchoverRequest;
import io.tamada.client.Verdict;
import io.tamada.dcs.JsonException;
import io.tamada.dcs.internal.Timestamps;
import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.limits.SwitchoverWait;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.FailoverRequest.Switchover;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.model.internal.Sites;
import io.tamada.operations.journal.AbandonedRequests;
import io.tamada.operations.journal.JournalRecord;
import io.tamada.operations.plan.internal.LeaderChangePlan;
import io.tamada.operations.plan.internal.LeaderChangeWatch;
import io.tamada.operations.plan.internal.Plan;
import io.tamada.operations.protocol.ErrorCode;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Sends a switchover or failover, and follows it to its end.
///
/// @param view the cluster as the caller saw it; the leader refuses a switchover if it has changed
///   since
public record LeaderChange(ClusterAccess access, GroupView view) {

    /// A member responds to the request within twice this time, or twice `loop_wait` if that is
    /// longer.
    private static final Duration LOOP_WAIT_MIN = Duration.ofSeconds(10);

    private static final Duration SLACK = Duration.ofSeconds(30);
    private static final int JOURNAL_ENTRIES = 20;

    private MemberStatus published(MemberName name) {
        MemberStatus member = view.view().member(name);
        return member == null ? MemberStatus.builder(name).build() : member;
    }

    private static @Nullable String site(SwitchoverRequest request) {
        return request.candidate() == null ? null : Sites.named(request.candidate());
    }

    /// Returns whether an immediate request is already fulfilled, because its candidate is the
    /// running leader. A request for a site is fulfilled if the leader is in that site and no other
    /// candidate is.
    ///
    /// @throws InvalidRequest if that member holds the leader key, but may be about to lose it
    public boolean isAlreadyFulfilled(SwitchoverRequest request) {
        MemberStatus leader = view.leader();
        String site = site(request);
        if (leader == null
                || request.at() != null
                || !(site == null
                        ? leader.name().value().equals(request.candidate())
                        : site.equals(leader.site()) && view.candidates(site).isEmpty())) {
            return false;
        }
        Versioned<FailoverRequest> pending = view.view().failover();
        if (pending != null && !pending.value().isScheduled()) {
            throw new InvalidRequest(Reason.BUSY, alreadyLeaderMessage());
        }
        MemberRole role =
                view.settings().isStandbyCluster() ? MemberRole.STANDBY_LEADER : MemberRole.PRIMARY;
        if (!leader.isRunning() || leader.knownRole().orElse(null) != role) {
            throw new InvalidRequest(Reason.NOT_READY, alreadyLeaderMessage());
        }
        // Ask the leader itself, because the keys of a failed host remain until they expire.
        if (access.report(leader).problem() != null) {
            throw new InvalidRequest(
                    Reason.UNREACHABLE, alreadyLeaderMessage() + ", but is unreachable");
        }
        return true;
    }

    /// @throws InvalidRequest if the caller's view is outdated
    public void requireSameLeader() {
        if (!Objects.equals(access.dcs().read().leaderName(), view.leaderName())) {
            throw new InvalidRequest(
                    Reason.CONFLICT, view.leaderName() + " is no longer the leader");
        }
    }

    public String alreadyLeaderMessage() {
        return "Member %s is already the leader of cluster %s"
                .formatted(view.leaderName(), access.dcs().name());
    }

    /// Converts the request to the value of the failover key.
    ///
    /// @throws InvalidRequest if there is no leader, or the maximum gap is invalid
    public FailoverRequest toFailoverRequest(SwitchoverRequest request) {
        MemberName leader = view.leaderName();
        if (leader == null) {
            throw new InvalidRequest(Reason.NO_LEADER, LeaderChangePlan.NO_LEADER.message());
        }
        Duration gap = request.maxGap();
        if (gap != null && gap.toSeconds() < 1) {
            throw new InvalidRequest(
                    Reason.INVALID_REQUEST,
                    access.dcs().inputNames().maxGap() + " must be at least 1 second");
        }
        OffsetDateTime at = request.at();
        return new Switchover(
                leader,
                request.candidate() == null ? null : ClusterAccess.name(request.candidate()),
                at == null
                        ? null
                        : new FailoverRequest.Schedule(Timestamps.iso(at), at.toInstant()),
                gap);
    }

    public SwitchoverCheck check(SwitchoverRequest request) {
        if (isAlreadyFulfilled(request)) {
            return new SwitchoverCheck(
                    List.of(Verdict.ok("cluster", alreadyLeaderMessage())),
                    String.valueOf(view.leaderName()),
                    Duration.ZERO);
        }
        FailoverRequest now =
                toFailoverRequest(
                        new SwitchoverRequest(request.candidate(), null, request.maxGap()));
        return SwitchoverDryRun.of(access.survey(view, _ -> true), now, access.dcs().readLatency());
    }

    /// Returns the result of a check that has found a switchover impossible.
    public static SwitchoverCheck impossible(String reason) {
        return new SwitchoverCheck(
                List.of(Verdict.problem("cluster", reason, "")), null, Duration.ZERO);
    }

    /// If the plan is a refusal that Patroni's leader would make, returns it with the status and
    /// text that `patronictl` would get. Returns null for any other plan.
    public static @Nullable OperationResult patroniRefusal(Plan plan) {
        if (!(plan instanceof Plan.Refused(ErrorCode code, String message, var patroni))
                || patroni == null
                || !patroni.isRelayed()) {
            return null;
        }
        String more = message.equals(patroni.text()) ? "" : "\n" + message;
        return Results.refused(
                Refusal.reason(code), patroni.status() + ", " + patroni.text() + more);
    }

    /// Sends a request that has been planned. It does not wait beyond the member's response.
    public OperationResult send(FailoverRequest request) {
        Map<String, Object> body = new LinkedHashMap<>();
        if (request.site() != null) {
            body.put("site", request.site());
        } else if (request.target() != null) {
            body.put("candidate", request.target().value());
        }
        Duration timeout = timeout();
        MemberStatus asked;
        switch (request) {
            case FailoverRequest.Failover(MemberName candidate) ->
                    asked = Objects.requireNonNullElse(view.leader(), published(candidate));
            case Switchover(MemberName leader, _, var at, Duration gap) -> {
                asked = published(leader);
                body.put("leader", leader.value());
                if (at != null) {
                    body.put("scheduled_at", at.text());
                }
                if (gap != null) {
                    body.put("max_gap", gap.toSeconds());
                }
                timeout =
                        timeout.plus(gap == null ? Duration.ZERO : gap)
                                .plus(SwitchoverWait.of(gap));
            }
        }
        String action = LeaderChangePlan.action(request);
        Instant sent = access.time().wall();
        RestReply reply = access.api().call(asked, "POST", action, body, timeout);
        if (reply.statusOrZero() == 501 && request instanceof Switchover) {
            // Old Patroni versions have only the /failover endpoint.
            reply = access.api().call(asked, "POST", "failover", body, timeout);
        }
        return switch (reply) {
            case RestReply.Answered(int status, String text, _)
                    when status == 200 || status == 202 ->
                    status == 200 ? Results.done(text) : Results.accepted(text);
            case RestReply.Answered answer when Refusal.code(answer) == ErrorCode.FAILED ->
                    Refusal.of(reply, reply.details() + reason(asked, sent));
            // The request may be in progress; also writing the key could change the leader twice.
            case RestReply.Answered _, RestReply.NoResponse _ -> Refusal.of(reply, reply.details());
            case RestReply.Unreachable(String problem) -> writeDirectly(action, problem, request);
        };
    }

    /// Waits until an immediate request has ended, and checks its result. The response alone is not
    /// enough: a request that was written to the DCS has not been processed yet, a member may
    /// respond before the end, and it reports success even if a member other than the candidate has
    /// become the leader.
    public OperationResult await(OperationResult sent, FailoverRequest request) {
        if (request.isScheduled() || sent.outcome() == Outcome.REFUSED) {
            return sent;
        }
        try {
            if (sent.outcome() != Outcome.DONE) {
                return follow(sent, request);
            }
            MemberName leader = access.dcs().read().leaderName();
            return leader == null || leader.equals(view.leaderName())
                    ? sent
                    : ended(sent.message(), leader, request);
        } catch (Unavailable e) {
            return sent.outcome() == Outcome.ACCEPTED
                    ? Results.unconfirmed(sent.message() + "\n" + Errors.text(e))
                    : sent;
        }
    }

    private OperationResult follow(OperationResult sent, FailoverRequest request) {
        Instant since = access.time().wall();
        LeaderChangeWatch watch = new LeaderChangeWatch(request, view.leaderName());
        boolean accepted = sent.outcome() == Outcome.ACCEPTED;
        // A request that was never seen in the DCS may still arrive there.
        if (!accepted && watch.hasEnded(access.dcs().read().view()) && watch.successor() == null) {
            return sent;
        }
        if (!access.await(
                "Waiting for the new leader",
                SwitchoverWait.OUTCOME_TIMEOUT,
                Duration.ofSeconds(1),
                () -> watch.hasEnded(access.dcs().read().view()))) {
            return Results.unknown(
                    Reason.TIMED_OUT,
                    Changed.MAYBE,
                    sent.message()
                            + "\nThe request is still pending in the DCS, or the new leader is not running yet");
        }
        String message = (accepted ? sent.message() + "\n" : "") + watch.message();
        MemberName successor = watch.successor();
        if (successor != null) {
            return ended(message, successor, request);
        }
        MemberStatus decider = LeaderChangeWatch.decider(access.dcs().read().view(), request);
        return Results.failed(
                Reason.FAILED,
                Changed.MAYBE,
                message + (decider == null ? "" : reason(decider, since)));
    }

    private static OperationResult ended(
            String message, MemberName leader, FailoverRequest request) {
        return request.target() == null || leader.equals(request.target())
                ? Results.done(message)
                : Results.failed(Reason.FAILED, Changed.YES, message + "\nThe leader is " + leader);
    }

    private Duration timeout() {
        Duration loopWait = view.settings().timings().loopWait();
        return (loopWait.compareTo(LOOP_WAIT_MIN) > 0 ? loopWait : LOOP_WAIT_MIN)
                .multipliedBy(2)
                .plus(SLACK);
    }

    /// Returns why the request was abandoned; empty if that is unknown. The response contains no
    /// reason, but the journal of a Tamada member does.
    private String reason(MemberStatus member, Instant requested) {
        RestReply reply = access.api().get(member, "journal?limit=" + JOURNAL_ENTRIES);
        if (!(reply instanceof RestReply.Answered(int status, String body, _)) || status != 200) {
            return "";
        }
        try {
            List<JournalRecord> journal = JournalRecord.parse(member.name().value(), body);
            String reason = AbandonedRequests.reason(journal, requested);
            return reason == null ? "" : "\nReason: " + reason;
        } catch (JsonException e) {
            access.progress().warning("could not read the journal of " + member.name());
            return "";
        }
    }

    private OperationResult writeDirectly(String action, String problem, FailoverRequest request) {
        access.progress().warning(problem);
        String fallback = "Could not %s using Patroni api, falling back to DCS".formatted(action);
        return switch (access.dcs()
                .write(new DcsEntry.Failover(request), Precondition.whatever())) {
            case WriteResult.Applied _ ->
                    Results.accepted(fallback + "\nInitialized " + action + " from DCS");
            case WriteResult.Refused(String reason) -> {
                var lost = Results.refused(Reason.DCS_REJECTED, fallback + ": " + reason);
                access.progress().unanswered(lost);
                yield lost;
            }
            case WriteResult.Unknown(String why) -> Results.unconfirmed(fallback + ": " + why);
        };
    }

    /// Cancels the switchover that is scheduled.
    public OperationResult cancel() {
        Versioned<FailoverRequest> asked = Objects.requireNonNull(view.view().failover());
        for (MemberStatus member : view.leaderFirst()) {
            RestReply reply =
                    access.api().call(member, "DELETE", "switchover", null, MemberApi.SHORT);
            if (!(reply instanceof RestReply.Answered(int status, String body, _))) {
                if (reply instanceof RestReply.NoResponse && access.dcs().limit().hasPassed()) {
                    return Refusal.of(reply, reply.details());
                }
                access.progress().warning(reply.details());
            } else if (status == 200 || status == 404) {
                return status == 200 ? Results.done("Success: " + body) : Results.already(body);
            } else {
                access.progress()
                        .step(
                                "Failed: member=%s, status_code=%d, (%s)"
                                        .formatted(member.name(), status, body));
            }
        }
        access.progress()
                .warning(
                        "no member could cancel the request, so it is removed from the DCS directly");
        return switch (access.dcs()
                .write(new DcsEntry.Failover(null), Precondition.at(asked.revision()))) {
            case WriteResult.Applied _ -> Results.done("");
            case WriteResult.Refused(String reason) ->
                    throw new InvalidRequest(
                            asked.equals(access.dcs().read().view().failover())
                                    ? Reason.DCS_REJECTED
                                    : Reason.CONFLICT,
                            "The DCS refused the change, so the request was not cancelled ("
                                    + reason
                                    + ")");
            case WriteResult.Unknown(String problem) ->
                    Results.unconfirmed("change", problem, "list");
        };
    }
}
