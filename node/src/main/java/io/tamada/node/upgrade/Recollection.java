package io.tamada.node.upgrade;

import io.tamada.dcs.upgrade.UpgradeRecord;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberName;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// What an agent remembers about the current phase. It may lose all of it at any time.
///
/// @param step the ID and the phase of the record; empty without one
/// @param unledSinceNanos since when [UpgradeRules#isUnled] has held; null if it does not
/// @param results how the tasks of this phase have ended
record Recollection(
        String step,
        long sinceNanos,
        @Nullable Long unledSinceNanos,
        Map<UpgradeTask, UpgradeTask.Result> results) {

    static final Recollection NONE = new Recollection("", 0, null, Map.of());

    static String step(@Nullable UpgradeRecord record) {
        return record == null ? "" : record.plan().id() + " " + record.phase();
    }

    Recollection seeing(@Nullable UpgradeRecord record, ClusterView view, MemberName me, long now) {
        Recollection same =
                step.equals(step(record))
                        ? this
                        : new Recollection(step(record), now, null, Map.of());
        Long unled =
                record != null && UpgradeRules.isUnled(record, view, me)
                        ? Objects.requireNonNullElse(same.unledSinceNanos, now)
                        : null;
        return new Recollection(same.step, same.sinceNanos, unled, same.results);
    }

    /// Another member may hold the lease while the DCS cannot be read.
    Recollection blind() {
        return new Recollection(step, sinceNanos, null, results);
    }

    /// Ignores a task of an earlier phase.
    Recollection ended(String begunIn, UpgradeTask task, UpgradeTask.Result result) {
        Map<UpgradeTask, UpgradeTask.Result> all = new HashMap<>(results);
        all.put(task, result);
        return begunIn.equals(step)
                ? new Recollection(step, sinceNanos, unledSinceNanos, Map.copyOf(all))
                : this;
    }

    /// Returns the advice of a task that has succeeded; otherwise null.
    @Nullable String advice(UpgradeTask task) {
        return text(task, UpgradeTask.Result.Kind.DONE);
    }

    boolean isDone(UpgradeTask task) {
        return advice(task) != null;
    }

    /// Returns why a task has failed for good; otherwise null.
    @Nullable String failure(UpgradeTask task) {
        return text(task, UpgradeTask.Result.Kind.FAILED);
    }

    private @Nullable String text(UpgradeTask task, UpgradeTask.Result.Kind kind) {
        UpgradeTask.Result result = results.get(task);
        return result != null && result.kind() == kind ? result.text() : null;
    }
}
