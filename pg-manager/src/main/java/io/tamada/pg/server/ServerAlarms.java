package io.tamada.pg.server;

import io.tamada.ha.model.AlarmCode;

/// The kinds of alarm about the local server that only its manager knows.
public final class ServerAlarms {

    public static final AlarmCode REWIND_FAILED = AlarmCode.critical("rewind_failed");
    public static final AlarmCode COMMITS_LOST = AlarmCode.warning("commits_lost");
    public static final AlarmCode SHUTDOWN_BLOCKED = AlarmCode.warning("shutdown_blocked");
    public static final AlarmCode CHECKPOINT_STALLED = AlarmCode.warning("checkpoint_stalled");
    public static final AlarmCode CONFIGURATION_REJECTED =
            AlarmCode.warning("configuration_rejected");
    public static final AlarmCode CONFIGURATION_FALLBACK =
            AlarmCode.warning("configuration_fallback");
    public static final AlarmCode CONFIGURATION_NOT_INSTALLED =
            AlarmCode.warning("configuration_not_installed");
    public static final AlarmCode RESTART_WOULD_FAIL = AlarmCode.warning("restart_would_fail");
    public static final AlarmCode SETTING_REJECTED = AlarmCode.warning("setting_rejected");

    private ServerAlarms() {}
}
