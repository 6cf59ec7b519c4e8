package io.tamada.pg.upgrade;

import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.os.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// The WAL files that are waiting to be archived. A shutdown waits for all of them, and no client
/// is served meanwhile.
final class ArchiveBacklog {
    /// A busy server is rarely without a backlog of this many files.
    static final int NORMAL = 2;

    private static final System.Logger LOG = System.getLogger(ArchiveBacklog.class.getName());
    private static final String READY = ".ready";
    private static final Duration POLL = Duration.ofMillis(200);

    private ArchiveBacklog() {}

    static List<Path> files(Path wal) throws IOException {
        return DataDirectory.names(wal.resolve("archive_status"), name -> name.endsWith(READY))
                .stream()
                .map(name -> wal.resolve(name.substring(0, name.length() - READY.length())))
                .filter(Files::exists)
                .toList();
    }

    /// Waits until the backlog is normal.
    ///
    /// @throws IOException if it does not shrink within the timeout
    static void await(Path wal, Duration timeout) throws IOException, InterruptedException {
        int least = files(wal).size();
        if (least > NORMAL) {
            LOG.log(
                    System.Logger.Level.INFO,
                    "Waiting for the archiver before the upgrade: {0} WAL files",
                    least);
        }
        while (least > NORMAL) {
            int before = least;
            boolean shrinks = Wait.until(timeout, POLL, () -> files(wal).size() < before);
            int count = files(wal).size();
            if (!shrinks) {
                throw new IOException(
                        "the archiver does not catch up: " + count + " WAL files are waiting");
            }
            least = Math.min(count, before - 1);
        }
    }
}
