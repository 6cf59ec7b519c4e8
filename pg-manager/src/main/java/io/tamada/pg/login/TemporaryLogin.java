package io.tamada.pg.login;

import io.tamada.pg.config.file.ConfigFileWriter;
import io.tamada.pg.hba.PeerRule;
import io.tamada.pg.os.Signal;
import io.tamada.pg.os.Wait;
import io.tamada.pg.server.Postmaster;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/// Logs in to a restored cluster that does not have the configured passwords yet.
///
/// A [PeerRule] for the superuser stays at the top of `pg_hba.conf` only until one connection is
/// open.
final class TemporaryLogin {

    private static final Duration RELOAD_WAIT = Duration.ofSeconds(5);
    private static final Duration POLL = Duration.ofMillis(20);
    private static final ReentrantLock HBA_LOCK = new ReentrantLock();

    private final ConfigFileWriter files;
    private final Postmaster postmaster;

    TemporaryLogin(ConfigFileWriter files, Postmaster postmaster) {
        this.files = files;
        this.postmaster = postmaster;
    }

    /// Opens a connection, without the temporary rule if the server allows that.
    Connection open(Sql.Target target, Supplier<ServerAddress> socket) throws SQLException {
        try {
            return Sql.open(target);
        } catch (SQLException e) {
            if (!Sql.isLoginRefused(e)) {
                throw e;
            }
            HBA_LOCK.lock();
            try {
                return openAsPeer(target.withAddress(socket.get()));
            } catch (IOException failure) {
                throw new SQLException(
                        Sql.problem(e)
                                + "; could not edit pg_hba.conf to set the passwords: "
                                + failure,
                        e.getSQLState(),
                        failure);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                throw e;
            } finally {
                HBA_LOCK.unlock();
            }
        }
    }

    private Connection openAsPeer(Sql.Target target)
            throws IOException, SQLException, InterruptedException {
        if (!target.address().host().startsWith("/")) {
            throw new IOException("that needs a Unix-domain socket; set unix_socket_directories");
        }
        try {
            files.writeTemporaryRule(new PeerRule(target.role().usernameOrSystemUser()));
            postmaster.signal(Signal.HUP);
            boolean _ = Wait.until(RELOAD_WAIT, POLL, () -> canLogIn(target));
            return Sql.open(target);
        } finally {
            // An interrupt would close the file before it is written.
            boolean interrupted = Thread.interrupted();
            files.removeTemporaryRule();
            postmaster.signal(Signal.HUP);
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private static boolean canLogIn(Sql.Target target) throws SQLException {
        try (Connection _ = Sql.open(target)) {
            return true;
        } catch (SQLException e) {
            if (!Sql.isLoginRefused(e)) {
                throw e;
            }
            return false;
        }
    }
}
