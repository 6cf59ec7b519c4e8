package io.tamada.pg.action;

import java.util.Locale;

/// Every destructive action of the agent: whatever drops, kills, deletes or reverts something. Only
/// fencing is not listed, because it must not wait for anything. The list is shown in
/// `docs/internals/pg-manager.md`.
public enum Action {
    // Processes that have lost their parent.
    KILL_ORPHANED_PROGRAMS(
            InPause.ALLOWED,
            "kill leftover programs that still write to the data directory",
            "the data is about to be replaced, and they were left running by an earlier agent"),
    KILL_STALLED_REWIND(
            InPause.ALLOWED,
            "kill pg_rewind",
            "it makes no progress, its source does not respond, and the member has a new source"),

    // The data directory.
    DELETE_DATA(
            InPause.ALLOWED,
            "delete the old data before a clone or a bootstrap",
            "a clone replaces the data, or a recorded clone or bootstrap has not finished"),
    SET_BOOTSTRAP_ASIDE(
            InPause.ALLOWED,
            "move the data of a bootstrap aside",
            "the bootstrap has failed or was interrupted"),
    SET_FILES_ASIDE(
            InPause.ALLOWED,
            "move files of unknown origin aside",
            "they are in the way of a requested clone, or the directory of an interrupted one has a control file"),
    DELETE_COPIED_SLOTS(
            InPause.ALLOWED,
            "delete the replication slots that pg_rewind has copied",
            "pg_rewind has copied them from the source, before PostgreSQL 11"),
    DELETE_UNCONFIRMED_WAL(
            InPause.ALLOWED,
            "delete saved WAL of commits that were probably never acknowledged",
            "its commits were probably never acknowledged, and newer WAL or a repair needs the room"),
    ERASE_ABANDONED_WAL(
            InPause.ALLOWED,
            "clean up WAL that pg_rewind has left over, which the database no longer uses",
            "a rewind has left segments that go on past the fork point"),
    MOVE_VERSION(
            InPause.ALLOWED,
            "move a data directory for a major upgrade",
            "a major upgrade exchanges the versions, is rolled back, or ends without deleting the old one"),
    DELETE_OLD_VERSION(
            InPause.ALLOWED,
            "delete data of the old version",
            "the new version has already used its table files, or the upgrade is finished"),
    DELETE_NEW_VERSION(
            InPause.ALLOWED,
            "delete data of the new version",
            "no server has run on it, and the upgrade begins again or is given up"),
    DELETE_UPGRADE_WORK(
            InPause.ALLOWED,
            "delete the work directories of an upgrade",
            "the upgrade or its rollback has ended"),
    DROP_OVERTAKEN_SLOTS(
            InPause.ALLOWED,
            "drop logical slots",
            "a rollback, or its cancellation, discards WAL that their consumers may have read"),
    KILL_UPGRADE_PROGRAMS(
            InPause.ALLOWED,
            "kill the programs of an upgrade",
            "a step or a check was interrupted, and they are still running"),

    // The archive.
    GIVE_UP_RESTORE(
            InPause.ALLOWED,
            "kill restore_command",
            "a slow archive keeps a standby from replaying its local WAL or from streaming; in a pause, only while its upstream accepts connections"),
    PROMOTE_WITHOUT_ARCHIVE(
            InPause.ALLOWED,
            "kill restore_command to finish the promotion",
            "the archive delivers no WAL, and has no more than the failover may lose"),
    KILL_DELIVERY(
            InPause.ALLOWED,
            "kill an archive command that the agent has started",
            "it delivers a former primary's WAL, and has delayed a rewind, a clone or the agent's exit by pg_ctl_timeout"),
    KILL_ARCHIVE_WORKER(
            InPause.ALLOWED,
            "kill the background worker of pgBackRest's archive-async",
            "a rewind or a clone is about to replace the WAL that it reads, and the agent has archived or copied that WAL"),
    DISCARD_UNAUTHORIZED_WAL(
            InPause.ALLOWED,
            "leave WAL of an unauthorized promotion out of the archive",
            "it was written after a promotion without the lease, and the data is about to be replaced"),

    // Replication.
    DROP_SLOT(
            InPause.WITHHELD,
            "drop a replication slot",
            "it is not required, is physical but defined as logical, is an invalidated or outdated copy, or belongs to an absent member while disk space or slots run out"),
    DROP_STUCK_SLOT(
            InPause.ALLOWED,
            "drop an unusable replication slot",
            "it is invalidated or cannot be advanced, and a new slot or copy replaces it"),
    END_SLOT_SENDER(
            InPause.WITHHELD,
            "end a WAL sender",
            "it holds the slot of an absent member, whose WAL is about to fill the disk"),
    END_INVALID_SLOT_SENDER(
            InPause.ALLOWED,
            "end the WAL sender of an invalidated slot",
            "the slot retains no WAL and can hold up logical consumers, so a new one replaces it"),
    CANCEL_COMMIT_WAITS(
            InPause.ALLOWED,
            "release commits that wait for a standby that is no longer required",
            "no synchronous standby is required any more, but a checkpoint delays that change"),

    // Stops and promotions.
    END_AUTOVACUUM(
            InPause.ALLOWED,
            "end autovacuum workers",
            "before the checkpoints that precede a stop"),
    END_BLOCKING_SENDERS(
            InPause.ALLOWED,
            "end WAL senders",
            "a fast shutdown has waited for their consumers or standbys for 2 to 5 s"),
    END_ARCHIVER(
            InPause.ALLOWED,
            "end the archiver",
            "it delays a restart or a switchover by 3 s, and its WAL is archived later"),
    ESCALATE_SHUTDOWN(
            InPause.ALLOWED,
            "change to an immediate shutdown",
            "a fast shutdown has timed out, or makes no progress"),
    KILL_SERVER(InPause.ALLOWED, "kill the server", "an immediate shutdown has timed out"),
    END_REPLAY_BLOCKERS(
            InPause.ALLOWED,
            "end sessions that hold up WAL replay on a standby",
            "replay waits for their queries, and commits or a promotion wait for replay"),

    // The configuration.
    START_WITH_PREVIOUS_VALUES(
            InPause.ALLOWED,
            "start PostgreSQL with the last parameters that worked",
            "it has failed twice with the same error on parameters that have never been in effect");

    /// Whether an action may run while the cluster is paused.
    public enum InPause {
        /// The agent decides on the action by itself, so it is skipped during a pause.
        WITHHELD,
        /// The action is a step of a task, and the policy has already decided whether that task may
        /// run during a pause.
        ALLOWED
    }

    private final InPause inPause;
    private final String text;
    private final String occasion;

    Action(InPause inPause, String text, String occasion) {
        this.inPause = inPause;
        this.text = text;
        this.occasion = occasion;
    }

    /// Returns the ID in the journal.
    public String id() {
        return name().toLowerCase(Locale.ROOT);
    }

    public InPause inPause() {
        return inPause;
    }

    /// Returns a description of the action, in the imperative.
    public String text() {
        return text;
    }

    /// Returns the situation in which the agent takes this action, for the manual.
    public String occasion() {
        return occasion;
    }
}
