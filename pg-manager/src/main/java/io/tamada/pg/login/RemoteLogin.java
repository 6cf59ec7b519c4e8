package io.tamada.pg.login;

import io.tamada.dcs.libpq.LibpqEnvironment;
import io.tamada.pg.server.PostgresInstance;
import io.tamada.pg.sql.DriverSession;
import io.tamada.pg.sql.RemoteSession;
import io.tamada.pg.sql.Sql;
import java.net.UnknownHostException;
import java.sql.SQLException;

/// Logs in to another server wherever libpq can. The JDBC driver goes first, because it starts no
/// process, but it lacks some of libpq's methods, variables and files.
public final class RemoteLogin {
    private RemoteLogin() {}

    public static RemoteSession open(PostgresInstance instance, Sql.Target target)
            throws SQLException {
        if (LibpqEnvironment.ofProcess().beyondDriver(target.role().tls()) != null) {
            return LibpqSession.open(instance, target);
        }
        try {
            return new DriverSession(Sql.open(target));
        } catch (SQLException e) {
            if (failsForEveryClient(e, target) || instance.binaries.missing("psql") != null) {
                throw e;
            }
            return withLibpq(instance, target, e);
        }
    }

    /// If the server rejects both, the driver has its SQLSTATE.
    private static RemoteSession withLibpq(
            PostgresInstance instance, Sql.Target target, SQLException ofDriver)
            throws SQLException {
        try {
            return LibpqSession.open(instance, target);
        } catch (SQLException e) {
            throw Sql.isLoginRefused(e) && Sql.isLoginRefused(ofDriver)
                    ? new SQLException(e.getMessage(), ofDriver.getSQLState(), e)
                    : e;
        }
    }

    /// A second attempt would double a timeout, or the count of wrong passwords.
    private static boolean failsForEveryClient(SQLException e, Sql.Target target) {
        String state = String.valueOf(e.getSQLState());
        return Sql.isUnanswered(e)
                || Thread.currentThread().isInterrupted()
                || e.getCause() instanceof UnknownHostException
                || state.startsWith("5")
                || (state.equals("28P01") && target.role().password() != null);
    }
}
