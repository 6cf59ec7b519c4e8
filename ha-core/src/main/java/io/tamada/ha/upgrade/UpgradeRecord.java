package io.tamada.ha.upgrade;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.SystemId;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The state of a major upgrade, stored in the `/upgrade` key and changed only by compare-and-set.
///
/// The record remains after the upgrade, so that a member that was absent can find out whether its
/// data is still usable.
///
/// @param progress what each member has reported; [Progress#WAITING] if it is missing
/// @param checkpoint the shutdown checkpoint of the old primary; null before it has stopped
/// @param newId the system identifier of the upgraded data; null before [Phase#OPENING]
/// @param successor the member that leads after a [takeover][Phase#isTakeover()]; null if there was
///   none
/// @param analyzed whether the planner statistics have been rebuilt
/// @param note why the upgrade was rolled back, or what is left for the operator; may be empty
/// @param firstCommit the WAL position after a commit of the new version; null before it
/// @param unfenced whether the cluster was in maintenance mode after a primary with fencing was
///   last seen. An expired lease then does not prove that a server has stopped
public record UpgradeRecord(
        Plan plan,
        Phase phase,
        Map<MemberName, Progress> progress,
        @Nullable Checkpoint checkpoint,
        @Nullable SystemId newId,
        @Nullable MemberName successor,
        boolean analyzed,
        String note,
        @Nullable Lsn firstCommit,
        boolean unfenced) {

    /// A major upgrade has left this standby stopped on the old version, so that you can still roll
    /// back. The cluster therefore has one standby fewer. For the first day this is only a note.
    /// When you trust the new version, run `tamadactl upgrade demo --finish`. Otherwise [roll
    /// back](../upgrades.md#failures-and-rollback).
    public static final AlarmCode UNFINISHED =
            AlarmCode.warning("upgrade_unfinished", "Major upgrade is not finished")
                    .after(Duration.ofDays(1));

    /// A major upgrade cannot go on. The alarm says whether this member has waited for a minute, or
    /// whether a step keeps failing. Run `tamadactl upgrade demo --status` to see all members.
    /// Start the member for which the others are waiting, or correct the error, and the agents
    /// continue by themselves. If a host is lost for good, run the command that `--status` names.
    ///
    /// If the DCS has lost its record of the upgrade, the member cannot tell whether its data still
    /// belongs to the cluster. Clone it again:
    ///
    /// 1. Stop its agent, and move the data directory and `DATA_DIR.upgrade` elsewhere.
    /// 2. Set `postgresql.bin_dir` to the version that the cluster runs, and delete
    ///    `DATA_DIR.programs`.
    /// 3. Start the agent.
    public static final AlarmCode STALLED =
            AlarmCode.critical("upgrade_stalled", "Major upgrade has stalled");

    /// The maximum length of the note. The record must stay small, because it is read in every HA
    /// cycle.
    private static final int NOTE_MAX = 2000;

    /// The steps of an upgrade, in order.
    public enum Phase {
        /// The leader creates the new cluster. Clients are served as usual.
        PREPARING,
        /// The primary shuts down. No election runs from here until [#UPGRADED].
        STOPPING,
        /// The leader runs `pg_upgrade`, and the standbys stop at the shutdown checkpoint.
        CONVERTING,
        /// The new primary starts. Only the leader can know whether it has accepted a write.
        OPENING,
        /// The new version serves clients. The held standby keeps the old version for a rollback.
        UPGRADED,
        /// A rollback is no longer possible, and the old data is deleted.
        FINISHED,
        /// All servers stop, and the successor takes over with the old data.
        REVERTING,
        /// The old version serves clients again.
        ROLLED_BACK,
        /// A rollback cannot be completed. All servers stop, and the successor takes over with the
        /// upgraded data. [#FINISHED] follows.
        RESUMING;

        /// Whether all servers stop for a successor with the other version.
        public boolean isTakeover() {
            return this == REVERTING || this == RESUMING;
        }

        /// Whether no server of the new version can have accepted a write, and the other keys of
        /// the DCS are unchanged.
        public boolean isTentative() {
            return this == PREPARING || this == STOPPING || this == CONVERTING;
        }

        /// Whether the members run the new version.
        public boolean isUpgraded() {
            return this == UPGRADED || this == FINISHED;
        }

        /// Whether another upgrade may replace the record.
        public boolean isFinal() {
            return this == FINISHED || this == ROLLED_BACK;
        }
    }

    /// How a member gets the new version.
    public enum Role {
        /// It runs `pg_upgrade`.
        LEADER,
        /// It keeps its table files and copies only the system catalogs.
        LINK,
        /// It keeps the old version until the upgrade is finished, and then proceeds as for
        /// [#LINK].
        HOLD,
        /// It copies all data.
        CLONE
    }

    /// The progress that a member has reported.
    public enum Progress {
        WAITING,
        /// It has stopped after replaying the shutdown checkpoint.
        PARKED,
        /// It has stopped without that checkpoint.
        BEHIND,
        /// It has the new version, and has kept its table files.
        LINKED,
        /// It has the new version, and copies or has copied all data.
        CLONED,
        /// It has stopped for a rollback.
        STOPPED,
        /// It has cleaned up after the upgrade or the rollback.
        DONE;

        /// Whether the member has not got the new version yet.
        public boolean isBeforeUpgrade() {
            return this == WAITING || this == PARKED || this == BEHIND;
        }
    }

    /// An installation of PostgreSQL.
    ///
    /// @param version the major version
    public record Programs(int version, String binDir) {}

    /// The position of a checkpoint record.
    public record Checkpoint(int timeline, Lsn at) {

        /// Whether data with this checkpoint has all changes up to the other one.
        public boolean includes(Checkpoint other) {
            return timeline == other.timeline && !at.isBefore(other.at);
        }

        /// Reads the format of [#toString()].
        public static Checkpoint parse(String text) {
            int separator = Math.max(0, text.indexOf('@'));
            return new Checkpoint(
                    Integer.parseInt(text.substring(0, separator)),
                    Lsn.parse(text.substring(separator + 1)));
        }

        @Override
        public String toString() {
            return timeline + "@" + at;
        }
    }

    /// The plan that the operator has confirmed. It never changes.
    ///
    /// @param id distinguishes attempts, and is part of directory names
    /// @param from the leader's old programs
    /// @param oldId the system identifier before the upgrade
    /// @param walRetention how many bytes of WAL are kept for the held standby
    public record Plan(
            String id,
            Programs from,
            Programs to,
            SystemId oldId,
            Map<MemberName, Role> roles,
            long walRetention) {

        public Plan {
            roles = Collections.unmodifiableMap(new TreeMap<>(roles));
            if (!id.matches("[\\w-]{1,64}") || !roles.containsValue(Role.LEADER)) {
                throw new IllegalArgumentException(
                        "the plan needs a leader, and an ID of letters, digits and hyphens");
            }
        }

        public MemberName leader() {
            return with(Role.LEADER).getFirst();
        }

        /// Returns the standby that keeps the old version for a rollback; null if there is none.
        public @Nullable MemberName held() {
            return with(Role.HOLD).stream().findFirst().orElse(null);
        }

        public List<MemberName> with(Role role) {
            return roles.keySet().stream().filter(name -> roles.get(name) == role).toList();
        }

        /// Returns the member's role. A member that was absent when the plan was made is cloned.
        public Role roleOf(MemberName name) {
            return roles.getOrDefault(name, Role.CLONE);
        }
    }

    public UpgradeRecord {
        progress = Collections.unmodifiableMap(new TreeMap<>(progress));
        note = note.length() > NOTE_MAX ? note.substring(0, NOTE_MAX) : note;
    }

    /// Returns the record that starts an upgrade.
    public static UpgradeRecord of(Plan plan) {
        return new UpgradeRecord(
                plan, Phase.PREPARING, Map.of(), null, null, null, false, "", null, false);
    }

    public Progress progressOf(MemberName name) {
        return progress.getOrDefault(name, Progress.WAITING);
    }

    /// Whether a rollback discards no commit, because the new primary never started.
    public boolean isLossless() {
        return phase != Phase.RESUMING && (successor == null || successor.equals(plan.leader()));
    }

    /// Whether the member may still have data of the other version, so that its timeline and WAL
    /// position mean nothing to the cluster.
    public boolean mayHaveOtherVersion(MemberName name) {
        return phase.isUpgraded()
                ? plan.roles().containsKey(name) && progressOf(name).isBeforeUpgrade()
                : phase == Phase.ROLLED_BACK
                        && !isLossless()
                        && !name.equals(successor)
                        && progress.getOrDefault(name, Progress.DONE) != Progress.DONE;
    }

    /// Returns the system identifier of the data with which the successor takes over.
    public @Nullable SystemId target() {
        return phase == Phase.REVERTING ? plan.oldId() : newId;
    }

    /// Whether a standby of the new version at this position has replayed one of its commits.
    public boolean isReplayedAt(@Nullable Lsn position) {
        // A leader with release 0.2.0 records no commit.
        return position != null
                && (firstCommit == null ? analyzed : !position.isBefore(firstCommit));
    }

    public UpgradeRecord withPhase(Phase next) {
        return changed(draft -> draft.phase = next);
    }

    public UpgradeRecord with(MemberName name, Progress reached) {
        return changed(draft -> draft.progress.put(name, reached));
    }

    public UpgradeRecord converting(Checkpoint shutdown) {
        return changed(draft -> draft.checkpoint = shutdown).withPhase(Phase.CONVERTING);
    }

    public UpgradeRecord opening(SystemId upgraded) {
        return changed(draft -> draft.newId = upgraded).withPhase(Phase.OPENING);
    }

    public UpgradeRecord committed(Lsn position) {
        return changed(draft -> draft.firstCommit = position);
    }

    public UpgradeRecord unfenced(boolean value) {
        return changed(draft -> draft.unfenced = value);
    }

    /// Appends advice for the operator to the note.
    public UpgradeRecord withAdvice(String advice) {
        String separator = note.isEmpty() || advice.isEmpty() ? "" : "; ";
        return changed(draft -> draft.note = note + separator + advice);
    }

    public UpgradeRecord analyzed(String advice) {
        return withAdvice(advice).changed(draft -> draft.analyzed = true);
    }

    /// Gives up an upgrade that is still [tentative][Phase#isTentative()].
    public UpgradeRecord abandoned(String reason) {
        return changed(draft -> draft.note = reason).withPhase(Phase.ROLLED_BACK);
    }

    public UpgradeRecord revertingTo(MemberName next, String reason) {
        return withoutProgress()
                .changed(draft -> {
                    draft.successor = next;
                    draft.note = reason;
                })
                .withPhase(Phase.REVERTING);
    }

    public UpgradeRecord resumingWith(MemberName next) {
        return revertingTo(next, "")
                .changed(draft -> {
                    draft.firstCommit = null;
                    draft.analyzed = false;
                })
                .withPhase(Phase.RESUMING);
    }

    /// Ends a takeover.
    public UpgradeRecord takenOver() {
        return phase == Phase.REVERTING
                ? withPhase(Phase.ROLLED_BACK)
                : withoutProgress().withPhase(Phase.FINISHED);
    }

    /// Resets the progress of all members, because one that stopped for an earlier takeover may be
    /// running again.
    private UpgradeRecord withoutProgress() {
        return changed(draft -> draft.progress.replaceAll((_, _) -> Progress.WAITING));
    }

    private UpgradeRecord changed(Consumer<Draft> change) {
        Draft d = new Draft(this);
        change.accept(d);
        return new UpgradeRecord(
                plan,
                d.phase,
                d.progress,
                d.checkpoint,
                d.newId,
                d.successor,
                d.analyzed,
                d.note,
                d.firstCommit,
                d.unfenced);
    }

    private static final class Draft {
        Phase phase;
        final Map<MemberName, Progress> progress;
        @Nullable Checkpoint checkpoint;
        @Nullable SystemId newId;
        @Nullable MemberName successor;
        boolean analyzed;
        String note;
        @Nullable Lsn firstCommit;
        boolean unfenced;

        Draft(UpgradeRecord from) {
            phase = from.phase;
            progress = new TreeMap<>(from.progress);
            checkpoint = from.checkpoint;
            newId = from.newId;
            successor = from.successor;
            analyzed = from.analyzed;
            note = from.note;
            firstCommit = from.firstCommit;
            unfenced = from.unfenced;
        }
    }
}
