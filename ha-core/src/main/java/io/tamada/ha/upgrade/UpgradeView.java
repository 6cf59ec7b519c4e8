package io.tamada.ha.upgrade;

import io.tamada.ha.model.SystemId;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.upgrade.UpgradeRecord.Phase;
import io.tamada.ha.upgrade.UpgradeRecord.Programs;
import org.jspecify.annotations.Nullable;

/// What a member observes of a major upgrade.
///
/// @param record the upgrade record that was last read from the DCS; null for none
/// @param cluster the system identifier that was last read from `/initialize`
/// @param orphaned whether the data is gone, and the local files belong to a cluster that the DCS
///   no longer has
/// @param step the step that runs or has just ended; null for none
public record UpgradeView(
        @Nullable UpgradeRecord record,
        @Nullable SystemId cluster,
        LocalState local,
        boolean orphaned,
        @Nullable Run step) {

    public static final UpgradeView NONE =
            new UpgradeView(null, null, LocalState.of(null, null), false, null);

    /// One execution of a step.
    ///
    /// @param result null while it runs
    public record Run(UpgradeStep step, boolean cancelled, @Nullable TaskResult result) {}

    /// Returns the step that has not ended; null for none.
    public @Nullable Run running() {
        return step != null && step.result == null ? step : null;
    }

    /// Whether the upgrade's rules decide instead of the failover rules. The failover rules
    /// therefore never acquire the lease while the cluster changes its version, or for data of the
    /// wrong version.
    public boolean suspendsFailover() {
        Run run = running();
        if (orphaned
                || local.error() != null
                || !local.stage().isSettled()
                || (run != null && !run.step.task().isBackground())
                || (local.stage() == Stage.JOINED && isRolledBack())) {
            return true;
        }
        return record != null
                && switch (record.phase()) {
                    case PREPARING -> false;
                    case STOPPING, CONVERTING, OPENING, REVERTING, RESUMING -> true;
                    case UPGRADED, FINISHED -> hasOldVersion();
                    case ROLLED_BACK -> hasNewVersion();
                };
    }

    /// Whether the locally recorded progress belongs to another upgrade than the one in the DCS.
    public boolean isLeftOver() {
        LocalState.Work work = local.work();
        return work != null && (record == null || !work.id().equals(record.plan().id()));
    }

    /// Whether the locally recorded upgrade was rolled back. A later attempt that starts from the
    /// same system identifier implies that too.
    public boolean isRolledBack() {
        LocalState.Work work = local.work();
        return work != null
                && record != null
                && (isLeftOver()
                        ? work.oldId().equals(record.plan().oldId())
                        : record.phase() == Phase.ROLLED_BACK);
    }

    public boolean hasOldVersion() {
        return record != null && has(record.plan().oldId(), record.plan().from(), record.newId());
    }

    public boolean hasNewVersion() {
        return record != null && has(record.newId(), record.plan().to(), record.plan().oldId());
    }

    /// Whether this member has the version that `id` and `programs` describe. A member without data
    /// is judged by its binaries, but only while the cluster has the record's other system
    /// identifier.
    private boolean has(@Nullable SystemId id, Programs programs, @Nullable SystemId other) {
        SystemId own = local.systemId();
        return own != null
                ? own.equals(id)
                : local.programs() == programs.version() && other != null && other.equals(cluster);
    }
}
