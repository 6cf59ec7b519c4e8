package io.tamada.client.internal;

import io.tamada.client.ClientException.InvalidRequest;
import io.tamada.client.Reason;
import io.tamada.client.RestartStep;
import io.tamada.client.RestartStep.Action;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PendingRestart;
import io.tamada.operations.plan.internal.LeaderChangePlan;
import io.tamada.operations.plan.internal.MemberPlans;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/// Computes the steps of a rolling restart.
///
/// For some parameters, such as `max_connections`, a standby must not have a lower value than its
/// primary. So the standbys restart first when such a parameter is raised. When one is lowered, the
/// leader restarts first, and in place, because a promoted standby would still have the old value.
/// If other changes are pending too, the standbys restart both before and after the leader, so that
/// those changes are tried on them first.
///
/// @param needed the members that have to restart
public record RollingPlan(GroupView view, List<MemberStatus> needed) {

    /// @throws InvalidRequest if the cluster is not healthy enough for a rolling restart
    List<RestartStep> steps() {
        if (view.leader() == null) {
            throw new InvalidRequest(Reason.NO_LEADER, LeaderChangePlan.NO_LEADER.message());
        }
        if (needed.isEmpty()) {
            return List.of();
        }
        requireHealthy();
        standbys().forEach(this::requireReplacement);
        return order(MemberStatus::pendingRestart);
    }

    /// Returns the steps for changes that are not pending yet, whatever the health of the cluster.
    ///
    /// @param restarts by member name
    public static List<RestartStep> order(GroupView view, Map<String, PendingRestart> restarts) {
        List<MemberStatus> needed =
                view.members().stream()
                        .filter(m -> restarts.containsKey(m.name().value()))
                        .toList();
        return new RollingPlan(view, needed)
                .order(m -> restarts.getOrDefault(m.name().value(), PendingRestart.NONE));
    }

    /// Returns the standbys to restart. The asynchronous ones come first, so that they can then
    /// replace a synchronous one.
    private List<MemberStatus> standbys() {
        return needed.stream()
                .filter(m -> !view.isLeader(m))
                .sorted(Comparator.comparing(this::isSynchronous))
                .toList();
    }

    private List<RestartStep> order(Function<MemberStatus, PendingRestart> pending) {
        MemberStatus leader = view.leader();
        List<MemberStatus> standbys = standbys();
        List<RestartStep> restarts =
                standbys.stream().map(m -> step(Action.RESTART_STANDBY, m)).toList();
        if (leader == null || !needed.contains(leader)) {
            return restarts;
        }
        boolean lowers = pending.apply(leader).lowersSharedLimit();
        boolean inPlace = lowers || view.candidates(null).isEmpty();
        List<RestartStep> steps = new ArrayList<>();
        if (!lowers
                || standbys.stream().map(pending).anyMatch(PendingRestart::needsStandbysFirst)) {
            steps.addAll(restarts);
        }
        steps.add(step(inPlace ? Action.RESTART_LEADER : Action.SWITCHOVER, leader));
        if (lowers) {
            steps.addAll(restarts);
        }
        return List.copyOf(steps);
    }

    private static RestartStep step(Action action, MemberStatus member) {
        return new RestartStep(action, member.name().value());
    }

    private void requireHealthy() {
        if (view.settings().paused()) {
            throw new InvalidRequest(
                    Reason.PAUSED,
                    "The cluster is paused; resume it, or restart the members one by one");
        }
        for (MemberStatus member : view.members()) {
            if (!member.isRunning()) {
                throw new InvalidRequest(
                        Reason.NOT_READY,
                        "Member %s is '%s'; repair it first, so that only one member is down at a time"
                                .formatted(member.name(), member.state()));
            }
        }
    }

    private boolean isSynchronous(MemberStatus member) {
        return view.settings().replication().isSynchronous()
                && view.view().sync().value().lists(member.name());
    }

    /// Returns whether the standby can be stopped: it is asynchronous, or another member can
    /// replace it as the synchronous standby.
    boolean isDispensable(MemberStatus standby) {
        return !isSynchronous(standby)
                || MemberPlans.hasReplacement(List.of(standby), view.view(), view.settings());
    }

    /// @throws InvalidRequest unless it is [dispensable][#isDispensable]
    void requireReplacement(MemberStatus standby) {
        if (!isDispensable(standby)) {
            throw new InvalidRequest(
                    Reason.MEMBER_NEEDED,
                    "%s is the last synchronous standby and no other member can replace it; add a standby, or restart it by name and accept the time without a synchronous standby"
                            .formatted(standby.name()));
        }
    }
}
