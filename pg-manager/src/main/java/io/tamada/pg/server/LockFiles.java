package io.tamada.pg.server;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;

/// Removes those lock files of a killed server that PostgreSQL would leave to a person.
///
/// It makes such a file and fills it in two steps, and refuses to start for as long as one names no
/// process, or any that lives. Source: `CreateLockFile` in its `miscinit.c`.
public final class LockFiles {

    private static final System.Logger LOG = System.getLogger(LockFiles.class.getName());

    private final PostgresInstance site;

    public LockFiles(PostgresInstance site) {
        this.site = site;
    }

    /// Removes a `postmaster.pid` that was never filled. Any other stays: by it PostgreSQL finds
    /// out whether the last server's shared memory is still in use.
    public void releaseData() {
        removeIf(site.data.file("postmaster.pid"), LockFiles::namesNobody);
    }

    /// Removes the locks of the sockets that the server is about to make, but another server's.
    void releaseSockets() throws InterruptedException {
        String name = ".s.PGSQL." + site.settings.listen.firstPort() + ".lock";
        for (String directory : site.configured("unix_socket_directories").split(",", -1)) {
            removeIf(
                    site.data.root().resolve(directory.strip().replace("\"", "")).resolve(name),
                    lines -> namesNobody(lines) || namesThisData(lines));
        }
    }

    private static boolean namesNobody(List<String> lines) {
        return PostmasterFile.parse(lines) == null;
    }

    private boolean namesThisData(List<String> lines) {
        return lines.size() > 1 && lines.get(1).equals(site.data.root().toString());
    }

    private void removeIf(Path file, Predicate<List<String>> abandoned) {
        try {
            String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
            // In this order: a server works in its data directory before it makes any lock.
            if (abandoned.test(text.lines().toList()) && site.postmaster.family().isEmpty()) {
                Files.delete(file);
                LOG.log(System.Logger.Level.INFO, "Removed {0}: its server is gone", file);
            }
        } catch (NoSuchFileException _) {
            // As after every orderly stop.
        } catch (IOException e) {
            LOG.log(System.Logger.Level.WARNING, "A lock file is left as it is: {0}", e.toString());
        }
    }
}
