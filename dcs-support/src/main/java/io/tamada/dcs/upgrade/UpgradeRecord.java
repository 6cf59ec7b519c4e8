package io.tamada.dcs.upgrade;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.SystemId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The state of a major upgrade, stored in the `/upgrade` key and changed only by compare-and-set.
///
/// The record outlives the upgrade, so that a member that was away learns what its data is worth.
///
/// @param progress what each member has reported; [Progress#WAITING] if it is missing
/// @param checkpoint the shutdown checkpoint of the old primary; null before it has stopped
/// @param newId the system identifier of the upgraded data; null before [Phase#OPENING]
/// @param successor the member that leads after a rollback; null unless the keys of the DCS must be
///   changed back
/// @param analyzed whether the planner statistics have been rebuilt
/// @param note why the upgrade was rolled back, or what is left for the operator; may be empty
public record UpgradeRecord(
        Plan plan,
        Phase phase,
        Map<MemberName, Progress> progress,
        @Nullable Checkpoint checkpoint,
        @Nullable SystemId newId,
        @Nullable MemberName successor,
        boolean analyzed,
        String note) {

    /// The alarm of the held standby, which is stopped until the operator decides.
    public static final AlarmCode UNFINISHED = AlarmCode.warning("upgrade_unfinished");

    /// The record is read in every HA cycle, so it stays small.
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
        /// The new version serves clients, and the held standby is the way back.
        UPGRADED,
        /// The way back is given up, and the old data is deleted.
        FINISHED,
        /// All servers stop, and the successor takes over with the old data.
        REVERTING,
        /// The old version serves clients again.
        ROLLED_BACK;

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
        /// It keeps the old version until the upgrade is finished, and then does the same.
        HOLD,
        /// It copies all data.
        CLONE
    }

    /// What a member has done.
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

    /// What the operator has confirmed. It never changes.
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

        /// Returns the standby that is the way back; null if there is none.
        public @Nullable MemberName held() {
            return with(Role.HOLD).stream().findFirst().orElse(null);
        }

        public List<MemberName> with(Role role) {
            return roles.keySet().stream().filter(name -> roles.get(name) == role).toList();
        }

        /// A member that was away when the plan was made is cloned.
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
        return new UpgradeRecord(plan, Phase.PREPARING, Map.of(), null, null, null, false, "");
    }

    public Progress progressOf(MemberName name) {
        return progress.getOrDefault(name, Progress.WAITING);
    }

    /// Whether a rollback discards no commit, because the new primary never started.
    public boolean isLossless() {
        return successor == null || successor.equals(plan.leader());
    }

    /// Whether the member may still have data of the other version, so that its timeline and WAL
    /// position mean nothing to the cluster.
    public boolean isOutsider(MemberName name) {
        return phase.isUpgraded()
                ? plan.roles().containsKey(name) && progressOf(name).isBeforeUpgrade()
                : phase == Phase.ROLLED_BACK
                        && !isLossless()
                        && !name.equals(successor)
                        && progress.getOrDefault(name, Progress.DONE) != Progress.DONE;
    }

    public UpgradeRecord in(Phase next) {
        return new UpgradeRecord(
                plan, next, progress, checkpoint, newId, successor, analyzed, note);
    }

    public UpgradeRecord with(MemberName name, Progress reached) {
        Map<MemberName, Progress> all = new TreeMap<>(progress);
        all.put(name, reached);
        return new UpgradeRecord(plan, phase, all, checkpoint, newId, successor, analyzed, note);
    }

    public UpgradeRecord converting(Checkpoint shutdown) {
        return new UpgradeRecord(
                plan, Phase.CONVERTING, progress, shutdown, null, null, false, note);
    }

    public UpgradeRecord opening(SystemId upgraded) {
        return new UpgradeRecord(
                plan, Phase.OPENING, progress, checkpoint, upgraded, null, false, note);
    }

    public UpgradeRecord analyzed(String advice) {
        return new UpgradeRecord(plan, phase, progress, checkpoint, newId, successor, true, advice);
    }

    /// Gives up an upgrade that is still [tentative][Phase#isTentative()].
    public UpgradeRecord abandoned(String reason) {
        return new UpgradeRecord(
                plan, Phase.ROLLED_BACK, progress, checkpoint, null, null, false, reason);
    }

    public UpgradeRecord revertingTo(MemberName next, String reason) {
        return new UpgradeRecord(
                plan, Phase.REVERTING, progress, checkpoint, newId, next, analyzed, reason);
    }
}
