package io.tamada.rest.endpoint;

import io.tamada.dcs.peer.ErrorCode;
import io.tamada.ha.HaNode;
import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.health.internal.Eligibility;
import io.tamada.ha.limits.SwitchoverWait;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.LeaderKey;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.time.Deadline;
import io.tamada.rest.endpoint.SwitchoverRequests.Action;
import io.tamada.rest.endpoint.SwitchoverRequests.Candidates;
import io.tamada.rest.endpoint.SwitchoverRequests.Parsed;
import io.tamada.rest.http.Request;
import io.tamada.rest.http.Response;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Handles switchover and failover: validates the request, writes it to the DCS, and waits for the
/// result.
final class SwitchoverEndpoint {

    private static final Duration PEER_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /// The timeout for the result is twice this value, or twice `loop_wait` if that is longer.
    private static final long WAIT_SECONDS_MIN = 10;

    private final HaNode node;
    private final StoreCommands store;

    SwitchoverEndpoint(HaNode node, StoreCommands store) {
        this.node = node;
        this.store = store;
    }

    Response switchover(Request request) throws InterruptedException {
        return post(Action.SWITCHOVER, request);
    }

    Response failover(Request request) throws InterruptedException {
        return post(Action.FAILOVER, request);
    }

    private Response post(Action action, Request request) throws InterruptedException {
        return switch (Bodies.required(request)) {
            case Bodies.Body.Bad(Response answer) -> answer;
            case Bodies.Body.Given(var body) ->
                    switch (store.read()) {
                        case ReadResult.Unknown(String problem) ->
                                StoreCommands.unreachable(problem);
                        case ReadResult.Seen(ClusterView view) -> understood(action, body, view);
                    };
        };
    }

    private Response understood(Action action, Map<String, @Nullable Object> body, ClusterView view)
            throws InterruptedException {
        ClusterSettings settings = settings(view);
        return switch (SwitchoverRequests.parse(
                action, body, settings.paused(), node.time().wall())) {
            case Parsed.Refused(int status, ErrorCode code, String text) ->
                    Response.error(status, code, text);
            case Parsed.Asked asked -> asked(asked, view, settings);
        };
    }

    private ClusterSettings settings(ClusterView view) {
        Versioned<ConfigDocument> config = view.config();
        return config == null ? node.status().settings() : ClusterSettings.of(config.value());
    }

    private Response asked(Parsed.Asked asked, ClusterView view, ClusterSettings settings)
            throws InterruptedException {
        if (asked.at() == null) {
            Response impossible = impossible(asked, view, settings);
            if (impossible != null) {
                return impossible;
            }
        }
        Semaphore hints = new Semaphore(0);
        try (Subscription _ = node.store().watch(_ -> hints.release())) {
            return switch (store.write(
                    new DcsEntry.Failover(asked.toStore()), Precondition.whatever())) {
                case WriteResult.Applied _ ->
                        asked.at() != null
                                ? Response.text(202, "Switchover scheduled")
                                : result(asked, holder(view), settings, hints);
                case WriteResult.Refused _ ->
                        Response.error(
                                503,
                                ErrorCode.DCS_REJECTED,
                                "failed to write failover key into DCS");
                case WriteResult.Unknown(String problem) -> StoreCommands.uncertain(problem);
            };
        }
    }

    /// Returns the refusal of a request that is not possible, or null.
    private @Nullable Response impossible(
            Parsed.Asked asked, ClusterView view, ClusterSettings settings)
            throws InterruptedException {
        return switch (SwitchoverRequests.candidates(asked, view, settings)) {
            case Candidates.Impossible(ErrorCode code, String text) ->
                    Response.error(412, code, text);
            case Candidates.Found(List<MemberStatus> members) ->
                    anyIsFit(asked.toStore(), members, Eligibility.of(view, settings))
                            ? null
                            : Response.error(
                                    412,
                                    ErrorCode.NO_CANDIDATE,
                                    SwitchoverRequests.impossible(
                                            asked, "no good candidates have been found"));
        };
    }

    private boolean anyIsFit(FailoverRequest request, List<MemberStatus> members, Eligibility rules)
            throws InterruptedException {
        List<Peer> peers =
                members.stream()
                        .filter(m -> m.apiUrl() != null)
                        .map(m -> new Peer(m.name(), String.valueOf(m.apiUrl())))
                        .toList();
        return node.peers().ask(peers, Deadline.after(node.time(), PEER_TIMEOUT)).values().stream()
                .anyMatch(answer ->
                        answer instanceof PeerAnswer.Answered a && rules.admits(request, a));
    }

    private static @Nullable MemberName holder(ClusterView view) {
        return view.leader() instanceof LeaderKey.HeldBy(var name, _, _) ? name : null;
    }

    /// Polls until a new leader serves, the request is removed from the DCS, or the timeout
    /// expires.
    private Response result(
            Parsed.Asked asked,
            @Nullable MemberName before,
            ClusterSettings settings,
            Semaphore hints)
            throws InterruptedException {
        long seconds = 2 * Math.max(WAIT_SECONDS_MIN, settings.timings().loopWait().toSeconds());
        if (asked.maxGap() != null) {
            seconds += asked.maxGap().toSeconds();
        }
        Deadline by = Deadline.after(node.time(), Duration.ofSeconds(seconds));
        Deadline begun = Deadline.after(node.time(), SwitchoverWait.of(asked.maxGap()));
        boolean moved = false;
        while (!by.hasPassed()) {
            long atMost = Math.min(by.remaining().toMillis(), POLL_INTERVAL.toMillis());
            if (hints.tryAcquire(atMost, TimeUnit.MILLISECONDS)) {
                hints.drainPermits();
            }
            if (store.read() instanceof ReadResult.Seen(ClusterView view)) {
                moved |= holder(view) != null && !Objects.equals(holder(view), before);
                Response response = judged(asked, before, view, moved);
                if (response != null) {
                    return response;
                }
                // The time does not count while the primary waits for the standbys' replay.
                if (asked.action() == Action.SWITCHOVER
                        && !moved
                        && serves(view.leaderMember())
                        && !begun.hasPassed()) {
                    by = Deadline.after(node.time(), Duration.ofSeconds(seconds));
                }
            }
        }
        return Response.error(
                503,
                ErrorCode.RESULT_UNKNOWN,
                asked.action().title()
                        + " status unknown after "
                        + seconds
                        + " seconds; operation may still be in progress");
    }

    /// The leader key alone proves nothing: its new holder may fail to promote and give it back.
    ///
    /// @param moved whether another member has held the key since the request
    private static @Nullable Response judged(
            Parsed.Asked asked, @Nullable MemberName before, ClusterView view, boolean moved) {
        MemberName now = holder(view);
        if (now != null && !now.equals(before)) {
            if (!serves(view.leaderMember())) {
                return null;
            }
            MemberName candidate = asked.candidate();
            return Response.text(
                    200,
                    candidate == null || candidate.equals(now)
                            ? asked.action().succeeded(now)
                            : asked.action().wonByOther(now, candidate));
        }
        return view.failover() == null && (now != null || !moved)
                ? Response.error(503, ErrorCode.FAILED, asked.action().title() + " failed")
                : null;
    }

    private static boolean serves(@Nullable MemberStatus member) {
        return member != null
                && member.isRunning()
                && member.knownRole()
                        .filter(role ->
                                role == MemberRole.PRIMARY || role == MemberRole.STANDBY_LEADER)
                        .isPresent();
    }

    /// Cancels a scheduled switchover.
    Response cancel(Request request) throws InterruptedException {
        return switch (store.read()) {
            case ReadResult.Unknown(String problem) -> StoreCommands.unreachable(problem);
            case ReadResult.Seen(ClusterView view)
                    when view.failover() != null
                            && view.failover().value() instanceof FailoverRequest.Switchover s
                            && s.scheduledAt() != null ->
                    cancel(view.failover());
            case ReadResult.Seen _ ->
                    Response.error(404, ErrorCode.NOTHING_TO_DO, "no switchover is scheduled");
        };
    }

    private Response cancel(Versioned<FailoverRequest> scheduled) throws InterruptedException {
        return switch (store.write(
                new DcsEntry.Failover(null), Precondition.at(scheduled.revision()))) {
            case WriteResult.Applied _ -> Response.text(200, "scheduled switchover deleted");
            case WriteResult.Refused(String reason) ->
                    store.refused("scheduled switchover", scheduled, ClusterView::failover, reason);
            case WriteResult.Unknown(String problem) -> StoreCommands.uncertain(problem);
        };
    }
}
