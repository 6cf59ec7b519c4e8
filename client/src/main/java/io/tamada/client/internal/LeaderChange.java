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
import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.dcs.internal.Timestamps;
import io.tamada.dcs.peer.ErrorCode;
import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.limits.SwitchoverWait;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.model.internal.Sites;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Switchover and failover.
///
/// @param view the cluster as the caller saw it; the leader refuses a switchover if it has changed
///   since
public record LeaderChange(ClusterAccess access, GroupView view) {

    /// The member responds within twice the greater of this and `loop_wait`.
    private static final Duration ROUND = Duration.ofSeconds(10);

    private static final Duration SLACK = Duration.ofSeconds(30);
    private static final int JOURNAL_ENTRIES = 20;

    /// @throws InvalidRequest if the cluster has no leader
    private MemberStatus leader() {
        MemberName name = view.leaderName();
        if (name == null) {
            throw new InvalidRequest(Reason.NO_LEADER, "This cluster has no leader");
        }
        return published(name);
    }

    private MemberStatus published(MemberName name) {
        MemberStatus member = view.view().member(name);
        return member == null ? MemberStatus.builder(name).build() : member;
    }

    /// @param site null for all sites
    private List<String> candidates(String action, @Nullable String site) {
        if (view.candidates(null).isEmpty()) {
            throw new InvalidRequest(
                    Reason.NO_CANDIDATE, "No candidates found to %s to".formatted(action));
        }
        List<String> names = view.candidates(site);
        if (names.isEmpty()) {
            throw new InvalidRequest(
                    Reason.NO_CANDIDATE,
                    "No candidates found to %s to in site %s".formatted(action, site));
        }
        return names;
    }

    private static @Nullable String site(SwitchoverRequest request) {
        return request.candidate() == null ? null : Sites.named(request.candidate());
    }

    /// Returns whether the member that an immediate request names serves as the leader. For a site,
    /// it must be the only candidate there.
    ///
    /// @throws InvalidRequest if that member holds the leader key, but may be about to lose it
    public boolean hasLeader(SwitchoverRequest request) {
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
        if (pending != null && !isScheduled(pending.value())) {
            throw new InvalidRequest(Reason.BUSY, leadsAlready());
        }
        MemberRole role =
                view.settings().isStandbyCluster() ? MemberRole.STANDBY_LEADER : MemberRole.PRIMARY;
        if (!leader.isRunning() || leader.knownRole().orElse(null) != role) {
            throw new InvalidRequest(Reason.NOT_READY, leadsAlready());
        }
        // The keys of a lost host remain until they expire.
        if (!access.facts(leader).answered()) {
            throw new InvalidRequest(Reason.UNREACHABLE, leadsAlready() + ", but is unreachable");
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

    public String leadsAlready() {
        return "Member %s is already the leader of cluster %s"
                .formatted(view.leaderName(), access.dcs().name());
    }

    private static boolean isScheduled(FailoverRequest request) {
        return request instanceof FailoverRequest.Switchover(_, _, var at, _) && at != null;
    }

    /// @param name null for any
    public void requireCandidate(String action, @Nullable String name) {
        List<String> candidates = candidates(action, null);
        if (name != null && !candidates.contains(name)) {
            if (name.equals(String.valueOf(view.leaderName()))) {
                throw new InvalidRequest(Reason.IS_LEADER, leadsAlready());
            }
            throw new InvalidRequest(
                    view.members().stream().anyMatch(m -> m.name().value().equals(name))
                            ? Reason.INVALID_REQUEST
                            : Reason.NO_SUCH_MEMBER,
                    "Member %s does not exist in cluster %s or is tagged as nofailover"
                            .formatted(name, access.dcs().name()));
        }
    }

    /// @throws InvalidRequest if the request is invalid
    public void validate(SwitchoverRequest request) {
        MemberStatus leader = leader();
        Duration gap = request.maxGap();
        if (gap != null && gap.toSeconds() < 1) {
            throw new InvalidRequest(
                    Reason.INVALID_REQUEST,
                    access.dcs().inputNames().maxGap() + " must be at least 1 second");
        }
        if (gap != null) {
            requireTamada(access.facts(leader));
        }
        if (site(request) == null) {
            requireCandidate("switchover", request.candidate());
        } else {
            var _ = candidates("switchover", site(request));
            // A leader that does not know sites would switch over to any member.
            if (leader.site() == null) {
                throw new InvalidRequest(
                        Reason.UNSUPPORTED,
                        "The leader %s has no site; name a candidate instead"
                                .formatted(leader.name()));
            }
        }
        if (request.at() != null && view.settings().paused()) {
            throw new InvalidRequest(
                    Reason.PAUSED, "Can't schedule switchover in the paused state");
        }
    }

    /// Patroni would ignore the limit.
    private void requireTamada(MemberFacts leader) {
        if (!leader.answered()) {
            throw new InvalidRequest(
                    Reason.UNREACHABLE, "The leader is unreachable: " + leader.report().problem());
        }
        if (!leader.report().isTamada()) {
            throw new InvalidRequest(
                    Reason.UNSUPPORTED,
                    "%s: the leader %s runs %s, which does not support it"
                            .formatted(
                                    access.dcs().inputNames().maxGap(),
                                    leader.name(),
                                    leader.agent()));
        }
    }

    public SwitchoverCheck check(SwitchoverRequest request) {
        if (hasLeader(request)) {
            return new SwitchoverCheck(
                    List.of(new Verdict(Verdict.Level.OK, "cluster", leadsAlready(), "")),
                    String.valueOf(view.leaderName()),
                    Duration.ZERO);
        }
        validate(request);
        String site = site(request);
        MemberName successor = site == null ? successor(request) : null;
        List<MemberStatus> asked =
                view.members().stream()
                        .filter(m -> site == null || site.equals(m.site()))
                        .filter(m ->
                                !view.isLeader(m)
                                        && (successor == null || m.name().equals(successor)))
                        .toList();
        return new SwitchoverDryRun(
                        view,
                        access.facts(leader()),
                        access.facts(asked),
                        successor,
                        access.dcs().readLatency(),
                        access.dcs().inputNames())
                .result();
    }

    private static @Nullable MemberName successor(SwitchoverRequest request) {
        return request.candidate() == null ? null : MemberName.of(request.candidate());
    }

    OperationResult switchover(SwitchoverRequest request) {
        validate(request);
        return request(request);
    }

    /// Sends a request that has been validated.
    public OperationResult request(SwitchoverRequest request) {
        MemberStatus leader = leader();
        OffsetDateTime at = request.at();
        Duration gap = request.maxGap();
        Map<String, Object> body = new LinkedHashMap<>();
        String site = site(request);
        if (site != null) {
            body.put("site", site);
        } else if (request.candidate() != null) {
            body.put("candidate", request.candidate());
        }
        body.put("leader", leader.name().value());
        if (at != null) {
            body.put("scheduled_at", Timestamps.iso(at));
        }
        if (gap != null) {
            body.put("max_gap", gap.toSeconds());
        }
        Duration timeout =
                timeout().plus(gap == null ? Duration.ZERO : gap).plus(SwitchoverWait.of(gap));
        RestReply reply = access.api().call(leader, "POST", "switchover", body, timeout);
        if (reply instanceof RestReply.Answered(int status, _, _) && status == 501) {
            // Old Patroni versions have only the /failover endpoint.
            reply = access.api().call(leader, "POST", "failover", body, timeout);
        }
        FailoverRequest.Schedule schedule =
                at == null
                        ? null
                        : new FailoverRequest.Schedule(Timestamps.iso(at), at.toInstant());
        return result(
                "switchover",
                leader,
                reply,
                new FailoverRequest.Switchover(leader.name(), successor(request), schedule, gap));
    }

    /// Sends the request for a candidate that has been validated.
    public OperationResult failover(String candidate) {
        MemberName name = MemberName.of(candidate);
        MemberStatus asked = Objects.requireNonNullElse(view.leader(), published(name));
        RestReply reply =
                access.api()
                        .call(asked, "POST", "failover", Map.of("candidate", candidate), timeout());
        return result("failover", asked, reply, new FailoverRequest.Failover(name));
    }

    /// Returns the member that a request names; null if it leaves the choice to the cluster.
    public @Nullable String named(SwitchoverRequest request) {
        return site(request) == null ? request.candidate() : null;
    }

    /// Follows an immediate request to its end. One in the DCS has not been looked at yet, and a
    /// member reports success also if the leader is another than the candidate.
    public OperationResult await(OperationResult sent, @Nullable String candidate) {
        try {
            return sent.isSuccess() ? ending(sent, candidate) : sent;
        } catch (Unavailable e) {
            return sent.outcome() == Outcome.DONE
                    ? sent
                    : Results.unknown(
                            Reason.DCS_UNAVAILABLE,
                            Changed.MAYBE,
                            sent.message() + "\n" + Errors.text(e));
        }
    }

    private OperationResult ending(OperationResult sent, @Nullable String candidate) {
        boolean inDcs = sent.outcome() == Outcome.ACCEPTED;
        Duration timeout = timeout().plus(view.settings().timings().ttl());
        if (inDcs
                && !access.await(
                        "Waiting for the new leader",
                        timeout,
                        Duration.ofSeconds(1),
                        this::hasEnded)) {
            return Results.unknown(
                    Reason.TIMED_OUT,
                    Changed.MAYBE,
                    sent.message()
                            + "\nThe request is still in the DCS, or the cluster has no leader");
        }
        MemberName leader = access.dcs().read().leaderName();
        boolean missed =
                leader != null
                        && !leader.value().equals(candidate)
                        && (leader.equals(view.leaderName()) ? inDcs : candidate != null);
        return missed
                ? Results.failed(
                        Reason.FAILED,
                        Objects.equals(leader, view.leaderName()) ? Changed.MAYBE : Changed.YES,
                        sent.message() + "\nThe leader is " + leader)
                : Results.done(sent.message());
    }

    private boolean hasEnded() {
        GroupView now = access.dcs().read();
        return now.view().failover() == null && now.leaderName() != null;
    }

    private Duration timeout() {
        Duration loopWait = view.settings().timings().loopWait();
        return (loopWait.compareTo(ROUND) > 0 ? loopWait : ROUND).multipliedBy(2).plus(SLACK);
    }

    /// @param direct is written to the DCS if the member is unreachable
    private OperationResult result(
            String action, MemberStatus asked, RestReply reply, FailoverRequest direct) {
        return switch (reply) {
            case RestReply.Answered(int status, String text, _)
                    when status == 200 || status == 202 ->
                    status == 200 ? Results.done(text) : Results.accepted(text);
            case RestReply.Answered _ ->
                    Refusal.of(
                            reply,
                            reply.details()
                                    + (Refusal.code(reply) == ErrorCode.FAILED
                                            ? reason(asked)
                                            : ""));
            // The request may be in progress; also writing the key could change the leader twice.
            case RestReply.NoResponse _ -> Refusal.of(reply, reply.details());
            case RestReply.Unreachable(String problem) -> writeDirectly(action, problem, direct);
        };
    }

    /// The response contains no reason, but the journal of a Tamada leader does.
    private String reason(MemberStatus leader) {
        try {
            if (access.api().get(leader, "journal?limit=" + JOURNAL_ENTRIES)
                            instanceof RestReply.Answered(int status, String body, _)
                    && status == 200
                    && Json.parse(body) instanceof List<?> entries) {
                for (Object entry : entries.reversed()) {
                    if (entry instanceof Map<?, ?> fields
                            && "clear_request".equals(fields.get("rule"))) {
                        List<?> because =
                                fields.get("because") instanceof List<?> list ? list : List.of();
                        return "\nReason: "
                                + fields.get("decision")
                                + because.stream()
                                        .map(line -> "\n    " + line)
                                        .collect(Collectors.joining());
                    }
                }
            }
        } catch (JsonException e) {
            access.progress().warning("could not read the journal of the leader");
        }
        return "";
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

    public boolean hasScheduled() {
        Versioned<FailoverRequest> asked = view.view().failover();
        return asked != null && isScheduled(asked.value());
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
        access.progress().warning("no member has cancelled it, so it is removed from the DCS");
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
                    Results.unconfirmed(
                            "The DCS did not confirm the change ("
                                    + problem
                                    + "); check with 'tamadactl list'");
        };
    }
}
