package io.tamada.io.libpq;

import io.tamada.ha.model.internal.Errors;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.ZoneId;
import java.util.TimeZone;
import java.util.TreeSet;

/// Finds a name for the JVM's time zone that PostgreSQL accepts.
///
/// The JDBC driver sends that name with every login, and has no property for it. Java knows old
/// names such as `Asia/Calcutta`, which the server's operating system may lack. Another name for
/// the same rules changes no time that this JVM computes.
public final class ZoneAliases {
    private static final System.Logger LOG = System.getLogger(ZoneAliases.class.getName());
    private static final String INVALID_PARAMETER_VALUE = "22023";

    private ZoneAliases() {}

    /// One attempt to log in.
    public interface Login {
        Connection open() throws SQLException;
    }

    /// Logs in. If the server refuses the time zone, the JVM keeps the first alias that it accepts.
    public static Connection connectWithAcceptedZone(Login login) throws SQLException {
        try {
            return login.open();
        } catch (SQLException e) {
            if (!refusesZone(e)) {
                throw e;
            }
            return withAlias(login, e);
        }
    }

    private static boolean refusesZone(SQLException e) {
        return INVALID_PARAMETER_VALUE.equals(e.getSQLState())
                && Errors.text(e).contains("TimeZone");
    }

    private static synchronized Connection withAlias(Login login, SQLException refusal)
            throws SQLException {
        TimeZone original = TimeZone.getDefault();
        for (String alias : new TreeSet<>(ZoneId.getAvailableZoneIds())) {
            if (ZoneId.of(alias).getRules().equals(original.toZoneId().getRules())) {
                TimeZone.setDefault(TimeZone.getTimeZone(alias));
                try {
                    Connection connection = login.open();
                    LOG.log(
                            System.Logger.Level.INFO,
                            "Using the name {0} for time zone {1}, which PostgreSQL does not know",
                            alias,
                            original.getID());
                    return connection;
                } catch (SQLException e) {
                    TimeZone.setDefault(original);
                    if (!refusesZone(e)) {
                        throw e;
                    }
                }
            }
        }
        throw refusal;
    }
}
