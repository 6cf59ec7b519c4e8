package io.tamada.client;

import io.tamada.client.internal.ClusterAccess;
import io.tamada.client.internal.ClusterRoleChange;
import io.tamada.client.internal.ConfigWait;
import io.tamada.client.internal.GroupView;
import io.tamada.client.internal.LeaderChange;
import io.tamada.client.internal.MemberOperations;
import io.tamada.client.internal.MemberRemoval;
import io.tamada.client.internal.MemberTagging;
import io.tamada.client.internal.PauseSwitch;
import io.tamada.client.internal.Refusal;
import io.tamada.client.internal.Reinitialization;
import io.tamada.client.internal.Results;
import io.tamada.client.internal.RollingRestart;
import io.tamada.client.internal.StoreServerRemoval;
import io.tamada.client.internal.config.ConfigEdit;
import io.tamada.client.internal.upgrade.MajorUpgrade;
import io.tamada.ha.dcs.StoreServers;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.operations.config.ConfigPlan;
import io.tamada.operations.health.HealthFacts;
import io.tamada.operations.health.RestartOrder;
import io.tamada.operations.plan.internal.ClusterPlans;
import io.tamada.operations.plan.internal.LeaderChangePlan;
import io.tamada.operations.plan.internal.MemberPlans;
import io.tamada.operations.plan.internal.Plan;
import io.tamada.operations.plan.internal.TagChange;
import io.tamada.operations.plan.internal.TagPlan;
import io.tamada.operations.plan.internal.TagRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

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
    /// Supplies the context of a call, after checking that the cluster exists.
    private final Supplier<ClusterAccess> calls;

    /// Supplies the context of a call without that check. It is for operations that need no
    /// cluster, such as removing a DCS server, or that make the check in their own first read.
    private final Supplier<ClusterAccess> dcsCalls;

    private final boolean showsPlans;

    /// @param calls supplies the context of a call, with its timeout
    /// @param shown whether the plans are shown to a user; if not, the members are not asked for
    ///   the details that only a user would need
    Operations(Supplier<ClusterAccess> calls, boolean shown) {
        this.showsPlans = shown;
        dcsCalls = calls;
        this.calls =
                () -> {
                    ClusterAccess access = calls.get();
                    access.dcs().requireCluster();
                    return access;
                };
    }

    /// Returns the operations for a call that has begun, and whose plans nobody sees.
    static Operations within(ClusterAccess call) {
        return new Operations(() -> call, false);
    }

    /// Prepares a switchover from the leader of this snapshot. It is refused if the leader has
    /// changed since. [Operation#start()] does not wait if the request has to go through the DCS.
    public Operation<ClusterSnapshot> switchover(ClusterSnapshot seen, SwitchoverRequest request) {
        ClusterAccess access = calls.get();
        LeaderChange change = new LeaderChange(access, seen.fromDcs());
        return change.isAlreadyFulfilled(request)
                ? leadsAlready(change, seen)
                : changeLeader(change, seen, change.toFailoverRequest(request));
    }

    /// Prepares a failover to a member of this snapshot. [Operation#start()] does not wait if the
    /// request has to go through the DCS.
    public Operation<ClusterSnapshot> failover(ClusterSnapshot seen, String candidate) {
        ClusterAccess access = calls.get();
        LeaderChange change = new LeaderChange(access, seen.fromDcs());
        return change.isAlreadyFulfilled(SwitchoverRequest.to(candidate))
                ? leadsAlready(change, seen)
                : changeLeader(
                        change, seen, new FailoverRequest.Failover(ClusterAccess.name(candidate)));
    }

    private static Operation<ClusterSnapshot> leadsAlready(
            LeaderChange change, ClusterSnapshot seen) {
        change.requireSameLeader();
        return Operation.already(change.access(), seen, change.alreadyLeaderMessage());
    }

    private Operation<ClusterSnapshot> changeLeader(
            LeaderChange change, ClusterSnapshot seen, FailoverRequest request) {
        ClusterAccess access = change.access();
        // Whether a switchover is possible depends on the leader's release.
        Predicate<MemberName> asked =
                name ->
                        showsPlans
                                || (request instanceof FailoverRequest.Switchover s
                                        && s.leader().equals(name));
        Function<GroupView, Plan> plan =
                view -> new LeaderChangePlan(access.survey(view, asked), request, false).plan();
        Plan first = plan.apply(change.view());
        OperationResult relayed = LeaderChange.patroniRefusal(first);
        return relayed != null
                ? new Operation<>(access, seen, () -> relayed)
                : new Operation<>(access, seen, () -> change.send(request))
                        .planned(first, () -> plan.apply(access.dcs().read()))
                        .then(sent -> change.await(sent, request))
                        .repeatable(request.isScheduled() || request.target() != null);
    }

    /// Prepares the cancellation of a scheduled switchover.
    public Operation<ClusterSnapshot> cancelSwitchover() {
        ClusterAccess access = calls.get();
        GroupView view = access.dcs().read();
        ClusterSnapshot seen = new ClusterSnapshot(view);
        LeaderChange change = new LeaderChange(access, view);
        return ClusterPlans.hasScheduledSwitchover(view.view())
                ? new Operation<>(access, seen, change::cancel).repeatable(true)
                : Operation.already(access, seen, "No pending scheduled switchover");
    }

    /// Prepares a pause. [Operation#start()] does not wait until the members have applied it.
    public Operation<ClusterSnapshot> pause() {
        return setPause(true, () -> {});
    }

    /// Prepares the end of a pause. [Operation#start()] does not wait until the members have
    /// applied it.
    ///
    /// @param splitBrainRisk runs after a warning that a primary may be running without its agent,
    ///   and cancels the operation by throwing
    public Operation<ClusterSnapshot> resume(Runnable splitBrainRisk) {
        return setPause(false, splitBrainRisk);
    }

    private Operation<ClusterSnapshot> setPause(boolean on, Runnable splitBrainRisk) {
        ClusterAccess access = calls.get();
        PauseSwitch change = new PauseSwitch(access, on);
        GroupView view = access.dcs().read();
        ClusterSnapshot seen = new ClusterSnapshot(view);
        String already = on ? "Cluster is already paused" : "Cluster is not paused";
        Operation<ClusterSnapshot> operation =
                view.settings().paused() == on
                        ? Operation.already(access, seen, already)
                        : new Operation<>(access, seen, () -> change.request(view, splitBrainRisk));
        return operation
                .then(sent -> sent.isSuccess() ? change.await(view, sent) : sent)
                .repeatable(true);
    }

    /// Prepares a change of the dynamic configuration. The request is invalid if the result is
    /// empty or too large, or if a member that is to try it does not accept this client's
    /// credentials.
    ///
    /// By running the operation, the caller accepts the problems in its plan. The change is then
    /// checked again. The result is a [Reason#CONFLICT] if that check finds something new: another
    /// problem, the end of synchronous replication, or another member that overrides the change.
    public Operation<ConfigCheck> editConfig(
            UnaryOperator<ConfigDocument> change, ConfigTrial trial) {
        ClusterAccess access = dcsCalls.get();
        ConfigEdit edit = new ConfigEdit(access, trial);
        ConfigPlan plan = edit.prepare(change);
        return new Operation<>(access, edit.check(plan), () -> edit.store(plan));
    }

    /// Prepares a reload of a member's configuration file.
    public Operation<MemberStatus> reload(MemberStatus member) {
        return reload(member, true);
    }

    /// Prepares a reload whose result is not awaited, as with `patronictl`.
    public Operation<MemberStatus> requestReload(MemberStatus member) {
        return reload(member, false);
    }

    private Operation<MemberStatus> reload(MemberStatus member, boolean wait) {
        ClusterAccess access = calls.get();
        MemberOperations members = new MemberOperations(access);
        Duration loopWait = access.dcs().read().settings().timings().loopWait();
        return new Operation<>(access, member, () -> members.reload(member, loopWait, wait))
                .repeatable(true);
    }

    /// Prepares restarts in place. Immediate restarts stop at the first member that fails to start.
    /// The progress listener gets each member's result, and the operation returns the worst.
    ///
    /// The plan lists the members in the order of their restarts; a standby may restart both before
    /// and after its primary. The order depends on the pending restarts, so this call first waits
    /// for members that have not applied the configuration yet.
    public Operation<List<MemberStatus>> restart(
            List<ClusterSnapshot> seen, Predicate<MemberStatus> chosen, RestartRequest restart) {
        ClusterAccess access = calls.get();
        MemberOperations members = new MemberOperations(access);
        MemberOperations.RestartCall call =
                members.request(restart.options(), restart.startTimeout());
        List<GroupView> groups = seen.stream().map(ClusterSnapshot::fromDcs).toList();
        boolean scheduled = restart.options().at() != null;
        List<MemberStatus> all =
                groups.stream().flatMap(group -> group.members().stream()).filter(chosen).toList();
        Supplier<Plan> plan =
                () ->
                        access.plan(
                                all,
                                showsPlans,
                                (facts, names) -> MemberPlans.restart(facts, names, scheduled));
        if (scheduled) {
            boolean replace = restart.replacesScheduled();
            return new Operation<>(access, all, () -> members.schedule(all, call, replace))
                    .planned(plan.get(), plan)
                    .repeatable(true);
        }
        boolean pendingOnly = restart.options().pendingOnly();
        ConfigWait wait =
                ConfigWait.await(access, groups, chosen, m -> pendingOnly && !m.isRestartPending());
        wait.warn();
        List<RestartOrder> order =
                wait.members().stream().flatMap(group -> RestartOrder.of(group).stream()).toList();
        return new Operation<>(
                        access,
                        order.stream().map(RestartOrder::member).toList(),
                        () -> members.restartInOrder(order, call))
                .planned(plan.get(), plan)
                .then(result ->
                        pendingOnly && result.isSuccess()
                                ? Results.worse(wait.result(), result)
                                : result)
                .repeatable(pendingOnly);
    }

    /// Prepares the cancellation of a member's scheduled restart.
    public Operation<MemberStatus> cancelRestart(MemberStatus member) {
        ClusterAccess access = calls.get();
        return new Operation<>(
                        access, member, () -> new MemberOperations(access).cancelRestart(member))
                .repeatable(true);
    }

    /// Prepares a rolling restart, once the members have applied the configuration. It is invalid
    /// if it remains unknown whether a member needs a restart. If other steps are needed by the
    /// time it runs, nothing is changed, and the result has [Reason#CONFLICT].
    public Operation<List<RestartStep>> rollingRestart(RollingRestartOptions options) {
        ClusterAccess access = calls.get();
        RollingRestart restart = new RollingRestart(access, options);
        List<RestartStep> steps = restart.plan();
        return new Operation<>(access, steps, () -> restart.run(steps))
                .planned(planWithExactSteps(steps), () -> planWithExactSteps(restart.plan()));
    }

    /// Returns a plan that stays valid only while the steps are exactly the same. Even the loss of
    /// a step invalidates it, because the confirmed step would otherwise be taken needlessly.
    private static Plan planWithExactSteps(List<RestartStep> steps) {
        return new Plan.Ready(List.of(), List.of(), List.of(steps.toString()));
    }

    /// Prepares the reinitialization of standbys. [Operation#start()] does not wait for the clones.
    /// The progress listener gets each member's result, and the operation returns the worst.
    public Operation<List<MemberStatus>> reinitialize(
            List<MemberStatus> standbys, ReinitRequest request) {
        ClusterAccess access = calls.get();
        List<MemberStatus> chosen = List.copyOf(standbys);
        Reinitialization clones =
                new Reinitialization(access, request.fromLeader, request.cancelsTask);
        Supplier<Plan> plan = () -> access.plan(chosen, showsPlans, MemberPlans::reinitialize);
        return new Operation<>(access, chosen, () -> clones.begin(chosen, request.force))
                .planned(plan.get(), plan)
                .then(clones::await);
    }

    /// Prepares the conversion to a standby cluster. [Operation#start()] does not wait for the
    /// standby leader.
    public Operation<ClusterSnapshot> demoteCluster(StandbySource source) {
        ClusterAccess access = calls.get();
        return changeRole(new ClusterRoleChange(access, ClusterRoleChange.section(source, access)));
    }

    /// Prepares the promotion of a standby cluster. [Operation#start()] does not wait for the
    /// primary.
    public Operation<ClusterSnapshot> promoteCluster() {
        ClusterAccess access = calls.get();
        return changeRole(new ClusterRoleChange(access, null));
    }

    private static Operation<ClusterSnapshot> changeRole(ClusterRoleChange change) {
        ClusterAccess access = change.access();
        GroupView view = access.dcs().read();
        ClusterSnapshot seen = new ClusterSnapshot(view);
        MemberStatus leader = change.validate(view);
        Operation<ClusterSnapshot> operation =
                change.hasTargetRole(leader)
                        ? Operation.already(access, seen, ClusterRoleChange.ALREADY_IN_STATE)
                        : new Operation<>(access, seen, () -> change.request(leader));
        return operation
                .then(sent -> sent.isSuccess() ? change.await(leader.name(), sent) : sent)
                .repeatable(true);
    }

    /// Prepares a major upgrade, for which every member runs its checks. The operation is invalid
    /// if the plan is not possible, or if the cluster changes meanwhile.
    public Operation<UpgradeCheck> upgrade(UpgradeOptions options) {
        ClusterAccess access = calls.get();
        MajorUpgrade upgrade = new MajorUpgrade(access);
        UpgradePlan plan = upgrade.check(options);
        UpgradeCheck check = new UpgradeCheck(plan, upgrade.hasSchemaErrors());
        return plan.oldVersion() != 0 && plan.oldVersion() == plan.newVersion()
                ? Operation.already(
                        access, check, "The cluster already runs version " + plan.newVersion())
                : new Operation<>(access, check, upgrade::start).repeatable(true);
    }

    /// Prepares the rollback of a major upgrade. If the rollback discards commits of the new
    /// version, the plan names the member that becomes the primary with its old data. If the plan
    /// is empty, no commits are discarded: should that have changed by the time the rollback runs,
    /// it is invalid.
    ///
    /// @param assumeStopped whether the servers of absent members are known to be stopped
    public Operation<Optional<String>> rollBackUpgrade(boolean assumeStopped) {
        ClusterAccess access = calls.get();
        MajorUpgrade upgrade = new MajorUpgrade(access, assumeStopped);
        Optional<String> successor = upgrade.checkRollback();
        return new Operation<>(access, successor, () -> upgrade.rollBack(successor.isPresent()))
                .repeatable(true);
    }

    /// Prepares to finish a major upgrade. If this abandons a rollback, the plan names the member
    /// that takes over with its upgraded data, and the commits that the old version has made since
    /// are discarded.
    ///
    /// @param assumeStopped whether the servers of absent members are known to be stopped
    public Operation<Optional<String>> finishUpgrade(boolean assumeStopped) {
        ClusterAccess access = calls.get();
        MajorUpgrade upgrade = new MajorUpgrade(access, assumeStopped);
        return new Operation<>(access, upgrade.checkFinish(), upgrade::finish).repeatable(true);
    }

    /// Prepares a change of a member's tags. The plan has the steps, in sentences.
    ///
    /// @param tags a null value removes the tag
    public Operation<List<String>> tag(
            String member, Map<String, ? extends @Nullable Object> tags) {
        return changeTags(TagRequest.tag(member, tags), TagChange.TIMEOUT);
    }

    /// Prepares a drain. The plan has the steps, and the consequences say which failures the
    /// cluster can survive while the member is drained.
    public Operation<List<String>> drain(String member) {
        return changeTags(TagRequest.drain(member), TagChange.TIMEOUT);
    }

    /// Prepares the end of a drain. The plan has the steps.
    ///
    /// @param timeout how long to wait for the member
    public Operation<List<String>> undrain(String member, Duration timeout) {
        return changeTags(TagRequest.undrain(member), timeout);
    }

    private Operation<List<String>> changeTags(TagRequest request, Duration timeout) {
        ClusterAccess access = calls.get();
        Supplier<HealthFacts> now = () -> access.survey(access.dcs().read(), _ -> true);
        HealthFacts facts = now.get();
        if (TagPlan.isDone(request, facts)) {
            return Operation.already(access, List.of(), request.result());
        }
        Plan.Ready plan = Refusal.requireReady(TagPlan.of(request, facts, access.dcs().voters()));
        return new Operation<>(access, plan.steps(), () -> tagging(access).run(request, timeout))
                .planned(plan, () -> TagPlan.of(request, now.get(), access.dcs().voters()))
                .repeatable(true);
    }

    private static MemberTagging tagging(ClusterAccess access) {
        return new MemberTagging(
                access,
                view ->
                        within(access)
                                .switchover(new ClusterSnapshot(view), SwitchoverRequest.toBest())
                                .sendAndWait());
    }

    /// Removes the tags of a member that has been removed, unless the leader has done so.
    private static OperationResult forgetTags(
            ClusterAccess access, String member, OperationResult removal) {
        TagRequest forget =
                removal.isSuccess()
                        ? TagRequest.forget(member, access.dcs().read().settings().document())
                        : null;
        if (forget == null) {
            return removal;
        }
        return Results.worse(tagging(access).run(forget, TagChange.TIMEOUT), removal);
    }

    /// Prepares the removal of a member that has been stopped.
    public Operation<ClusterSnapshot> removeMember(String member) {
        ClusterAccess access = calls.get();
        MemberRemoval removal = new MemberRemoval(access, member);
        GroupView view = access.dcs().read();
        ClusterSnapshot seen = new ClusterSnapshot(view);
        String gone = removal.validate(view);
        Operation<ClusterSnapshot> operation =
                gone != null
                        ? Operation.already(access, seen, gone)
                        : new Operation<>(access, seen, () -> removal.run(view.settings()));
        return operation.then(result -> forgetTags(access, member, result)).repeatable(true);
    }

    /// Prepares the removal of a failed voter from an embedded DCS. The plan has all voters.
    ///
    /// @param address as [ClusterClient#storeServers()] lists it
    public Operation<List<StoreServers.Server>> removeStoreServer(String address) {
        ClusterAccess access = dcsCalls.get();
        StoreServerRemoval removal = new StoreServerRemoval(access, address);
        List<StoreServers.Server> servers = access.dcs().storeServers();
        List<String> addresses = servers.stream().map(StoreServers.Server::address).toList();
        return addresses.contains(address)
                ? new Operation<>(access, servers, removal::run).repeatable(true)
                : Operation.already(
                        access,
                        servers,
                        "%s is not a DCS server; the servers are %s"
                                .formatted(address, String.join(", ", addresses)));
    }

    /// Prepares the deletion of all keys of the cluster, or of one Citus group, from the DCS. The
    /// PostgreSQL data is not changed, and running members create their keys again. If the cluster
    /// did not exist, the result has [Reason#NO_SUCH_CLUSTER].
    public Operation<ClusterSnapshot> removeCluster() {
        ClusterAccess access = dcsCalls.get();
        GroupView view = access.dcs().read();
        return new Operation<>(access, new ClusterSnapshot(view), () -> deleteAll(access, view))
                .repeatable(true);
    }

    private static OperationResult deleteAll(ClusterAccess access, GroupView before) {
        return switch (access.dcs().deleteAll()) {
            case WriteResult.Applied _ ->
                    before.hasKeys()
                            ? Results.done("")
                            : Results.refused(access.dcs().noSuchCluster());
            case WriteResult.Refused(String reason) -> Results.rejected(reason);
            case WriteResult.Unknown(String problem) ->
                    Results.unconfirmed("removal", problem, "list");
        };
    }
}
