package io.tamada.pg.login;

import io.tamada.io.libpq.LibpqEnvironment;
import io.tamada.pg.sql.DriverSession;
import io.tamada.pg.sql.RemoteSession;
import io.tamada.pg.sql.Sql;
import java.net.UnknownHostException;
import java.sql.SQLException;

/// Logs in to another server in every setup that libpq supports. The JDBC driver is tried first,
/// because it starts no process. `psql` is the fallback, because the driver lacks some of libpq's
/// authentication methods, environment variables and files.
final class RemoteLogin {
    private RemoteLogin() {}

    static RemoteSession open(ClientPrograms clients, Sql.Target target) throws SQLException {
        if (LibpqEnvironment.ofProcess().settingUnsupportedByDriver(target.role().tls()) != null) {
            return LibpqSession.open(clients, target);
        }
        try {
            return new DriverSession(Sql.open(target));
        } catch (SQLException e) {
            if (failsForEveryClient(e, target) || !clients.hasPsql()) {
                throw e;
            }
            return withLibpq(clients, target, e);
        }
    }

    /// Tries `psql` after the driver has failed. If the server rejects both logins, the exception
    /// gets the driver's SQLSTATE, because libpq reports none.
    private static RemoteSession withLibpq(
            ClientPrograms clients, Sql.Target target, SQLException ofDriver) throws SQLException {
        try {
            return LibpqSession.open(clients, target);
        } catch (SQLException e) {
            throw Sql.isLoginRefused(e) && Sql.isLoginRefused(ofDriver)
                    ? new SQLException(e.getMessage(), ofDriver.getSQLState(), e)
                    : e;
        }
    }

    /// Whether `psql` would fail in the same way. A second attempt would then only double the
    /// timeout, or the number of wrong passwords sent.
    private static boolean failsForEveryClient(SQLException e, Sql.Target target) {
        String state = String.valueOf(e.getSQLState());
        return Sql.isUnanswered(e)
                || Thread.currentThread().isInterrupted()
                || e.getCause() instanceof UnknownHostException
                || state.startsWith("5")
                || (state.equals("28P01") && target.role().password() != null);
    }
}
