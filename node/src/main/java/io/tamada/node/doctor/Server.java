package io.tamada.node.doctor;

import io.tamada.dcs.internal.UrlHost;
import io.tamada.pg.source.LoginRehearsal;
import java.net.URI;
import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/// The address of a PostgreSQL server to check.
///
/// @param host a host name, an IP address, or the directory of the Unix-domain socket
record Server(String host, int port) {

    /// Parses a published `postgres://host:port/database`; returns null if it is invalid.
    static @Nullable Server of(@Nullable String connUrl) {
        try {
            UrlHost address =
                    UrlHost.of(URI.create(connUrl == null ? "" : connUrl.split(",", 2)[0]));
            return address == null
                    ? null
                    : new Server(address.host(), address.port() < 0 ? 5432 : address.port());
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /// Connects as the agent does.
    Connection connect(DiagnosticContext context) throws SQLException {
        return twiceIfSlow(() -> context.logins().superuser(host, port));
    }

    /// Logs in as a standby does.
    void replicate(DiagnosticContext context) throws SQLException {
        var _ =
                twiceIfSlow(() -> {
                    context.logins().replicate(host, port);
                    return true;
                });
    }

    private interface Login<T> {
        T run() throws SQLException;
    }

    /// The first login also loads the driver and TLS, which is slow on a busy host.
    private static <T> T twiceIfSlow(Login<T> login) throws SQLException {
        try {
            return login.run();
        } catch (SQLException e) {
            if (!LoginRehearsal.isTimeout(e)) {
                throw e;
            }
            return login.run();
        }
    }

    @Override
    public String toString() {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }
}
