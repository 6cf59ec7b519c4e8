package io.tamada.pg.server;

import io.tamada.ha.storage.DurableFiles;
import io.tamada.pg.process.Signal;
import io.tamada.pg.sql.Sql;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;

/// Logs in to a restored cluster that does not have the configured passwords yet.
///
/// A `trust` line for local superuser connections stays at the top of `pg_hba.conf` only until one
/// connection is open.
public final class TemporaryLogin {

    private static final String MARK = " # temporary login of the agent\n";
    private static final Duration RELOAD_WAIT = Duration.ofSeconds(5);
    private static final Duration POLL = Duration.ofMillis(20);
    private static final ReentrantLock FILE = new ReentrantLock();

    private TemporaryLogin() {}

    /// Opens a connection, without the `trust` line if the server allows that.
    public static Connection open(PostgresInstance instance, Sql.Target target)
            throws SQLException {
        try {
            return Sql.open(target);
        } catch (SQLException e) {
            if (!Sql.isLoginRefused(e) || instance.settings.bootstrap.custom() == null) {
                throw e;
            }
            FILE.lock();
            try {
                return openTrusted(instance, target);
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

    private static Connection openTrusted(PostgresInstance instance, Sql.Target target)
            throws IOException, SQLException, InterruptedException {
        String user = Sql.identifier(target.role().usernameOrSystemUser());
        String line =
                target.address().host().startsWith("/")
                        ? "local all " + user
                        : "host all " + user + " samehost";
        Path file = file(instance);
        write(
                file,
                new String(
                                (line + " trust" + MARK).getBytes(StandardCharsets.UTF_8),
                                StandardCharsets.ISO_8859_1)
                        + read(file));
        try {
            instance.postmaster.signal(Signal.HUP);
            long end = System.nanoTime() + RELOAD_WAIT.toNanos();
            while (true) {
                Thread.sleep(POLL);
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
            remove(instance);
            instance.postmaster.signal(Signal.HUP);
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /// Removes the `trust` line, including one left by a killed agent.
    public static void remove(PostgresInstance instance) throws IOException {
        Path file = file(instance);
        String text = Files.isReadable(file) ? read(file) : "";
        if (text.contains(MARK)) {
            write(
                    file,
                    text.lines()
                            .filter(line -> !line.endsWith(MARK.stripTrailing()))
                            .collect(Collectors.joining("\n", "", "\n")));
        }
    }

    private static Path file(PostgresInstance instance) {
        String configured = instance.files.written("hba_file");
        return configured == null ? instance.files.hba() : Path.of(configured);
    }

    /// This encoding preserves every byte.
    private static String read(Path file) throws IOException {
        return Files.readString(file, StandardCharsets.ISO_8859_1);
    }

    private static void write(Path file, String text) throws IOException {
        DurableFiles.write(
                file.toRealPath(),
                text.getBytes(StandardCharsets.ISO_8859_1),
                Files.getPosixFilePermissions(file));
    }
}
