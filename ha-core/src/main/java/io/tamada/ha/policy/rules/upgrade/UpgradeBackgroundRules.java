package io.tamada.ha.policy.rules.upgrade;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.upgrade.LocalState;
import io.tamada.ha.upgrade.UpgradeRecord;
import io.tamada.ha.upgrade.UpgradeRecord.Phase;
import io.tamada.ha.upgrade.UpgradeRecord.Progress;
import io.tamada.ha.upgrade.UpgradeTask;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The rules of an upgrade while the failover rules manage the server: before the old primary
/// stops, and once the member has the cluster's version again.
///
/// @param leads whether this member is the primary, holds the lease and has nothing else to do
record UpgradeBackgroundRules(
        DecisionContext d, UpgradeActions act, UpgradeRecord record, boolean leads) {

    /// Returns the next decision; null if there is nothing to do until the upgrade record changes.
    @Nullable Decision decide() {
        return switch (record.phase()) {
            case PREPARING -> leads ? prepare() : null;
            case UPGRADED, FINISHED ->
                    d.firstIfAny(
                            this::reportVersion,
                            this::commit,
                            this::removeLinkedOldData,
                            this::cleanUp,
                            this::analyze,
                            this::awaitReplay,
                            this::awaitSource);
            case ROLLED_BACK ->
                    act.local().work() != null
                            ? act.run(UpgradeTask.DISCARD)
                            : d.firstIfAny(
                                    () -> act.report(record, Progress.DONE), this::awaitSource);
            case STOPPING, CONVERTING, OPENING, REVERTING, RESUMING -> null;
        };
    }

    private Decision prepare() {
        String failure = act.failure(UpgradeTask.PREPARE);
        if (failure != null) {
            return act.abandon(record, failure);
        }
        return act.isDone(UpgradeTask.PREPARE)
                ? act.advance(record.withPhase(Phase.STOPPING))
                : act.run(UpgradeTask.PREPARE);
    }

    private boolean isLinked() {
        LocalState.Work work = act.local().work();
        return work != null && work.linked();
    }

    private @Nullable Decision reportVersion() {
        return record.progressOf(d.me()).isBeforeUpgrade()
                ? act.report(record, isLinked() ? Progress.LINKED : Progress.CLONED)
                : null;
    }

    /// Makes the first commit on the new version and records its position. This is repeated if a
    /// failover has lost the recorded commit.
    private @Nullable Decision commit() {
        if (!leads
                || !act.upgrade().hasNewVersion()
                || !(d.seen.postgres() instanceof LocalPostgres.Primary primary)
                || record.isReplayedAt(primary.position())) {
            return null;
        }
        return act.result(UpgradeTask.COMMIT.title()) instanceof TaskResult.Succeeded(String note)
                        && note != null
                        && !primary.position().isBefore(Lsn.parse(note))
                ? act.write(
                        Rule.UPGRADE_REPORTS, record.committed(Lsn.parse(note)), "the first commit")
                : act.run(UpgradeTask.COMMIT);
    }

    /// Removes old data whose table files are linked into the new version, because it can never be
    /// started again. If this fails, the clean-up reports it.
    private @Nullable Decision removeLinkedOldData() {
        return isLinked() && act.result(UpgradeTask.FREE.title()) == null
                ? act.run(UpgradeTask.FREE)
                : null;
    }

    private @Nullable Decision analyze() {
        if (!leads || record.analyzed()) {
            return null;
        }
        String failure = act.failure(UpgradeTask.ANALYZE);
        String advice =
                act.result(UpgradeTask.ANALYZE.title()) instanceof TaskResult.Succeeded(String note)
                        ? Objects.toString(note, "")
                        : failure == null
                                ? null
                                : "rebuild the planner statistics yourself: " + failure;
        return advice == null
                ? act.run(UpgradeTask.ANALYZE)
                : act.write(
                        Rule.UPGRADE_REPORTS, record.analyzed(advice), "the end of the analysis");
    }

    private boolean hasNewCommit() {
        return act.upgrade().hasNewVersion()
                && switch (d.seen.postgres()) {
                    case LocalPostgres.Primary primary -> record.isReplayedAt(primary.position());
                    case LocalPostgres.Standby standby -> record.isReplayedAt(standby.replayed());
                    default -> false;
                };
    }

    /// Removes the files that the upgrade has left. Intact old data is kept until the new data has
    /// replayed the first commit. The catalogs are kept until every standby that is present has
    /// copied them.
    private @Nullable Decision cleanUp() {
        if (record.phase() != Phase.FINISHED) {
            return null;
        }
        if (act.isDone(UpgradeTask.CLEAN_UP)) {
            return hasNewCommit() ? act.report(record, Progress.DONE) : null;
        }
        boolean needed =
                act.view().members().keySet().stream()
                        .anyMatch(name -> record.progressOf(name) == Progress.PARKED);
        return !needed && (hasNewCommit() || (isLinked() && act.upgrade().hasNewVersion()))
                ? act.run(UpgradeTask.CLEAN_UP)
                : null;
    }

    private @Nullable Decision awaitReplay() {
        return act.local().work() != null && d.seen.postgres().isUp() && !hasNewCommit()
                ? UpgradeActions.nextCycleAfter(UpgradeActions.SOON)
                : null;
    }

    /// Reports the wait for a leader to clone from. The failover rules see this member as empty,
    /// but the data that it has set aside may be the cluster's last copy.
    private @Nullable Decision awaitSource() {
        boolean setAside =
                record.phase() == Phase.ROLLED_BACK
                        ? !record.isLossless()
                        : act.local().work() != null;
        return setAside && act.local().systemId() == null && act.view().isLeaderless()
                ? act.await("a leader to clone from")
                : null;
    }
}
