package io.tamada.client.internal;

import io.tamada.client.ClientException.InvalidRequest;
import io.tamada.client.OperationResult;
import io.tamada.client.Outcome;
import io.tamada.client.Reason;
import io.tamada.client.RestartOptions;
import io.tamada.dcs.health.MemberReport;
import io.tamada.dcs.internal.Timestamps;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.ScheduledRestart;
import io.tamada.ha.model.internal.Values;
import io.tamada.operations.health.RestartOrder;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Restarts and reloads members. The messages are those of `patronictl`.
public record MemberOperations(ClusterAccess access) {

    private static final Pattern VERSION = Pattern.compile("[1-9]\\d+\\.\\d+|\\d\\.\\d+\\.\\d+");

    /// The time that a restart may need in addition to the startup timeout: for the checkpoint, the
    /// shutdown and replacing a synchronous standby.
    private static final Duration SLACK = Duration.ofMinutes(10);

    /// After this time a standby is restarted even if it has not caught up.
    private static final Duration REPLAY_TIMEOUT = Duration.ofMinutes(1);

    /// The response timeout of a reload. It is longer than the member itself waits for the result.
    private static final Duration RELOAD_TIMEOUT = Duration.ofSeconds(25);

    private static final OperationResult NOTHING_TO_RESTART =
            Results.already("No member was chosen");

    /// A validated restart.
    ///
    /// @param timeout the response timeout
    public record RestartCall(RestartOptions options, Map<String, Object> body, Duration timeout) {}

    static void requireVersion(@Nullable String version) {
        if (version != null && !VERSION.matcher(version).matches()) {
            throw new InvalidRequest(
                    Reason.INVALID_REQUEST,
                    "Invalid PostgreSQL version format: X.Y or X.Y.Z is accepted: " + version);
        }
    }

    /// @param startTimeout as in `30` or `5min`; null for `primary_start_timeout`
    public RestartCall request(RestartOptions options, @Nullable String startTimeout) {
        requireVersion(options.olderThan());
        ClusterSettings settings = access.dcs().read().settings();
        Map<String, Object> body = new LinkedHashMap<>();
        if (options.pendingOnly()) {
            body.put("restart_pending", true);
        }
        if (options.olderThan() != null) {
            body.put("postgres_version", options.olderThan());
        }
        if (options.at() != null) {
            body.put("schedule", Timestamps.iso(options.at()));
        }
        if (startTimeout != null) {
            body.put("timeout", startTimeout);
        }
        long seconds =
                Values.seconds(startTimeout).orElse(settings.primaryStartTimeout().toSeconds());
        return new RestartCall(
                options, body, options.at() != null ? MemberApi.SHORT : SLACK.plusSeconds(seconds));
    }

    public OperationResult restart(MemberStatus member, RestartCall request) {
        RestReply reply =
                access.api().call(member, "POST", "restart", request.body(), request.timeout());
        return switch (reply.statusOrZero()) {
            case 200 -> Results.done("Success: restart on member " + member.name());
            case 202 -> Results.accepted("Success: restart scheduled on member " + member.name());
            case 409 ->
                    Results.refused(
                            Reason.ALREADY_SCHEDULED,
                            "Failed: another restart is already scheduled on member "
                                    + member.name());
            default -> failed("restart", member, reply);
        };
    }

    /// Restarts members in place. Stops at the first one that fails to start, because the cause may
    /// affect the others too.
    public OperationResult restartInOrder(List<RestartOrder> entries, RestartCall request) {
        OperationResult worst = NOTHING_TO_RESTART;
        // The results so far for the members with pending changes: true if one has restarted.
        Set<Boolean> restartedWithChanges = new HashSet<>();
        List<RestartOrder> left = new ArrayList<>(entries);
        while (!left.isEmpty()) {
            RestartOrder entry = left.removeFirst();
            MemberStatus member = entry.member();
            if (member.isPrimary()
                    && member.isRestartPending()
                    && restartedWithChanges.equals(Set.of(false))) {
                String skipped =
                        "No standby has restarted with the pending changes. Not restarted: "
                                + member.name();
                access.progress().warning(skipped);
                return worst.isSuccess()
                        ? Results.worse(worst, Results.refused(Reason.INVALID_STATE, skipped))
                        : worst;
            }
            if (entry.restartedPrimary() != null) {
                awaitReplay(member, access.report(entry.restartedPrimary()).position());
            }
            OperationResult one = restart(member, request);
            access.progress().step(one.message());
            if (one.reason() == Reason.ALREADY_DONE) {
                one =
                        Results.already(
                                member.name()
                                        + " needs no restart, because it does not meet the conditions");
                access.progress().warning(one.message());
            }
            worst = Results.worse(worst, one);
            if (member.isRestartPending()) {
                restartedWithChanges.add(one.reason() == Reason.OK);
            }
            if (!one.isSuccess() && !left.isEmpty() && mayBeDown(member, one.outcome())) {
                String rest =
                        ClusterAccess.names(
                                left.stream().map(RestartOrder::member).distinct().toList());
                access.progress()
                        .warning(
                                "PostgreSQL on %s did not start again. Not restarted: %s"
                                        .formatted(member.name(), rest));
                break;
            }
        }
        return worst;
    }

    /// Schedules a restart on each member.
    ///
    /// @param replace whether to cancel a restart that is already scheduled
    public OperationResult schedule(
            List<MemberStatus> members, RestartCall request, boolean replace) {
        OperationResult worst = NOTHING_TO_RESTART;
        for (MemberStatus member : members) {
            if (replace) {
                worst = Results.after(cancelRestart(member).changed(), worst);
            }
            OperationResult one = restart(member, request);
            access.progress().step(one.message());
            if (one.reason() == Reason.ALREADY_SCHEDULED && isScheduled(member, request)) {
                one =
                        Results.already(
                                "That restart is already scheduled on member " + member.name());
                access.progress().warning(one.message());
            }
            worst = Results.worse(worst, one);
        }
        return worst;
    }

    private static boolean isScheduled(MemberStatus member, RestartCall request) {
        ScheduledRestart known = member.scheduledRestart();
        OffsetDateTime at = request.options().at();
        return known != null
                && at != null
                && Duration.between(known.at(), at.toInstant()).abs().toMillis() == 0
                && known.filter().role() == null
                && known.filter().onlyPending() == request.options().pendingOnly()
                && Objects.equals(known.filter().belowVersion(), request.options().olderThan());
    }

    private boolean mayBeDown(MemberStatus member, Outcome restart) {
        MemberReport report = access.report(member);
        return report.problem() != null
                ? restart == Outcome.UNKNOWN
                : member.isRunning() && !report.state().equals(PostgresState.RUNNING.text());
    }

    /// Waits until a standby has replayed the WAL up to this position. A standby learns from the
    /// WAL that its primary has lowered a parameter; if it restarted earlier, it would keep the old
    /// value.
    private void awaitReplay(MemberStatus standby, Lsn position) {
        boolean _ =
                position.isZero()
                        || access.await(
                                "Waiting until " + standby.name() + " has replayed the change",
                                REPLAY_TIMEOUT,
                                Duration.ofSeconds(1),
                                () -> !access.report(standby).replayed().isBefore(position));
    }

    public OperationResult cancelRestart(MemberStatus member) {
        RestReply reply = access.api().call(member, "DELETE", "restart", null, MemberApi.SHORT);
        String flushed = "Success: flush scheduled restart for member " + member.name();
        return switch (reply.statusOrZero()) {
            case 200 -> Results.done(flushed);
            case 404 -> Results.already(flushed);
            default -> failed("flush scheduled restart", member, reply);
        };
    }

    /// Reloads a member's configuration file. Patroni and release 0.6.0 only accept the request,
    /// and do not report its result.
    public OperationResult reload(MemberStatus member, Duration loopWait, boolean wait) {
        boolean awaited = wait && member.software() != null;
        String path = awaited ? "reload?wait=true" : "reload";
        RestReply reply = access.api().call(member, "POST", path, null, RELOAD_TIMEOUT);
        String received =
                "Reload request received for member %s and will be processed within %d seconds"
                        .formatted(member.name(), loopWait.toSeconds());
        if (reply instanceof RestReply.Answered(int status, String body, _) && status == 200) {
            return awaited
                    ? Results.done(received + "\n" + member.name() + ": " + body)
                    : Results.already("No changes to apply on member " + member.name());
        }
        return reply.statusOrZero() == 202
                ? Results.accepted(received)
                : failed("reload", member, reply);
    }

    OperationResult failed(String action, MemberStatus member, RestReply reply) {
        String start = "Failed: %s for member %s, ".formatted(action, member.name());
        if (reply instanceof RestReply.Answered(int status, String body, _)) {
            return Refusal.of(reply, start + "status code=%d, (%s)".formatted(status, body));
        }
        OperationResult result = Refusal.of(reply, start + "(" + reply.details() + ")");
        access.progress().unanswered(result);
        return result;
    }
}
