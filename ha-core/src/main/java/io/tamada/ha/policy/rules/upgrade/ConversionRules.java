package io.tamada.ha.policy.rules.upgrade;

import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.PostgresTask.Stop;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.upgrade.LocalState;
import io.tamada.ha.upgrade.Stage;
import io.tamada.ha.upgrade.UpgradeRecord;
import io.tamada.ha.upgrade.UpgradeRecord.Checkpoint;
import io.tamada.ha.upgrade.UpgradeRecord.Phase;
import io.tamada.ha.upgrade.UpgradeRecord.Plan;
import io.tamada.ha.upgrade.UpgradeRecord.Progress;
import io.tamada.ha.upgrade.UpgradeRecord.Role;
import io.tamada.ha.upgrade.UpgradeTask;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// The leader's rules from the stop of the old primary until the new data is in place. Any failure
/// rolls the upgrade back.
record ConversionRules(DecisionContext d, UpgradeActions act, UpgradeRecord record) {

    /// How long clients wait for a standby that the upgrade needs.
    private static final Duration STANDBY_WAIT = Duration.ofMinutes(1);

    private static final PostgresTask STOP =
            new Stop(Stop.Mode.FAST, true, null, Stop.Reason.UPGRADE);

    Decision decide() {
        LocalState.Work work = act.local().work();
        return work == null
                ? abandon("the new cluster on " + d.me() + " has disappeared")
                : d.first(
                        act::acquire,
                        () -> work.stage() == Stage.PREPARED ? park() : convert(work));
    }

    private Decision park() {
        return act.result(STOP.title()) instanceof TaskResult.Failed(String problem, _)
                ? abandon("stopping the old server failed: " + problem)
                : d.first(
                        () -> act.stop(Rule.UPGRADE_STOPS_OLD, STOP),
                        () -> runOrAbandon(UpgradeTask.PARK));
    }

    private Decision convert(LocalState.Work work) {
        Checkpoint shutdown = work.checkpoint();
        SystemId newId = work.newId();
        if (shutdown == null) {
            return abandon("the old primary did not shut down cleanly");
        }
        if (record.phase() == Phase.STOPPING) {
            return act.advance(record.converting(shutdown));
        }
        if (work.stage() == Stage.PARKED) {
            return runOrAbandon(UpgradeTask.CONVERT);
        }
        if (work.stage() == Stage.SWAPPING) {
            return runOrAbandon(UpgradeTask.SWAP);
        }
        if (work.stage() != Stage.SWAPPED || newId == null) {
            return abandon(
                    Objects.requireNonNullElse(
                            act.failure(UpgradeTask.CONVERT), "pg_upgrade was interrupted"));
        }
        List<MemberName> lacking = lackingStandbys();
        if (lacking.isEmpty()) {
            return act.advance(record.opening(newId));
        }
        return act.phaseHasLasted(STANDBY_WAIT)
                        || lacking.stream()
                                .allMatch(name -> record.progressOf(name) == Progress.BEHIND)
                ? abandon(lacking + " did not stop at the shutdown checkpoint")
                : act.await(lacking + " to replay the shutdown checkpoint");
    }

    /// Returns a group of standbys of which at least one must still stop at the shutdown
    /// checkpoint. One group is the standby that is held for a rollback. In strict synchronous mode
    /// the linked standbys are another, because without one no commit could complete until a
    /// standby is cloned.
    private List<MemberName> lackingStandbys() {
        Plan plan = record.plan();
        return Stream.of(
                        plan.with(Role.HOLD),
                        d.seen.settings().replication().isStrict()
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

    private Decision runOrAbandon(UpgradeTask task) {
        String failure = act.failure(task);
        return failure == null ? act.run(task) : abandon(failure);
    }

    private Decision abandon(String reason) {
        return act.abandon(record, reason);
    }
}
