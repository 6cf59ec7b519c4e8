package io.tamada.pg.sql;

import java.time.Duration;

/// The settings on which the agent's sessions and tools depend. Connection options override the
/// defaults of the server, the database and the role.
public final class SessionOptions {

    /// The options for all versions. The isolation level is set because a standby refuses
    /// `serializable`.
    private static final String COMMON =
            " -c default_transaction_isolation=read\\ committed -c default_transaction_read_only=off"
                    + " -c role=none -c lock_timeout=0 -c idle_in_transaction_session_timeout=0 -c exit_on_error=off"
                    + " -c standard_conforming_strings=on -c quote_all_identifiers=off -c bytea_output=hex -c search_path=pg_catalog";

    private SessionOptions() {}

    /// Returns the value for `PGOPTIONS` or the driver's `options`, for every PostgreSQL version.
    ///
    /// @param statementTimeout zero for none
    public static String of(Duration statementTimeout) {
        return "-c statement_timeout=" + statementTimeout.toMillis() + COMMON;
    }

    /// Returns the options that keep a login trigger from blocking the session. Only a superuser
    /// may turn triggers off. Other roles get `synchronous_commit=local`, so that a trigger's
    /// writes do not wait for a standby.
    public static String forLoginTriggers(int version, boolean superuser) {
        if (!superuser || version == 0) {
            return " -c synchronous_commit=local";
        }
        return version >= 170_000 ? " -c event_triggers=off" : "";
    }

    /// Returns `PGOPTIONS` for a tool, which may be idle or in one transaction for long.
    public static String ofTool(int version, boolean superuser) {
        return of(Duration.ZERO) + ofVersion(version, superuser);
    }

    /// Returns the options that depend on the version and the role. The timeouts are turned off at
    /// login, because a short one could end the session before its first statement.
    ///
    /// @param version `server_version_num`; 0 if it is unknown
    public static String ofVersion(int version, boolean superuser) {
        return forLoginTriggers(version, superuser)
                + (version >= 140_000 ? " -c idle_session_timeout=0" : "")
                + (version >= 170_000 ? " -c transaction_timeout=0" : "");
    }
}
