package io.tamada.jdbc.internal;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/// An open pgjdbc connection that another thread can abort.
final class Session {

    private static final Logger LOG = Logger.getLogger(Session.class.getName());

    private final Connection connection;
    private final Sockets sockets;
    private final Login login;
    private volatile boolean onPrimary;
    private volatile boolean cancelRequested;
    private volatile @Nullable String successor;

    Session(Connection connection, Sockets sockets, Login login) {
        this.connection = connection;
        this.sockets = sockets;
        this.login = login;
        onPrimary = !login.server().standby();
    }

    Connection connection() {
        return connection;
    }

    Candidate server() {
        return login.server();
    }

    Login login() {
        return login;
    }

    boolean isOnPrimary() {
        return onPrimary;
    }

    /// Records that the server is the primary. Sessions survive the promotion of a standby.
    void promoted() {
        onPrimary = true;
    }

    /// Whether the application has asked the connection to cancel the current call.
    boolean isCancelRequested() {
        return cancelRequested;
    }

    void cancelRequested(boolean value) {
        cancelRequested = value;
    }

    /// The member whose promotion aborted this session; null if it was not aborted.
    @Nullable String successor() {
        return successor;
    }

    boolean isClosed() {
        try {
            return successor != null || connection.isClosed();
        } catch (SQLException e) {
            return true;
        }
    }

    /// Makes all current and future calls fail. Does not block.
    void abort(String newPrimary) {
        successor = newPrimary;
        sockets.reset();
        try {
            connection.abort(task -> Daemons.start("tamada-jdbc abort", task));
        } catch (SQLException e) {
            LOG.log(Level.WARNING, "Could not abort a connection to " + server().address(), e);
        }
    }

    /// Closes a session that the application never got. Does not block.
    void discard() {
        Daemons.start(
                "tamada-jdbc close",
                () -> {
                    try {
                        connection.close();
                    } catch (SQLException e) {
                        LOG.log(Level.FINE, "Could not close an unused connection", e);
                    }
                });
    }
}
