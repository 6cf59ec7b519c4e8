package io.tamada.ha.policy.state;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailsafeList;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.policy.Observed;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.upgrade.UpgradeRecord;
import io.tamada.ha.upgrade.UpgradeRecord.Phase;
import io.tamada.ha.upgrade.UpgradeRecord.Progress;
import io.tamada.ha.upgrade.UpgradeStep;
import io.tamada.ha.upgrade.UpgradeView;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// What an agent remembers about the current phase of a major upgrade. This is not stored, so the
/// rules must work if all of it is lost.
///
/// @param phase identifies the upgrade, its phase and its successor; empty if the DCS has no
///   upgrade record
/// @param unledSinceNanos since when no other member can have renewed a lease or obtained failsafe
///   consent; null if one can
/// @param attempts how the steps and tasks of this phase have ended, by title
/// @param suspended whether the failover rules are still suspended for the upgrade
public record UpgradeState(
        String phase,
        long sinceNanos,
        @Nullable Long unledSinceNanos,
        Map<String, Attempt> attempts,
        Activity activity,
        boolean suspended) {
    public static final UpgradeState NONE =
            new UpgradeState("", 0, null, Map.of(), Activity.NONE, false);

    private static final Duration ALARM_AFTER = Duration.ofMinutes(1);

    /// The last result of a step or task.
    ///
    /// @param count how often it has run in this phase
    public record Attempt(TaskResult result, long atNanos, int count) {}

    /// What the member is doing for the upgrade, as shown in its status.
    ///
    /// @param sinceNanos since when its activity has been of this kind
    public record Activity(Kind kind, String text, long sinceNanos) {
        static final Activity NONE = new Activity(Kind.WORKS, "", 0);

        public enum Kind {
            WORKS,
            /// The member waits for something, or retries a step that fails.
            WAITS,
            HELD,
            /// The member is the standby that is held on the old version, and the other members no
            /// longer retain WAL for it.
            HELD_WITHOUT_WAL
        }
    }

    /// Returns the text that identifies the phase of a record. The upgraded and finished phases
    /// have the same text, so that background steps continue when the upgrade is finished.
    public static String phaseOf(@Nullable UpgradeRecord record) {
        return record == null
                ? ""
                : record.plan().id()
                        + " "
                        + (record.phase().isUpgraded() ? Phase.UPGRADED : record.phase())
                        + " "
                        + Objects.toString(record.successor(), "");
    }

    public UpgradeState update(Observed seen) {
        UpgradeView upgrade = seen.upgrade();
        UpgradeRecord record = upgrade.record();
        ClusterView view = seen.view();
        String now = phaseOf(record);
        UpgradeState s =
                now.equals(phase)
                        ? this
                        : new UpgradeState(
                                now, seen.now(), null, Map.of(), Activity.NONE, suspended);
        Long unled =
                seen.holdsSince(
                        s.unledSinceNanos,
                        record != null
                                && view != null
                                && noOtherMemberCanWrite(record, view, seen.name()));
        UpgradeState next =
                new UpgradeState(
                        now,
                        s.sinceNanos,
                        unled,
                        s.attempts,
                        s.activity,
                        suspended || upgrade.suspendsFailover());
        if (upgrade.step() instanceof UpgradeView.Run(UpgradeStep step, _, TaskResult result)
                && result != null
                && phaseOf(step.record()).equals(now)) {
            next = next.ended(seen, step.task().title(), result);
        }
        return suspended
                        && seen.task()
                                instanceof TaskView.Ended(PostgresTask task, TaskResult result)
                ? next.ended(seen, task.title(), result)
                : next;
    }

    /// Whether no other member holds the lease or can obtain failsafe consent. Members refuse
    /// consent during a takeover.
    private static boolean noOtherMemberCanWrite(
            UpgradeRecord record, ClusterView view, MemberName me) {
        FailsafeList list = view.failsafe().value();
        long refusing =
                list.members().keySet().stream()
                        .filter(name ->
                                name.equals(me) || record.progressOf(name) == Progress.STOPPED)
                        .count();
        boolean consent =
                record.phase().isTakeover()
                        && !list.isEmpty()
                        && refusing < (list.needsVotes() ? list.majority() : 1);
        return (view.isLeaderless() || view.leader().isHeldBy(me)) && !consent;
    }

    private UpgradeState ended(Observed seen, String title, TaskResult result) {
        Map<String, Attempt> all = new HashMap<>(attempts);
        Attempt before = all.get(title);
        all.put(title, new Attempt(result, seen.now(), before == null ? 1 : before.count + 1));
        return new UpgradeState(
                phase, sinceNanos, unledSinceNanos, Map.copyOf(all), activity, suspended);
    }

    public UpgradeState withActivity(Observed seen, Activity.Kind kind, String text) {
        Activity now =
                new Activity(kind, text, kind == activity.kind ? activity.sinceNanos : seen.now());
        return new UpgradeState(phase, sinceNanos, unledSinceNanos, attempts, now, suspended);
    }

    public UpgradeState resumed() {
        return new UpgradeState(phase, sinceNanos, unledSinceNanos, Map.of(), Activity.NONE, false);
    }

    /// Returns the alarms of the upgrade.
    public List<Finding> problems(long now) {
        return switch (activity.kind) {
            case WORKS -> List.of();
            case WAITS ->
                    now - activity.sinceNanos < ALARM_AFTER.toNanos()
                            ? List.of()
                            : List.of(
                                    UpgradeRecord.STALLED.finding(
                                            "the major upgrade has stalled: " + activity.text,
                                            "see tamadactl upgrade --status"));
            case HELD, HELD_WITHOUT_WAL ->
                    List.of(
                            UpgradeRecord.UNFINISHED.finding(
                                    "this standby is stopped and keeps the old version, so that the major upgrade can be rolled back",
                                    "run tamadactl upgrade --finish, or --rollback"));
        };
    }
}
