package io.tamada.jdbc.internal;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/// What a server says about itself after the login.
///
/// @param clusterName the parameter `cluster_name`, which the agents set to the scope
/// @param systemId null if the user may not read it
/// @param timeline 0 on a standby, or if the user may not read it
record ServerFacts(boolean standby, String clusterName, @Nullable String systemId, long timeline) {

    private static final String NO_PRIVILEGE = "42501";

    static ServerFacts read(Connection connection) throws SQLException {
        boolean standby;
        String clusterName;
        try (Statement statement = connection.createStatement();
                ResultSet row =
                        statement.executeQuery(
                                "SELECT pg_catalog.pg_is_in_recovery(), pg_catalog.current_setting('cluster_name')")) {
            row.next();
            standby = row.getBoolean(1);
            clusterName = row.getString(2);
        }
        return new ServerFacts(
                standby, clusterName, systemId(connection), standby ? 0 : timeline(connection));
    }

    /// SQL shows the identifier as a signed number, and `pg_controldata` as an unsigned one.
    private static @Nullable String systemId(Connection connection) throws SQLException {
        String signed =
                ifAllowed(
                        connection, "SELECT system_identifier FROM pg_catalog.pg_control_system()");
        return signed == null ? null : Long.toUnsignedString(Long.parseLong(signed));
    }

    private static long timeline(Connection primary) throws SQLException {
        String file =
                ifAllowed(
                        primary,
                        primary.getMetaData().getDatabaseMajorVersion() < 10
                                ? "SELECT pg_catalog.pg_xlogfile_name(pg_catalog.pg_current_xlog_location())"
                                : "SELECT pg_catalog.pg_walfile_name(pg_catalog.pg_current_wal_lsn())");
        return file == null ? 0 : Long.parseLong(file.substring(0, 8), 16);
    }

    private static @Nullable String ifAllowed(Connection connection, String sql)
            throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            return row.next() ? row.getString(1) : null;
        } catch (SQLException e) {
            if (NO_PRIVILEGE.equals(e.getSQLState())) {
                return null;
            }
            throw e;
        }
    }
}
