package io.tamada.jdbc.internal;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a server says about itself after the login.
///
/// @param clusterName the parameter `cluster_name`, which the agents set to the scope
/// @param systemId null if the user may not read it
/// @param timeline 0 on a standby, or if the user may not read it
/// @param messageLevel the session's `client_min_messages`
record ServerFacts(
        boolean standby,
        String clusterName,
        @Nullable String systemId,
        long timeline,
        String messageLevel) {

    private static final String NO_PRIVILEGE = "42501";
    private static final String UNKNOWN = "NULL";
    private static final String SYSTEM_ID = "(pg_catalog.pg_control_system()).system_identifier";

    /// Reads the values in one round trip. PostgreSQL refuses a whole query if the user may not
    /// call one of its functions, even in a branch that is not taken. The query is then repeated
    /// without that function.
    static ServerFacts read(Connection connection) throws SQLException {
        String walFile =
                "CASE WHEN NOT pg_catalog.pg_is_in_recovery() THEN "
                        + (connection.getMetaData().getDatabaseMajorVersion() < 10
                                ? "pg_catalog.pg_xlogfile_name(pg_catalog.pg_current_xlog_location())"
                                : "pg_catalog.pg_walfile_name(pg_catalog.pg_current_wal_lsn())")
                        + " END";
        for (String columns :
                List.of(
                        SYSTEM_ID + ", " + walFile,
                        UNKNOWN + ", " + walFile,
                        SYSTEM_ID + ", " + UNKNOWN)) {
            try {
                return query(connection, columns);
            } catch (SQLException e) {
                if (!NO_PRIVILEGE.equals(e.getSQLState())) {
                    throw e;
                }
            }
        }
        return query(connection, UNKNOWN + ", " + UNKNOWN);
    }

    /// The role is read before the WAL file, so a server that is promoted in between is never taken
    /// for a primary whose timeline is unknown.
    private static ServerFacts query(Connection connection, String systemIdAndWalFile)
            throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row =
                        statement.executeQuery(
                                "SELECT pg_catalog.pg_is_in_recovery(), pg_catalog.current_setting('cluster_name'),"
                                        + " pg_catalog.current_setting('client_min_messages'), "
                                        + systemIdAndWalFile)) {
            row.next();
            boolean standby = row.getBoolean(1);
            // SQL shows the identifier as a signed number, and pg_controldata as an unsigned one.
            String signed = row.getString(4);
            String file = row.getString(5);
            return new ServerFacts(
                    standby,
                    row.getString(2),
                    signed == null ? null : Long.toUnsignedString(Long.parseLong(signed)),
                    standby || file == null ? 0 : Long.parseLong(file.substring(0, 8), 16),
                    row.getString(3));
        }
    }
}
