package io.tamada.client.internal;

import io.tamada.client.Changed;
import io.tamada.client.ClientException.InvalidRequest;
import io.tamada.client.ClientException.Unavailable;
import io.tamada.client.OperationResult;
import io.tamada.client.Outcome;
import io.tamada.client.Reason;
import io.tamada.client.RestartOptions;
import io.tamada.client.RestartStep;
import io.tamada.client.RollingRestartOptions;
import io.tamada.client.SwitchoverRequest;
import io.tamada.dcs.health.MemberReport;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.internal.Errors;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// Executes a [RollingPlan]. It keeps no state: the remaining steps are derived from the members.
public record RollingRestart(ClusterAccess access, RollingRestartOptions options) {

    private static final Duration POLL = Duration.ofMillis(250);

    /// @throws InvalidRequest when it would be refused
    public List<RestartStep> plan() {
        MemberOperations.requireVersion(options.olderThan());
        awaitConfig();
        GroupView view = access.dcs().read();
        List<MemberStatus> needed = new ArrayList<>();
        Iterator<MemberReport> reports = access.reports(view.members()).iterator();
        for (MemberStatus member : view.members()) {
            MemberReport report = reports.next();
            if (report.problem() != null) {
                throw new InvalidRequest(
                        Reason.UNREACHABLE,
                        "Member %s is unreachable: %s".formatted(member.name(), report.problem()));
            }
            if (options.all() || needsRestart(member, report)) {
                needed.add(member);
            }
        }
        return new RollingPlan(view, needed).steps();
    }

    private void awaitConfig() {
        ConfigWait wait =
                ConfigWait.await(
                        access,
                        List.of(access.dcs().read()),
                        _ -> true,
                        member -> !options.all() && !member.isRestartPending());
        if (!options.all() && !wait.result().isSuccess()) {
            throw new InvalidRequest(
                    Reason.NOT_READY,
                    wait.result().message()
                            + "; it is unknown which members need a restart, so none was restarted");
        }
        wait.warn();
    }

    private boolean needsRestart(MemberStatus member, MemberReport report) {
        String version = options.olderThan();
        return member.isRestartPending()
                || report.flag("pending_restart")
                || (version != null && report.serverVersion() < versionNumber(version))
                || (report.isTamada() && isOutdated(member));
    }

    /// Returns 170002 for `17.2`, and 90624 for `9.6.24`.
    private static long versionNumber(String dotted) {
        long[] parts = Arrays.stream(dotted.split("\\.", -1)).mapToLong(Long::parseLong).toArray();
        return parts[0] * 10_000 + (parts.length == 2 ? parts[1] : parts[1] * 100 + parts[2]);
    }

    private boolean isOutdated(MemberStatus member) {
        // A record could not show whether the field is null, or the member's release lacks it.
        Map<String, ?> live = access.api().get(member, "live").report().document();
        if (live.get("server_outdated") instanceof Boolean outdated) {
            return outdated;
        }
        if (live.containsKey("server_outdated")) {
            throw new InvalidRequest(
                    Reason.UNSUPPORTED,
                    "Member %s does not know whether its PostgreSQL binaries have changed, so none was restarted. Restart all members instead"
                            .formatted(member.name()));
        }
        return false;
    }

    public OperationResult run(List<RestartStep> steps) {
        for (int i = 0; i < steps.size(); i++) {
            RestartStep step = steps.get(i);
            access.progress().step("[%d/%d] %s".formatted(i + 1, steps.size(), step));
            OperationResult result = attempt(step);
            if (result.outcome() != Outcome.DONE) {
                OperationResult stopped =
                        Results.of(
                                result.isSuccess() ? Outcome.UNKNOWN : result.outcome(),
                                result.isSuccess() ? Reason.UNREACHABLE : result.reason(),
                                i > 0 ? Changed.YES : result.changed(),
                                "Rolling restart stopped at %s: %s. Fix the cause and run it again to continue"
                                        .formatted(step.member(), result.message()));
                // Not repeatable after a change: a second call would skip a member that has
                // restarted but not recovered.
                return result.changed() == Changed.NO && !options.all()
                        ? Results.repeatable(stopped)
                        : stopped;
            }
        }
        return steps.isEmpty()
                ? Results.already("No member needs a restart")
                : Results.done("Rolling restart is complete");
    }

    /// Takes a step, and converts its exceptions into a result. An exception would hide what the
    /// earlier steps have changed.
    private OperationResult attempt(RestartStep step) {
        try {
            return takeStep(step);
        } catch (InvalidRequest e) {
            return Results.refused(e);
        } catch (Unavailable e) {
            return Results.unconfirmed(Errors.text(e));
        }
    }

    private OperationResult takeStep(RestartStep step) {
        GroupView view = access.dcs().read();
        MemberStatus member = view.view().member(MemberName.of(step.member()));
        if (member == null
                || view.isLeader(member) == (step.action() == RestartStep.Action.RESTART_STANDBY)) {
            return Results.refused(
                    Reason.CONFLICT, "it has left the cluster, or the leader has changed");
        }
        OperationResult result =
                switch (step.action()) {
                    case SWITCHOVER -> switchover();
                    case RESTART_STANDBY -> restartStandby(member);
                    case RESTART_LEADER -> restart(member);
                };
        if (result.outcome() != Outcome.DONE) {
            return result;
        }
        boolean back = step.action() == RestartStep.Action.RESTART_LEADER || awaitCaughtUp(member);
        if (back && awaitPublished(member)) {
            return result;
        }
        String late = "it did not recover within " + options.timeout().toSeconds() + " s";
        return Results.failed(
                Reason.TIMED_OUT,
                Changed.YES,
                access.dcs().limit().hasPassed() ? CallTimeout.EXPIRED_MESSAGE : late);
    }

    private OperationResult restartStandby(MemberStatus member) {
        if (!awaitCaughtUp(member)) {
            return Results.refused(Reason.NOT_READY, "it did not catch up with the leader");
        }
        // After a restart of the leader, the other standbys take a moment to show that they stream.
        Supplier<RollingPlan> now = () -> new RollingPlan(access.dcs().read(), List.of(member));
        if (!access.await(
                "Waiting for a standby that can replace " + member.name(),
                options.timeout(),
                POLL,
                () -> now.get().isDispensable(member))) {
            now.get().requireReplacement(member);
        }
        return restart(member);
    }

    private OperationResult restart(MemberStatus member) {
        MemberOperations operations = new MemberOperations(access);
        return operations.restart(member, operations.request(RestartOptions.NOW, null));
    }

    /// Waits for a candidate, and switches over. A standby that has just restarted takes a moment
    /// to become synchronous again.
    private OperationResult switchover() {
        SwitchoverRequest request = SwitchoverRequest.toBest();
        Supplier<LeaderChange> change = () -> new LeaderChange(access, access.dcs().read());
        boolean _ =
                access.await(
                        "Waiting for a candidate",
                        options.timeout(),
                        POLL,
                        () -> change.get().check(request).isPossible());
        LeaderChange now = change.get();
        FailoverRequest switchover = now.toFailoverRequest(request);
        return now.await(now.send(switchover), switchover);
    }

    /// Waits until the standby has the leader's current WAL. A delayed standby need not have
    /// replayed it.
    private boolean awaitCaughtUp(MemberStatus standby) {
        MemberStatus leader = access.dcs().read().leader();
        Lsn end = leader == null ? Lsn.ZERO : access.report(leader).position();
        return access.await(
                "Waiting until " + standby.name() + " streams and has caught up",
                options.timeout(),
                POLL,
                () -> {
                    MemberReport report = access.report(standby);
                    Lsn has = standby.tags().noFailover() ? report.position() : report.replayed();
                    boolean follows =
                            standby.tags().noStream()
                                    || ("streaming".equals(report.replicationState())
                                            && !has.isBefore(end));
                    return report.state().equals(PostgresState.RUNNING.text()) && follows;
                });
    }

    /// Waits until the DCS shows the member as running, because the next step is based on the DCS.
    private boolean awaitPublished(MemberStatus member) {
        return access.await(
                "Waiting until the DCS shows " + member.name() + " running",
                options.timeout(),
                POLL,
                () -> {
                    GroupView view = access.dcs().read();
                    MemberStatus now = view.view().member(member.name());
                    return now != null
                            && now.isRunning()
                            && (view.isLeader(now)
                                    || now.tags().noStream()
                                    || "streaming".equals(now.replicationState()));
                });
    }
}
