package io.tamada.pg.server;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;

/// The alarm codes for problems of the local server that only its manager can detect.
public final class ServerAlarms {

    public static final AlarmCode REWIND_FAILED =
            AlarmCode.critical("rewind_failed", "pg_rewind failed or was interrupted");

    /// This member had commits that the present leader never received, and clients may have seen
    /// them succeed. The agent has discarded them when it rewound or cloned the member, which now
    /// works normally. It has [saved their WAL](../replication.md#lost-transactions) in the
    /// directory that the alarm names. That may be the only copy.
    ///
    /// The file `transactions.txt` in that directory has the ID, the WAL position and the time of
    /// each transaction. Compare the times with your application's log, and repeat the work that is
    /// missing. If you need more detail, there are two ways:
    ///
    /// * To see which relations and blocks a transaction changed, run `pg_waldump --xid=ID
    ///   FIRST_SEGMENT LAST_SEGMENT` in that directory.
    /// * To get the rows, restore a backup from before the failover on another host. Add the saved
    ///   files to a copy of the archive, and recover with `recovery_target_timeline` set to the
    ///   timeline of the last saved segment.
    ///
    /// To end the alarm, move or delete the directory.
    public static final AlarmCode COMMITS_LOST =
            AlarmCode.warning("commits_lost", "Commits were lost");

    /// Logical consumers or lagging standbys delayed a shutdown, so the agent disconnected them.
    /// The note names their slots and clears after five minutes. Check that these consumers have
    /// reconnected and keep up.
    public static final AlarmCode SHUTDOWN_BLOCKED =
            AlarmCode.note("shutdown_blocked", "WAL senders were terminated during a shutdown");

    /// The new primary has not finished its first checkpoint. A former primary cannot be rewound
    /// until it has. Check the disk and the server log of the new primary.
    public static final AlarmCode CHECKPOINT_STALLED =
            AlarmCode.warning("checkpoint_stalled", "Checkpoint after a promotion does not finish");

    /// The member has not installed a change, because PostgreSQL [would not start with
    /// it](changes.md#the-trial-start), or because it would lock out the agent or replication. The
    /// message names the settings and the reason. Their previous values stay in effect.
    ///
    /// Undo the change with `tamadactl edit-config demo --undo`, correct the settings, or supply
    /// the file that is missing.
    public static final AlarmCode CONFIGURATION_REJECTED =
            AlarmCode.warning("configuration_rejected", "Configuration rejected");

    /// PostgreSQL did not start with the new settings, so it [runs with the previous
    /// ones](changes.md#fallback). Undo or correct the change. If you remove the cause instead, for
    /// example by adding memory, run `tamadactl restart demo NAME`.
    public static final AlarmCode CONFIGURATION_FALLBACK =
            AlarmCode.warning("configuration_fallback", "Running on the previous configuration");

    /// The agent cannot write PostgreSQL's configuration files, or cannot confirm that the server
    /// has reloaded them. It keeps trying, and the message has the error. Check the free space and
    /// the permissions of the directory with these files (`postgresql.config_dir`), and check that
    /// the agent can log in.
    public static final AlarmCode CONFIGURATION_NOT_INSTALLED =
            AlarmCode.warning("configuration_not_installed", "Configuration not installed");

    /// The server keeps running, but you must correct this before its next restart.
    ///
    /// * `setting_rejected` means that a parameter is unknown or has an [invalid
    ///   value](changes.md#rejected-changes). Correct it with `tamadactl edit-config`, or in the
    ///   member's file.
    /// * `restart_would_fail` means that the server could not start again, for example because its
    ///   binaries, a library or a certificate are missing on the host. Put the files back, or
    ///   correct the setting that names them.
    public static final AlarmCode RESTART_WOULD_FAIL =
            AlarmCode.warning("restart_would_fail", "Invalid parameter or missing library");

    public static final AlarmCode SETTING_REJECTED =
            AlarmCode.warning("setting_rejected", "Invalid parameter or missing library");

    private ServerAlarms() {}

    /// Returns the finding that the running server would not start again.
    public static Finding restartWouldFail(String message) {
        return RESTART_WOULD_FAIL.finding(message, "correct this before the next restart");
    }
}
