package io.tamada.pg.upgrade;

import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.os.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// The WAL that waits for the archiver. A shutdown waits for all of it, while no client is served.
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
        int least = Integer.MAX_VALUE;
        long since = 0;
        for (int count = files(wal).size(); count > NORMAL; count = files(wal).size()) {
            if (least == Integer.MAX_VALUE) {
                LOG.log(
                        System.Logger.Level.INFO,
                        "Waiting for the archiver before the upgrade: {0} WAL files",
                        count);
            }
            if (count < least) {
                least = count;
                since = System.nanoTime();
            } else if (System.nanoTime() - since >= timeout.toNanos()) {
                throw new IOException(
                        "the archiver does not catch up: " + count + " WAL files are waiting");
            }
            Wait.pause(POLL);
        }
    }
}
