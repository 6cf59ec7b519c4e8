package io.tamada.node.upgrade;

import io.tamada.dcs.upgrade.UpgradeRecord;
import io.tamada.dcs.upgrade.UpgradeRecord.Checkpoint;
import io.tamada.dcs.upgrade.UpgradeRecord.Phase;
import io.tamada.dcs.upgrade.UpgradeRecord.Plan;
import io.tamada.dcs.upgrade.UpgradeRecord.Progress;
import io.tamada.dcs.upgrade.UpgradeRecord.Role;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailsafeList;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.SystemId;
import io.tamada.pg.upgrade.LocalState;
import io.tamada.pg.upgrade.Stage;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides what a member does about a major upgrade. This is a pure function.
///
/// One write to the record, [Phase#OPENING], separates the two versions. Before it any member may
/// give the upgrade up, and nothing is lost. After it the old data never leads, except by a
/// rollback, which first stops the new version everywhere.
final class UpgradeRules {

    /// How long clients wait for a standby that the upgrade needs.
    static final Duration STANDBY_WAIT = Duration.ofMinutes(1);

    /// How long a standby replays before it gives up its table files.
    static final Duration REPLAY_WAIT = Duration.ofMinutes(2);

    private final UpgradeFacts f;
    private final UpgradeRecord record;
    private final Plan plan;
    private final Stage stage;

    private UpgradeRules(UpgradeFacts f, UpgradeRecord record) {
        this.f = f;
        this.record = record;
        plan = record.plan();
        stage = f.local().stage();
    }

    static UpgradeAction decide(UpgradeFacts f) {
        UpgradeRecord record = f.record();
        LocalState.Work work = f.local().work();
        if (f.engine() != UpgradeFacts.Engine.OFF && !engineMayRun(record, f.view(), f.local())) {
            return new UpgradeAction.SuspendEngine();
        }
        if (work != null && (record == null || !work.id().equals(record.plan().id()))) {
            return leftover(f, work);
        }
        return record == null ? serve(f) : new UpgradeRules(f, record).decide();
    }

    /// Whether the failover policy may manage this member and see this view.
    static boolean engineMayRun(
            @Nullable UpgradeRecord record, ClusterView view, LocalState local) {
        LocalState.Work work = local.work();
        if (!local.stage().isSettled()) {
            return false;
        }
        if (record == null) {
            return true;
        }
        if (work != null && work.stage() == Stage.JOINED && isUndone(work, record)) {
            return false;
        }
        return switch (record.phase()) {
            case PREPARING -> true;
            case STOPPING, CONVERTING, OPENING, REVERTING -> false;
            case UPGRADED, FINISHED -> !hasOldVersion(record, view, local);
            case ROLLED_BACK -> !hasNewVersion(record, view, local);
        };
    }

    /// A later attempt that starts from the same cluster shows that an earlier one was rolled back.
    private static boolean isUndone(LocalState.Work work, UpgradeRecord record) {
        return work.id().equals(record.plan().id())
                ? record.phase() == Phase.ROLLED_BACK
                : work.oldId().equals(record.plan().oldId());
    }

    private static boolean hasOldVersion(UpgradeRecord record, ClusterView view, LocalState local) {
        return has(
                local, record.plan().oldId(), record.plan().from().version(), view, record.newId());
    }

    private static boolean hasNewVersion(UpgradeRecord record, ClusterView view, LocalState local) {
        return has(
                local, record.newId(), record.plan().to().version(), view, record.plan().oldId());
    }

    /// A member without data has a version by its programs, as long as the cluster is the other one
    /// of the record.
    private static boolean has(
            LocalState local,
            @Nullable SystemId id,
            int version,
            ClusterView view,
            @Nullable SystemId other) {
        SystemId own = local.systemId();
        return own != null
                ? own.equals(id)
                : local.programs() == version && other != null && other.equals(view.systemId());
    }

    /// Whether no other member can extend its right to accept writes: none holds the lease, and
    /// none can get failsafe consent, which members refuse while they stop for an upgrade.
    static boolean isUnled(UpgradeRecord record, ClusterView view, MemberName me) {
        FailsafeList list = view.failsafe().value();
        long refusing =
                list.members().keySet().stream()
                        .filter(name ->
                                name.equals(me) || record.progressOf(name) == Progress.STOPPED)
                        .count();
        boolean consent =
                record.phase() == Phase.REVERTING
                        && !list.isEmpty()
                        && refusing < (list.needsVotes() ? list.majority() : 1);
        return (view.isLeaderless() || view.leader().isHeldBy(me)) && !consent;
    }

    private static UpgradeAction serve(UpgradeFacts f) {
        return f.engine() == UpgradeFacts.Engine.OFF
                ? new UpgradeAction.ResumeEngine()
                : new UpgradeAction.Idle();
    }

    private static UpgradeAction run(UpgradeTask task) {
        return new UpgradeAction.Run(task);
    }

    /// Handles the files of an upgrade that the record no longer describes.
    private static UpgradeAction leftover(UpgradeFacts f, LocalState.Work work) {
        UpgradeRecord record = f.record();
        if (work.stage() == Stage.PREPARED || (record != null && isUndone(work, record))) {
            return run(UpgradeTask.RESTORE);
        }
        if (work.stage() == Stage.JOINED
                && record != null
                && record.plan().oldId().equals(f.local().systemId())) {
            return run(UpgradeTask.CLEAN_UP);
        }
        if (engineMayRun(record, f.view(), f.local())) {
            return serve(f);
        }
        return new UpgradeAction.Wait(
                "the DCS has no record of upgrade "
                        + work.id()
                        + ", so this member's data may be outdated");
    }

    private UpgradeAction decide() {
        boolean leads = f.me().equals(plan.leader());
        return switch (record.phase()) {
            case PREPARING -> preparing(leads);
            case STOPPING, CONVERTING -> leads ? converting() : awaitConversion();
            case OPENING ->
                    leads ? opening() : first(giveUpKey(), park(), await("the new primary"));
            case UPGRADED, FINISHED -> upgraded();
            case REVERTING -> reverting();
            case ROLLED_BACK ->
                    f.local().work() != null || hasNewVersion(record, f.view(), f.local())
                            ? run(UpgradeTask.RESTORE)
                            : first(resume(), report(Progress.DONE), new UpgradeAction.Idle());
        };
    }

    private static UpgradeAction first(
            @Nullable UpgradeAction one, @Nullable UpgradeAction other, UpgradeAction otherwise) {
        return one != null ? one : other != null ? other : otherwise;
    }

    private static UpgradeAction await(String what) {
        return new UpgradeAction.Wait("waiting for " + what);
    }

    private @Nullable UpgradeAction resume() {
        return f.engine() == UpgradeFacts.Engine.OFF ? new UpgradeAction.ResumeEngine() : null;
    }

    /// A member outside the plan reports nothing, so the record does not grow.
    private @Nullable UpgradeAction report(Progress reached) {
        boolean listed = plan.roles().containsKey(f.me()) || record.progress().containsKey(f.me());
        return listed && record.progressOf(f.me()) != reached
                ? new UpgradeAction.Write(record.with(f.me(), reached))
                : null;
    }

    private UpgradeAction abandon(String reason) {
        return new UpgradeAction.Write(record.abandoned(reason));
    }

    /// Runs a task whose failure ends the upgrade.
    private UpgradeAction runOrAbandon(UpgradeTask task) {
        String failure = f.memory().failure(task);
        return failure == null ? run(task) : abandon(failure);
    }

    // ---- until the new primary starts

    private UpgradeAction preparing(boolean leads) {
        if (f.engine() == UpgradeFacts.Engine.OFF) {
            return new UpgradeAction.ResumeEngine();
        }
        if (!f.view().leader().isHeldBy(plan.leader())) {
            return abandon(plan.leader() + " is no longer the leader");
        }
        if (f.settings().paused()) {
            return abandon("the cluster was paused");
        }
        if (leads && !f.memory().isDone(UpgradeTask.PREPARE)) {
            return runOrAbandon(UpgradeTask.PREPARE);
        }
        return leads && f.engine() == UpgradeFacts.Engine.LEADS
                ? new UpgradeAction.Write(record.in(Phase.STOPPING))
                : await("the leader");
    }

    private UpgradeAction converting() {
        LocalState.Work work = f.local().work();
        if (!f.leased()) {
            return f.mayAcquire()
                    ? new UpgradeAction.AcquireLease()
                    : abandon(f.me() + " has lost the leader lease");
        }
        if (work == null) {
            return abandon("the new cluster on " + f.me() + " has disappeared");
        }
        Checkpoint shutdown = work.checkpoint();
        SystemId newId = work.newId();
        if (stage == Stage.PREPARED) {
            return runOrAbandon(UpgradeTask.PARK);
        }
        if (shutdown == null) {
            return abandon("the old primary did not shut down cleanly");
        }
        if (record.phase() == Phase.STOPPING) {
            return new UpgradeAction.Write(record.converting(shutdown));
        }
        if (stage == Stage.PARKED) {
            return runOrAbandon(UpgradeTask.CONVERT);
        }
        if (stage == Stage.SWAPPING) {
            return runOrAbandon(UpgradeTask.SWAP);
        }
        if (stage != Stage.SWAPPED || newId == null) {
            return abandon(
                    Objects.requireNonNullElse(
                            f.memory().failure(UpgradeTask.CONVERT), "pg_upgrade was interrupted"));
        }
        List<MemberName> lacking = lackingStandbys();
        if (lacking.isEmpty()) {
            return new UpgradeAction.Write(record.opening(newId));
        }
        return f.phaseHasLasted(STANDBY_WAIT)
                        || lacking.stream()
                                .allMatch(name -> record.progressOf(name) == Progress.BEHIND)
                ? abandon(lacking + " did not stop at the shutdown checkpoint")
                : await(lacking + " to replay the shutdown checkpoint");
    }

    /// Returns the standbys of which one must still stop at the checkpoint: the way back, and in
    /// strict synchronous mode one without which no commit could return before a clone.
    private List<MemberName> lackingStandbys() {
        return Stream.of(
                        plan.with(Role.HOLD),
                        f.settings().replication().isStrict()
                                ? plan.with(Role.LINK)
                                : List.<MemberName>of())
                .filter(names ->
                        !names.isEmpty()
                                && names.stream()
                                        .noneMatch(
                                                name -> record.progressOf(name) == Progress.PARKED))
                .findFirst()
                .orElse(List.of());
    }

    private UpgradeAction awaitConversion() {
        // Until it has reported its shutdown, the primary may still run under a lease whose key has
        // vanished.
        boolean mayRun =
                record.phase() == Phase.STOPPING && f.view().isLeaderless() && !f.isUnledForTtl();
        if (!f.view().leader().isHeldBy(plan.leader()) && !mayRun) {
            return abandon(plan.leader() + " has lost the leader lease");
        }
        return Objects.requireNonNullElse(
                plan.roles().containsKey(f.me()) ? park() : null, await("the leader"));
    }

    /// Stops a standby at the shutdown checkpoint, and reports the result.
    private @Nullable UpgradeAction park() {
        if (record.checkpoint() == null || !stage.isUnchanged()) {
            return null;
        }
        if (stage != Stage.PARKED) {
            boolean replays =
                    !f.isServerStopped()
                            && plan.roleOf(f.me()) != Role.CLONE
                            && !f.memory().isDone(UpgradeTask.CATCH_UP)
                            && !f.phaseHasLasted(REPLAY_WAIT);
            return run(replays ? UpgradeTask.CATCH_UP : UpgradeTask.PARK);
        }
        return report(isAtCheckpoint() ? Progress.PARKED : Progress.BEHIND);
    }

    private boolean isAtCheckpoint() {
        LocalState.Work work = f.local().work();
        Checkpoint own = work == null ? null : work.checkpoint();
        Checkpoint shutdown = record.checkpoint();
        return own != null && shutdown != null && own.includes(shutdown);
    }

    /// Frees a leader key that the engine acquired before it saw the record. The server has stopped
    /// first.
    private @Nullable UpgradeAction giveUpKey() {
        if (!f.view().leader().isHeldBy(f.me())) {
            return null;
        }
        return !f.isServerStopped()
                ? run(UpgradeTask.STOP)
                : f.leased() ? new UpgradeAction.ReleaseLease() : new UpgradeAction.AcquireLease();
    }

    private UpgradeAction opening() {
        LocalState.Work work = f.local().work();
        String failure = f.memory().failure(UpgradeTask.OPEN);
        if (work == null || !hasNewVersion(record, f.view(), f.local())) {
            return new UpgradeAction.Wait("the upgraded data is missing");
        }
        if (failure != null && f.isServerStopped() && !work.started()) {
            return new UpgradeAction.Write(record.revertingTo(f.me(), failure));
        }
        if (!f.leased()) {
            return f.mayAcquire() ? new UpgradeAction.AcquireLease() : await("the leader key");
        }
        if (!f.memory().isDone(UpgradeTask.SWITCH_KEYS)) {
            return run(UpgradeTask.SWITCH_KEYS);
        }
        return f.memory().isDone(UpgradeTask.OPEN)
                ? new UpgradeAction.Write(record.in(Phase.UPGRADED).with(f.me(), Progress.LINKED))
                : run(UpgradeTask.OPEN);
    }

    // ---- with the new version

    private UpgradeAction upgraded() {
        if (stage == Stage.SWAPPING) {
            return run(UpgradeTask.SWAP);
        }
        if (stage == Stage.SWAPPED) {
            return run(UpgradeTask.JOIN);
        }
        if (!engineMayRun(record, f.view(), f.local())) {
            return first(giveUpKey(), park(), replaceOldData());
        }
        LocalState.Work work = f.local().work();
        Progress joined = work != null && work.linked() ? Progress.LINKED : Progress.CLONED;
        return first(
                resume(),
                record.progressOf(f.me()).isBeforeUpgrade() ? report(joined) : null,
                tidy());
    }

    private UpgradeAction replaceOldData() {
        Checkpoint shutdown = record.checkpoint();
        if (record.phase() == Phase.UPGRADED
                && plan.roleOf(f.me()) == Role.HOLD
                && shutdown != null) {
            return new UpgradeAction.Hold(
                    f.view().status().optime().minus(shutdown.at()) <= plan.walRetention());
        }
        SystemId own = f.local().systemId();
        if (stage == Stage.JOINED || (own != null && !own.equals(plan.oldId()))) {
            return new UpgradeAction.Wait(
                    "the data directory has been replaced during the upgrade");
        }
        MemberStatus leader = f.view().leaderMember();
        if (leader == null
                || record.isOutsider(leader.name())
                || !Objects.equals(f.view().systemId(), record.newId())) {
            return await("a leader with the new version");
        }
        if (isAtCheckpoint()
                && plan.roleOf(f.me()) != Role.CLONE
                && f.memory().failure(UpgradeTask.LINK) == null) {
            return run(UpgradeTask.LINK);
        }
        return leader.isRunning() && leader.isPrimary()
                ? run(UpgradeTask.SET_ASIDE)
                : await("a primary to clone");
    }

    private UpgradeAction tidy() {
        if (!record.analyzed() && f.engine() == UpgradeFacts.Engine.LEADS) {
            String failure = f.memory().failure(UpgradeTask.ANALYZE);
            String advice =
                    failure == null
                            ? f.memory().advice(UpgradeTask.ANALYZE)
                            : "rebuild the planner statistics yourself: " + failure;
            return advice == null
                    ? run(UpgradeTask.ANALYZE)
                    : new UpgradeAction.Write(record.analyzed(advice));
        }
        UpgradeAction rest =
                record.analyzed() ? new UpgradeAction.Idle() : await("the planner statistics");
        if (record.phase() != Phase.FINISHED) {
            return rest;
        }
        if (f.memory().isDone(UpgradeTask.CLEAN_UP)) {
            return Objects.requireNonNullElse(report(Progress.DONE), rest);
        }
        // The old data stays until its replacement runs, and the catalogs until every standby that
        // is present has copied them.
        boolean needed =
                f.view().members().keySet().stream()
                        .anyMatch(name -> record.progressOf(name) == Progress.PARKED);
        if (f.local().systemId() != null && !hasNewVersion(record, f.view(), f.local())) {
            return new UpgradeAction.Idle();
        }
        return needed || f.isServerStopped() || f.local().systemId() == null
                ? await("the new data of all members")
                : run(UpgradeTask.CLEAN_UP);
    }

    // ---- back to the old version

    private UpgradeAction reverting() {
        if (!f.memory().isDone(UpgradeTask.STOP)) {
            return run(UpgradeTask.STOP);
        }
        if (!f.me().equals(record.successor())) {
            UpgradeAction stopped =
                    record.progressOf(f.me()) == Progress.STOPPED
                            ? null
                            : new UpgradeAction.Write(record.with(f.me(), Progress.STOPPED));
            return first(
                    giveUpKey(), stopped, await(record.successor() + " to start the old version"));
        }
        if (!record.isLossless()
                && !(stage == Stage.PARKED && plan.oldId().equals(f.local().systemId()))) {
            return new UpgradeAction.Wait("the old data is missing");
        }
        if (!record.isLossless() && !haveAllStopped() && !f.isUnledForTtl()) {
            return await("the servers of the new version to stop");
        }
        if (!f.leased()) {
            return f.mayAcquire() ? new UpgradeAction.AcquireLease() : await("the leader key");
        }
        if (!f.memory().isDone(UpgradeTask.SWITCH_KEYS)) {
            return run(UpgradeTask.SWITCH_KEYS);
        }
        return record.isLossless() || f.memory().isDone(UpgradeTask.REOPEN)
                ? new UpgradeAction.Write(record.in(Phase.ROLLED_BACK))
                : run(UpgradeTask.REOPEN);
    }

    private boolean haveAllStopped() {
        return Stream.of(
                        plan.roles().keySet(),
                        f.view().members().keySet(),
                        f.view().failsafe().value().members().keySet())
                .flatMap(Set::stream)
                .allMatch(
                        name -> name.equals(f.me()) || record.progressOf(name) == Progress.STOPPED);
    }
}
