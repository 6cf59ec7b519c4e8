package io.tamada.pg.server;

import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.PostmasterFile;
import io.tamada.pg.internal.PostgresText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;

/// Removes stale lock files of a killed server that PostgreSQL does not remove itself.
///
/// PostgreSQL creates and fills a lock file in two steps. It refuses to start if the file contains
/// no PID, or the PID of any live process. Source: `CreateLockFile` in `miscinit.c`.
public final class LockFiles {

    private static final System.Logger LOG = System.getLogger(LockFiles.class.getName());

    private final DataDirectory data;
    private final Postmaster postmaster;

    public LockFiles(DataDirectory data, Postmaster postmaster) {
        this.data = data;
        this.postmaster = postmaster;
    }

    /// Removes a `postmaster.pid` that contains no PID. Any other is kept, because PostgreSQL uses
    /// it to check whether the old shared memory is still in use.
    public void removeEmptyPidFile() {
        removeIf(data.file("postmaster.pid"), LockFiles::hasNoPid);
    }

    /// Removes the lock files of the sockets that the server will create, unless they belong to
    /// another server.
    ///
    /// @param directories the value of `unix_socket_directories`
    public void removeStaleSocketLocks(String directories, int port) {
        String name = ".s.PGSQL." + port + ".lock";
        for (String directory : directories.split(",", -1)) {
            removeIf(
                    data.root().resolve(directory.strip().replace("\"", "")).resolve(name),
                    lines -> hasNoPid(lines) || namesThisData(lines));
        }
    }

    private static boolean hasNoPid(List<String> lines) {
        return PostmasterFile.parse(lines) == null;
    }

    private boolean namesThisData(List<String> lines) {
        return lines.size() > 1 && lines.get(1).equals(data.root().toString());
    }

    private void removeIf(Path file, Predicate<List<String>> abandoned) {
        try {
            String text = PostgresText.read(file).text();
            // Read the file first: a server enters its data directory before it creates any lock
            // file.
            if (abandoned.test(text.lines().toList()) && postmaster.serverProcesses().isEmpty()) {
                Files.delete(file);
                LOG.log(System.Logger.Level.INFO, "Removed stale lock file {0}", file);
            }
        } catch (NoSuchFileException _) {
            // Normal after a clean shutdown.
        } catch (IOException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "Could not check or remove a lock file: {0}",
                    e.toString());
        }
    }
}
