package io.tamada.pg.archive;

import io.tamada.ha.model.internal.Errors;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.WalQueue;
import io.tamada.pg.timeline.HistoryFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Prevents a promoted server from archiving its incomplete copy of a segment in which streaming
/// ended. Another member may have archived that segment, so the archive would refuse the copy, and
/// the archiver would be blocked forever.
///
/// A failure here is only logged: it must not prevent a promotion, and a blocked archiver raises
/// its own alarm.
final class IncompleteSegments {

    private static final System.Logger LOG = System.getLogger(IncompleteSegments.class.getName());

    private final DataDirectory data;
    private final HistoryFiles timelines;

    IncompleteSegments(DataDirectory data) {
        this.data = data;
        timelines = new HistoryFiles(data);
    }

    /// Marks segments as `.done` that a later timeline continues, or that precede an archived one.
    /// The last segment of a timeline or of a base backup may have no status file, and a primary
    /// archives such a segment before it removes it.
    void beforePromotion() {
        WalQueue wal = new WalQueue(data.walDirectory());
        try {
            Set<String> numbers = new HashSet<>();
            boolean passed = false;
            for (String name : segments()) {
                Path done = wal.statuses().resolve(name + ".done");
                boolean continued = !numbers.add(name.substring(8));
                if (Files.exists(done)) {
                    passed = true;
                } else if ((continued || passed) && !Files.exists(wal.ready(name))) {
                    Files.createFile(done);
                }
            }
        } catch (IOException e) {
            failed(e);
        }
    }

    /// Marks the `.partial` segment of a promotion as `.done` if a timeline number was skipped.
    /// Another server may then have been promoted within the same segment, and archived a file of
    /// that name.
    void afterPromotion() {
        // The promotion may have restored further segments.
        beforePromotion();
        WalQueue wal = new WalQueue(data.walDirectory());
        try {
            int current = timelines.newestWithWal();
            for (String name : wal.waiting()) {
                if (name.endsWith(".partial") && WalQueue.timeline(name) + 1 < current) {
                    wal.markDone(name);
                }
            }
        } catch (IOException e) {
            failed(e);
        }
    }

    /// Returns the names of the local segments in descending order, so the newest timeline comes
    /// first.
    private List<String> segments() throws IOException {
        return timelines
                .segments()
                .map(file -> String.valueOf(file.getFileName()))
                .sorted(Comparator.reverseOrder())
                .toList();
    }

    private static void failed(IOException cause) {
        LOG.log(
                System.Logger.Level.WARNING,
                "Could not exclude incomplete WAL segments from archiving: {0}",
                Errors.text(cause));
    }
}
