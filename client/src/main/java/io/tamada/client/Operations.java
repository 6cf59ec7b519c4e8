package io.tamada.client;

import io.tamada.client.internal.ClusterAccess;
import io.tamada.client.internal.ClusterRoleChange;
import io.tamada.client.internal.ConfigWait;
import io.tamada.client.internal.GroupView;
import io.tamada.client.internal.LeaderChange;
import io.tamada.client.internal.MemberOperations;
import io.tamada.client.internal.PauseSwitch;
import io.tamada.client.internal.Reinitialization;
import io.tamada.client.internal.RestartOrder;
import io.tamada.client.internal.Results;
import io.tamada.client.internal.RollingRestart;
import io.tamada.client.internal.StoreServerRemoval;
import io.tamada.client.internal.config.ConfigChange;
import io.tamada.client.internal.config.ConfigEdit;
import io.tamada.client.internal.config.ConfigReview;
import io.tamada.client.internal.upgrade.MajorUpgrade;
import io.tamada.ha.dcs.StoreServers;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Versioned;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/// Prepares operations, for a program that shows what will happen and asks before it does.
///
/// ```java
/// Operation<List<RestartStep>> restart = cluster.prepare().rollingRestart(options);
/// if (confirmed(restart.plan())) {
///     OperationResult result = restart.run();
/// }
/// ```
///
/// No method changes anything. Each throws [ClientException.InvalidRequest] if the request is
/// invalid in the current state. The methods of [ClusterClient] with the same names describe the
/// effects.
public final class Operations {
    private final ClusterAccess access;

    Operations(ClusterAccess access) {
        this.access = access;
    }

    /// Prepares a switchover from the leader of this snapshot. It is refused if the leader has
    /// changed since. [Operation#start()] does not wait if the request has to go through the DCS.
    public Operation<ClusterSnapshot> switchover(ClusterSnapshot seen, SwitchoverRequest request) {
        LeaderChange change = new LeaderChange(access, seen.fromDcs());
        change.validate(request);
        return new Operation<>(
                seen,
                () -> change.request(request),
                sent -> request.at() == null ? change.await(sent, change.named(request)) : sent);
    }

    /// Prepares a failover to a member of this snapshot. [Operation#start()] does not wait if the
    /// request has to go through the DCS.
    public Operation<ClusterSnapshot> failover(ClusterSnapshot seen, String candidate) {
        LeaderChange change = new LeaderChange(access, seen.fromDcs());
        change.requireCandidate("failover", candidate);
        return new Operation<>(
                seen, () -> change.failover(candidate), sent -> change.await(sent, candidate));
    }

    /// Prepares the cancellation of a scheduled switchover.
    public Operation<ClusterSnapshot> cancelSwitchover() {
        GroupView view = access.dcs().read();
        return new Operation<>(new ClusterSnapshot(view), new LeaderChange(access, view)::cancel);
    }

    /// Prepares a pause. [Operation#start()] does not wait until the members have applied it.
    public Operation<ClusterSnapshot> pause() {
        return pause(new PauseSwitch(access, true), () -> {});
    }

    /// Prepares the end of a pause. [Operation#start()] does not wait until the members have
    /// applied it.
    ///
    /// @param splitBrainRisk runs after a warning that a primary may be running without its agent,
    ///   and cancels the operation by throwing
    public Operation<ClusterSnapshot> resume(Runnable splitBrainRisk) {
        return pause(new PauseSwitch(access, false), splitBrainRisk);
    }

    private Operation<ClusterSnapshot> pause(PauseSwitch change, Runnable splitBrainRisk) {
        GroupView view = access.dcs().read();
        change.validate(view);
        return new Operation<>(
                new ClusterSnapshot(view),
                () -> change.request(view, splitBrainRisk),
                requested -> requested.isSuccess() ? change.await(view) : requested);
    }

    /// Prepares a change of the dynamic configuration. It is stored whatever the check has found,
    /// unless it is empty or the configuration was modified concurrently. The request is invalid if
    /// a member that is to try it does not accept this client's credentials.
    public Operation<ConfigCheck> editConfig(
            UnaryOperator<ConfigDocument> change, ConfigTrial trial) {
        ConfigEdit edit = new ConfigEdit(access.dcs());
        Versioned<ConfigDocument> stored = edit.read();
        ConfigDocument after = change.apply(stored.value());
        ConfigReview review = new ConfigReview(access, new ConfigChange(stored.value(), after));
        ConfigCheck check =
                switch (trial) {
                    case NONE -> review.here();
                    case IF_NEEDED -> review.whereNeeded();
                    case ALWAYS -> review.admittedEverywhere();
                };
        return new Operation<>(check, () -> edit.write(stored, after));
    }

    /// Prepares a reload of a member's configuration file.
    public Operation<MemberStatus> reload(MemberStatus member) {
        Duration loopWait = access.dcs().read().settings().timings().loopWait();
        return new Operation<>(member, () -> new MemberOperations(access).reload(member, loopWait));
    }

    /// Prepares restarts in place. Immediate ones stop at the first member that fails to start. The
    /// progress listener gets each member's result, and the operation has the worst. The plan has
    /// the members in their order; a standby may restart before and after its primary. It follows
    /// from their pending restarts, so this call first waits for members that have not applied the
    /// configuration yet.
    public Operation<List<MemberStatus>> restart(
            List<ClusterSnapshot> seen, Predicate<MemberStatus> chosen, RestartRequest restart) {
        MemberOperations members = new MemberOperations(access);
        MemberOperations.RestartCall call = members.request(restart.options, restart.startTimeout);
        List<GroupView> groups = seen.stream().map(ClusterSnapshot::fromDcs).toList();
        if (restart.options.at() != null) {
            List<MemberStatus> all =
                    groups.stream()
                            .flatMap(group -> group.members().stream())
                            .filter(chosen)
                            .toList();
            return new Operation<>(
                    all, () -> members.schedule(all, call, restart.replacesScheduled));
        }
        boolean pendingOnly = restart.options.pendingOnly();
        ConfigWait wait =
                ConfigWait.await(access, groups, chosen, m -> pendingOnly && !m.isRestartPending());
        wait.warn();
        List<RestartOrder> order =
                wait.members().stream().flatMap(group -> RestartOrder.of(group).stream()).toList();
        return new Operation<>(
                order.stream().map(RestartOrder::member).toList(),
                () -> members.restartInOrder(order, call),
                result ->
                        pendingOnly && result.isSuccess()
                                ? Results.worse(wait.result(), result)
                                : result);
    }

    /// Prepares the cancellation of a member's scheduled restart.
    public Operation<MemberStatus> cancelRestart(MemberStatus member) {
        return new Operation<>(member, () -> new MemberOperations(access).cancelRestart(member));
    }

    /// Prepares a rolling restart, once the members have applied the configuration. It is invalid
    /// if it remains unknown whether a member needs a restart.
    public Operation<List<RestartStep>> rollingRestart(RollingRestartOptions options) {
        RollingRestart restart = new RollingRestart(access, options);
        List<RestartStep> steps = restart.plan();
        return new Operation<>(steps, () -> restart.run(steps));
    }

    /// Prepares new clones of standbys. [Operation#start()] does not wait for the clones. The
    /// progress listener gets each member's result, and the operation has the worst.
    public Operation<List<MemberStatus>> reinitialize(
            List<MemberStatus> standbys, ReinitRequest request) {
        List<MemberStatus> chosen = List.copyOf(standbys);
        Reinitialization reinitialization = new Reinitialization(access);
        List<MemberStatus> begun = new ArrayList<>();
        return new Operation<>(
                chosen,
                () -> {
                    OperationResult worst = new OperationResult(Outcome.DONE, "");
                    for (MemberStatus member : chosen) {
                        OperationResult one =
                                reinitialization.begin(
                                        member,
                                        request.force,
                                        request.fromLeader,
                                        request.cancelsTask);
                        if (one.isSuccess()) {
                            begun.add(member);
                        }
                        worst = Results.worse(worst, one);
                    }
                    return worst;
                },
                requested -> {
                    OperationResult ended = reinitialization.await(begun);
                    return requested.isSuccess() ? ended : Results.worse(ended, requested);
                });
    }

    /// Prepares the conversion to a standby cluster. [Operation#start()] does not wait for the
    /// standby leader.
    public Operation<ClusterSnapshot> demoteCluster(StandbySource source) {
        return changeRole(new ClusterRoleChange(access, ClusterRoleChange.section(source, access)));
    }

    /// Prepares the promotion of a standby cluster. [Operation#start()] does not wait for the
    /// primary.
    public Operation<ClusterSnapshot> promoteCluster() {
        return changeRole(new ClusterRoleChange(access, null));
    }

    private Operation<ClusterSnapshot> changeRole(ClusterRoleChange change) {
        GroupView view = access.dcs().read();
        MemberStatus leader = change.validate(view);
        return new Operation<>(
                new ClusterSnapshot(view),
                () -> change.request(leader),
                requested -> requested.isSuccess() ? change.await(leader.name()) : requested);
    }

    /// Has every member check itself for a major upgrade. The operation is invalid if the plan is
    /// not possible, or if the cluster changes meanwhile.
    public Operation<UpgradeCheck> upgrade(UpgradeOptions options) {
        MajorUpgrade upgrade = new MajorUpgrade(access);
        UpgradePlan plan = upgrade.check(options);
        return new Operation<>(new UpgradeCheck(plan, upgrade.hasSchemaErrors()), upgrade::start);
    }

    /// Prepares the rollback of a major upgrade. The plan names the member whose old data replaces
    /// what the new version has written. If it is empty, the rollback discards nothing, or is
    /// invalid by the time it runs.
    ///
    /// @param assumeStopped whether the servers of absent members are known to be stopped
    public Operation<Optional<String>> rollBackUpgrade(boolean assumeStopped) {
        MajorUpgrade upgrade = new MajorUpgrade(access, assumeStopped);
        Optional<String> successor = upgrade.checkRollback();
        return new Operation<>(successor, () -> upgrade.rollBack(successor.isPresent()));
    }

    /// Prepares the end of a major upgrade. If that gives up a rollback, the plan names the member
    /// that takes over with its upgraded data, and what the old version has written since is
    /// discarded.
    ///
    /// @param assumeStopped whether the servers of absent members are known to be stopped
    public Operation<Optional<String>> finishUpgrade(boolean assumeStopped) {
        MajorUpgrade upgrade = new MajorUpgrade(access, assumeStopped);
        return new Operation<>(upgrade.checkFinish(), upgrade::finish);
    }

    /// Prepares the removal of a failed voter from an embedded DCS. The plan has all voters.
    ///
    /// @param address as [ClusterClient#storeServers()] lists it
    public Operation<List<StoreServers.Server>> removeStoreServer(String address) {
        StoreServerRemoval removal = new StoreServerRemoval(access, address);
        return new Operation<>(removal.validate(), removal::run);
    }

    /// Prepares the deletion of all keys of the cluster, or of one Citus group, from the DCS. The
    /// PostgreSQL data is not changed, and running members create their keys again.
    public Operation<ClusterSnapshot> removeCluster() {
        return new Operation<>(
                new ClusterSnapshot(access.dcs().read()),
                () ->
                        switch (access.dcs().deleteAll()) {
                            case WriteResult.Applied _ -> new OperationResult(Outcome.DONE, "");
                            case WriteResult.Refused(String reason) ->
                                    new OperationResult(
                                            Outcome.REFUSED,
                                            "The DCS rejected the request: " + reason);
                            case WriteResult.Unknown(String problem) ->
                                    new OperationResult(
                                            Outcome.UNKNOWN,
                                            "The DCS did not confirm the removal (%s); check with 'tamadactl list'"
                                                    .formatted(problem));
                        });
    }
}
