package io.tamada.jdbc.internal;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.postgresql.core.BaseConnection;
import org.postgresql.util.PSQLWarning;

/// Detects commits whose wait for a synchronous standby was cancelled. PostgreSQL reports such a
/// commit as a success with a warning, although a failover can lose it.
final class CancelledWaits {

    /// The PostgreSQL function that raises the warning. It identifies the warning, whose SQLSTATE
    /// is generic and whose text is translated.
    private static final String ROUTINE = "SyncRepWaitForLSN";

    private static final Set<String> HIDING_LEVELS = Set.of("error", "fatal", "panic");
    private static final Pattern SETS_LEVEL =
            Pattern.compile(
                    "(?is)\\s*((re)?set\\b.*client_min_messages|(reset|discard)\\s+all\\b)");

    private static final int CHECK_TIMEOUT_MILLIS = 5000;

    private CancelledWaits() {}

    /// Returns the latest such warning of a connection or a statement; null if it has none.
    static @Nullable SQLWarning latestWarning(Object source) {
        SQLWarning latest = null;
        for (SQLWarning each = warnings(source); each != null; each = each.getNextWarning()) {
            if (each instanceof PSQLWarning warning
                    && ROUTINE.equals(warning.getServerErrorMessage().getRoutine())) {
                latest = each;
            }
        }
        return latest;
    }

    private static @Nullable SQLWarning warnings(Object source) {
        try {
            if (source instanceof Statement statement) {
                return statement.getWarnings();
            }
            return source instanceof Connection connection ? connection.getWarnings() : null;
        } catch (SQLException closed) {
            return null;
        }
    }

    /// Whether commits need a synchronous standby; also true if the server cannot be asked. An
    /// agent cancels waits only after it has emptied `synchronous_standby_names`, which it never
    /// does in strict mode.
    static boolean mayNeedStandby(Connection connection) {
        try {
            int timeout = connection.getNetworkTimeout();
            connection.setNetworkTimeout(Runnable::run, CHECK_TIMEOUT_MILLIS);
            try {
                return !show(connection, "synchronous_standby_names").isEmpty();
            } finally {
                connection.setNetworkTimeout(Runnable::run, timeout);
            }
        } catch (SQLException e) {
            return true;
        }
    }

    /// Whether the statement can change `client_min_messages`.
    static boolean mayHideWarnings(String sql) {
        return SETS_LEVEL.matcher(sql).lookingAt();
    }

    /// Lowers `client_min_messages` to `warning` if it would hide the warning.
    static void revealWarnings(Connection connection) throws SQLException {
        revealWarnings(connection, show(connection, "client_min_messages"));
    }

    /// Lowers `client_min_messages` if necessary, when the session's level is already known.
    static void revealWarnings(Connection connection, String level) throws SQLException {
        if (HIDING_LEVELS.contains(level)) {
            connection
                    .unwrap(BaseConnection.class)
                    .execSQLUpdate("SET client_min_messages = warning");
        }
    }

    /// Returns the value of a parameter, without beginning a transaction or taking a snapshot in
    /// the application's transaction.
    private static String show(Connection connection, String parameter) throws SQLException {
        ResultSet row = connection.unwrap(BaseConnection.class).execSQLQuery("SHOW " + parameter);
        try {
            row.next();
            return row.getString(1);
        } finally {
            row.getStatement().close();
        }
    }
}
