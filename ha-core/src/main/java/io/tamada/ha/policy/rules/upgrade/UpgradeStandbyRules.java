package io.tamada.ha.policy.rules.upgrade;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.policy.state.UpgradeState.Activity.Kind;
import io.tamada.ha.upgrade.LocalState;
import io.tamada.ha.upgrade.Stage;
import io.tamada.ha.upgrade.UpgradeRecord;
import io.tamada.ha.upgrade.UpgradeRecord.Checkpoint;
import io.tamada.ha.upgrade.UpgradeRecord.Phase;
import io.tamada.ha.upgrade.UpgradeRecord.Progress;
import io.tamada.ha.upgrade.UpgradeRecord.Role;
import io.tamada.ha.upgrade.UpgradeTask;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The rules of a member that has the old version while the cluster moves to the new one.
record UpgradeStandbyRules(DecisionContext d, UpgradeActions act, UpgradeRecord record) {

    /// How long a standby may take to replay the shutdown checkpoint. After that it is cloned
    /// instead of reusing its table files.
    private static final Duration REPLAY_WAIT = Duration.ofMinutes(2);

    /// Stops at the shutdown checkpoint and waits for the leader. A member outside the plan keeps
    /// running until the new primary is about to start.
    Decision awaitLeader() {
        boolean opening = record.phase() == Phase.OPENING;
        return d.first(
                act::stopAndReleaseLease,
                () -> opening || record.plan().roles().containsKey(d.me()) ? park() : null,
                () -> act.awaitLeader(opening ? "the new primary" : "the leader"));
    }

    Decision join() {
        return switch (act.stage()) {
            case RECOVERING -> act.run(UpgradeTask.RECOVER);
            case SWAPPING -> act.run(UpgradeTask.SWAP);
            case SWAPPED -> act.run(UpgradeTask.JOIN);
            default -> d.first(act::stopAndReleaseLease, this::park, this::replaceOldData);
        };
    }

    private Role role() {
        return record.plan().roleOf(d.me());
    }

    /// Stops the server at the shutdown checkpoint, and reports the result.
    private @Nullable Decision park() {
        Checkpoint shutdown = record.checkpoint();
        if (shutdown == null || !act.stage().isUnchanged()) {
            return null;
        }
        if (role() != Role.CLONE
                && act.stage() != Stage.PARKED
                && d.seen.postgres() instanceof LocalPostgres.Standby standby
                && !shutdown.at().isBefore(standby.replayed())
                && !act.phaseHasLasted(REPLAY_WAIT)) {
            return act.blocked(
                    "replaying the shutdown checkpoint",
                    act.phaseHasLasted(UpgradeActions.SOON)
                            ? UpgradeActions.SOON
                            : UpgradeActions.VERY_SOON);
        }
        return d.firstIfAny(
                () -> act.stop(Rule.UPGRADE_STOPS_OLD, UpgradeActions.STOP),
                () ->
                        act.stage() == Stage.PARKED
                                ? act.report(
                                        record,
                                        isAtCheckpoint() ? Progress.PARKED : Progress.BEHIND)
                                : act.run(UpgradeTask.PARK));
    }

    /// Whether this standby stopped exactly at the shutdown checkpoint. After a takeover this is
    /// never assumed, because a standby may have replayed more than its last restartpoint shows.
    private boolean isAtCheckpoint() {
        LocalState.Work work = act.local().work();
        Checkpoint own = work == null ? null : work.checkpoint();
        Checkpoint shutdown = record.checkpoint();
        return own != null
                && shutdown != null
                && own.includes(shutdown)
                && record.successor() == null;
    }

    private Decision replaceOldData() {
        ClusterView view = act.view();
        Checkpoint shutdown = record.checkpoint();
        MemberStatus leader = view.leaderMember();
        if (record.phase() == Phase.UPGRADED
                && role() == Role.HOLD
                && shutdown != null
                && leader != null) {
            boolean keepsWal =
                    d.memory.upgrade.activity().kind() != Kind.HELD_WITHOUT_WAL
                            && view.status().optime().minus(shutdown.at())
                                    <= record.plan().walRetention();
            d.memory.upgrade =
                    d.memory.upgrade.withActivity(
                            d.seen,
                            keepsWal ? Kind.HELD : Kind.HELD_WITHOUT_WAL,
                            "held on the old version");
            return UpgradeActions.nextCycleAfter(d.loopWait());
        }
        SystemId own = act.local().systemId();
        if (act.stage() == Stage.JOINED || (own != null && !own.equals(record.plan().oldId()))) {
            return act.blocked(
                    "the data directory has been replaced during the upgrade", UpgradeActions.SOON);
        }
        if (leader == null
                || record.mayHaveOtherVersion(leader.name())
                || !Objects.equals(view.systemId(), record.newId())) {
            return act.await("a leader with the new version");
        }
        if (isAtCheckpoint() && role() != Role.CLONE && act.failure(UpgradeTask.LINK) == null) {
            return act.run(UpgradeTask.LINK);
        }
        // The clone waits for the first commit. A delayed standby would replay that commit late
        // unless its copy already has it.
        return act.hasPrimary() && (record.firstCommit() != null || record.analyzed())
                ? act.run(UpgradeTask.SET_ASIDE)
                : act.await("a primary to clone");
    }
}
