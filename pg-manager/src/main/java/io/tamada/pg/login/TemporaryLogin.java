package io.tamada.pg.login;

import io.tamada.ha.limits.Input;
import io.tamada.ha.storage.DurableFiles;
import io.tamada.pg.config.file.ConfigFiles;
import io.tamada.pg.hba.PeerRule;
import io.tamada.pg.internal.PostgresText;
import io.tamada.pg.os.Signal;
import io.tamada.pg.os.Wait;
import io.tamada.pg.server.Postmaster;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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

    private static final String MARK = " # temporary login of the agent\n";
    private static final Duration RELOAD_WAIT = Duration.ofSeconds(5);
    private static final Duration POLL = Duration.ofMillis(20);
    private static final ReentrantLock FILE = new ReentrantLock();

    private final ConfigFiles files;
    private final Postmaster postmaster;

    TemporaryLogin(ConfigFiles files, Postmaster postmaster) {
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
            FILE.lock();
            try {
                return openAsPeer(target.at(socket.get()));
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
                FILE.unlock();
            }
        }
    }

    private Connection openAsPeer(Sql.Target target)
            throws IOException, SQLException, InterruptedException {
        if (!target.address().host().startsWith("/")) {
            throw new IOException("that needs a Unix-domain socket; set unix_socket_directories");
        }
        PeerRule rule = new PeerRule(target.role().usernameOrSystemUser());
        try {
            for (String line : rule.mapping()) {
                prepend(files.identInUse(), line);
            }
            prepend(files.hbaInUse(), rule.entry());
            postmaster.signal(Signal.HUP);
            long end = System.nanoTime() + RELOAD_WAIT.toNanos();
            while (true) {
                Wait.pause(POLL);
                try {
                    return Sql.open(target);
                } catch (SQLException e) {
                    if (!Sql.isLoginRefused(e) || System.nanoTime() - end >= 0) {
                        throw e;
                    }
                }
            }
        } finally {
            // An interrupt would close the file before it is written.
            boolean interrupted = Thread.interrupted();
            remove();
            postmaster.signal(Signal.HUP);
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private static void prepend(Path file, String line) throws IOException {
        write(file, PostgresText.of(line + MARK).followedBy(PostgresText.read(file)));
    }

    /// Removes the temporary rule, including one left by a killed agent.
    void remove() throws IOException {
        remove(files.hbaInUse());
        remove(files.identInUse());
    }

    private static void remove(Path file) throws IOException {
        if (!Files.isReadable(file)) {
            return;
        }
        try {
            PostgresText text = PostgresText.read(file);
            PostgresText kept =
                    text.edited(line -> line.endsWith(MARK.stripTrailing()) ? null : line);
            if (!kept.equals(text)) {
                write(file, kept);
            }
        } catch (Input.Refused _) {
            // No rule is added to such a file.
        }
    }

    private static void write(Path file, PostgresText text) throws IOException {
        DurableFiles.write(file.toRealPath(), text.bytes(), Files.getPosixFilePermissions(file));
    }
}
