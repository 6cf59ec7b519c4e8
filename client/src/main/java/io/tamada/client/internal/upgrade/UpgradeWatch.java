package io.tamada.client.internal.upgrade;

import io.tamada.client.Changed;
import io.tamada.client.ClientException;
import io.tamada.client.OperationResult;
import io.tamada.client.Reason;
import io.tamada.client.internal.ClusterAccess;
import io.tamada.client.internal.Results;
import io.tamada.ha.model.Alarm;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.upgrade.UpgradeCodec;
import io.tamada.ha.upgrade.UpgradeCommands;
import io.tamada.ha.upgrade.UpgradeRecord;
import io.tamada.ha.upgrade.UpgradeRecord.Phase;
import io.tamada.ha.upgrade.UpgradeRecord.Progress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reports the progress of an upgrade until the agents have completed their steps. The upgrade
/// continues even if this watch ends.
final class UpgradeWatch {

    private static final Duration POLL = Duration.ofMillis(250);
    private static final Duration WAIT_MAX = Duration.ofDays(1);

    /// How long an unreachable DCS, a critical alarm or a cluster without members is tolerated.
    private static final Duration TROUBLE_MAX = Duration.ofMinutes(1);

    private final ClusterAccess access;
    private final String id;
    private final Map<String, String> shown = new HashMap<>();
    private boolean hasWaited;
    private @Nullable Phase phase;
    private @Nullable Deadline troubleDeadline;
    private OperationResult result =
            Results.unknown(
                    Reason.TIMED_OUT,
                    Changed.MAYBE,
                    "The agents have not finished yet; see tamadactl upgrade --status");

    UpgradeWatch(ClusterAccess access, String id) {
        this.access = access;
        this.id = id;
    }

    /// Waits until the upgrade has reached a stable phase. If it had done so before the wait, a
    /// success is reported as already done.
    ///
    /// @param wanted the phases that are a success
    OperationResult await(Phase... wanted) {
        boolean _ =
                access.await(
                        "waiting for the agents (Ctrl-C does not cancel the operation)",
                        WAIT_MAX,
                        POLL,
                        () -> hasEnded(List.of(wanted)));
        return result;
    }

    private boolean hasEnded(List<Phase> wanted) {
        ClusterView view;
        try {
            view = access.dcs().read().view();
        } catch (ClientException.Unavailable e) {
            return shouldGiveUp(Errors.text(e));
        }
        UpgradeRecord record = UpgradeCodec.decode(view);
        if (record == null || !record.plan().id().equals(id)) {
            result =
                    Results.unknown(
                            Reason.INVALID_STATE,
                            Changed.MAYBE,
                            "The state of the upgrade in the DCS has been replaced or deleted");
            return true;
        }
        show(record);
        if (isSettled(record, view)) {
            String text = conclusion(record);
            result =
                    !wanted.contains(record.phase())
                            ? Results.failed(Reason.FAILED, Changed.YES, text)
                            : hasWaited ? Results.done(text) : Results.already(text);
            return true;
        }
        hasWaited = true;
        if (view.config() != null && ClusterSettings.of(view.config().value()).paused()) {
            return shouldGiveUp("the cluster is paused; run tamadactl resume");
        }

        return shouldGiveUp(view.members().isEmpty() ? "no agent is running" : firstAlarm(view));
    }

    private static @Nullable String firstAlarm(ClusterView view) {
        for (MemberStatus member : view.members().values()) {
            for (Alarm alarm : member.alarms()) {
                if (alarm.disablesMember()) {
                    return member.name() + ": " + alarm.message();
                }
            }
        }
        return null;
    }

    private boolean shouldGiveUp(@Nullable String trouble) {
        if (trouble == null) {
            troubleDeadline = null;
        } else if (troubleDeadline == null) {
            troubleDeadline = Deadline.after(access.time(), TROUBLE_MAX);
        }
        if (troubleDeadline == null || !troubleDeadline.hasPassed()) {
            return false;
        }
        result =
                Results.unknown(
                        Reason.TIMED_OUT,
                        Changed.MAYBE,
                        "The agents make no progress ("
                                + trouble
                                + "). They continue by themselves; see tamadactl upgrade --status");
        return true;
    }

    private void show(UpgradeRecord record) {
        if (record.phase() != phase) {
            phase = record.phase();
            access.progress().step(title(record));
        }
        for (MemberName name : record.plan().roles().keySet()) {
            String text = memberProgress(record, name);
            if (!text.isEmpty() && !text.equals(shown.put(name.value(), text))) {
                access.progress().step(name + ": " + text);
            }
        }
    }

    static String title(UpgradeRecord record) {
        int from = record.plan().from().version();
        int to = record.plan().to().version();
        return switch (record.phase()) {
            case PREPARING ->
                    "Creating a cluster of version " + to + " on " + record.plan().leader();
            case STOPPING -> "Stopping the primary";
            case CONVERTING -> "Running pg_upgrade";
            case OPENING -> "Starting the new primary";
            case UPGRADED -> "Version " + to + " accepts writes";
            case FINISHED -> "Finishing the upgrade";
            case REVERTING -> "Stopping version " + to;
            case RESUMING ->
                    "Giving up the rollback, and starting version "
                            + to
                            + " on "
                            + record.successor();
            case ROLLED_BACK -> "Returning to version " + from;
        };
    }

    /// Describes what a member has reported; empty for nothing.
    static String memberProgress(UpgradeRecord record, MemberName name) {
        return switch (record.progressOf(name)) {
            case WAITING -> "";
            case PARKED -> "stopped at the shutdown checkpoint";
            case BEHIND -> "stopped before the shutdown checkpoint";
            case LINKED -> "is upgraded, without copying its table files";
            case CLONED -> "is cloned from the upgraded primary";
            case STOPPED -> "stopped";
            case DONE -> "done";
        };
    }

    /// Whether a primary runs and every member that is present has done its part. A clone may go on
    /// after a rollback.
    private static boolean isSettled(UpgradeRecord record, ClusterView view) {
        MemberStatus leader = view.leaderMember();
        if (leader == null || !leader.isRunning() || !leader.isPrimary()) {
            return false;
        }
        List<MemberName> behind = UpgradeCommands.notUpgraded(record, view);
        return view.members().values().stream()
                .filter(member -> record.plan().roles().containsKey(member.name()))
                .allMatch(member -> {
                    Progress progress = record.progressOf(member.name());
                    return switch (record.phase()) {
                        case UPGRADED -> record.analyzed() && !behind.contains(member.name());
                        case FINISHED, ROLLED_BACK -> progress == Progress.DONE;
                        case PREPARING, STOPPING, CONVERTING, OPENING, REVERTING, RESUMING -> false;
                    };
                });
    }

    static String conclusion(UpgradeRecord record) {
        UpgradeRecord.Plan plan = record.plan();
        String note = record.note().isEmpty() ? "" : "\nAlso: " + record.note();
        return switch (record.phase()) {
            case UPGRADED ->
                    "Upgraded to version "
                            + plan.to().version()
                            + ". Take a new backup now."
                            + (plan.held() == null
                                    ? "\nRun --finish to delete the old data."
                                    : "\n"
                                            + plan.held()
                                            + " keeps version "
                                            + plan.from().version()
                                            + " until you run --finish or --rollback.")
                            + note;
            case FINISHED ->
                    "The upgrade to version "
                            + plan.to().version()
                            + " is finished. Set postgresql.bin_dir to "
                            + plan.to().binDir()
                            + " on every member."
                            + note;
            case ROLLED_BACK ->
                    "Rolled back to version "
                            + plan.from().version()
                            + ": "
                            + record.note()
                            + "\n"
                            + (record.isLossless()
                                    ? "The new version accepted no writes."
                                    : "The upgraded data is kept in DATA_DIR.upgraded-"
                                            + plan.id()
                                            + ".");
            case PREPARING, STOPPING, CONVERTING, OPENING, REVERTING, RESUMING -> title(record);
        };
    }
}
