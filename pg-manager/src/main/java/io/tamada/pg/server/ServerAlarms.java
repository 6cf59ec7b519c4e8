package io.tamada.pg.server;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;

/// The alarm codes for problems of the local server that only its manager can detect.
public final class ServerAlarms {

    public static final AlarmCode REWIND_FAILED =
            AlarmCode.critical("rewind_failed", "pg_rewind failed or was interrupted");
    public static final AlarmCode COMMITS_LOST =
            AlarmCode.warning("commits_lost", "Commits were lost");
    public static final AlarmCode SHUTDOWN_BLOCKED =
            AlarmCode.note("shutdown_blocked", "WAL senders were terminated during a shutdown");
    public static final AlarmCode CHECKPOINT_STALLED =
            AlarmCode.warning("checkpoint_stalled", "Checkpoint after a promotion does not finish");
    public static final AlarmCode CONFIGURATION_REJECTED =
            AlarmCode.warning("configuration_rejected", "Configuration rejected");
    public static final AlarmCode CONFIGURATION_FALLBACK =
            AlarmCode.warning("configuration_fallback", "Running on the previous configuration");
    public static final AlarmCode CONFIGURATION_NOT_INSTALLED =
            AlarmCode.warning("configuration_not_installed", "Configuration not installed");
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
