package io.tamada.pg.archive;

import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.internal.Errors;
import io.tamada.io.file.DurableFiles;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.WalFiles;
import io.tamada.pg.format.WalQueue;
import io.tamada.pg.format.WalSegment;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.server.StartRecord;
import io.tamada.pg.settings.Binaries;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Locale;

/// Creates the `.ready` file for segments that a primary has completed, but not marked for
/// archiving.
///
/// PostgreSQL writes a status file only after it has flushed the segment, and does not flush that
/// file. So a crash or a power loss can leave a segment without one. A primary notices that only
/// when it is about to remove the segment, and a standby removes it without archiving.
final class UnmarkedSegments {

    private static final System.Logger LOG = System.getLogger(UnmarkedSegments.class.getName());

    private final PgInstance instance;
    private final ArchiveCommands commands;

    UnmarkedSegments(PgInstance instance, ArchiveCommands commands) {
        this.instance = instance;
        this.commands = commands;
    }

    /// Marks the segments of a stopped server. Does nothing unless it last ran as this member's
    /// primary.
    void mark() throws InterruptedException {
        mark(false);
    }

    /// Marks the segments of a primary that has started. A crash during a flush leaves a segment
    /// that ends within a record, and only crash recovery decides whether that segment is complete.
    void markAfterStart() throws InterruptedException {
        mark(true);
    }

    /// A failure is only logged, because it must not prevent a start.
    private void mark(boolean runs) throws InterruptedException {
        WalQueue wal = new WalQueue(instance.data().walDirectory());
        try {
            List<String> unmarked = find(wal, runs);
            if (unmarked.isEmpty() || commands.isOff()) {
                return;
            }
            for (String name : unmarked) {
                DurableFiles.write(
                        wal.ready(name), "", DurableFiles.permissionsIn(instance.data().root()));
            }
        } catch (IOException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "Could not look for WAL segments that have no .ready file: {0}",
                    Errors.text(e));
        }
    }

    private List<String> find(WalQueue wal, boolean runs) throws IOException, InterruptedException {
        ControlData state = instance.control().read(Binaries.SHORT_TIMEOUT);
        if (state == null
                || !state.state().wasPrimary()
                || instance.data().hasBackupLabel()
                || StartRecord.belongsToAnotherMember(instance.data(), instance.settings().name)) {
            return List.of();
        }
        Timeline timeline = state.latestTimeline();
        String prefix = String.format(Locale.ROOT, "%08X", timeline.value());
        List<String> statuses =
                DataDirectory.names(wal.statuses(), name -> name.startsWith(prefix));
        // If the timeline has no status file at all, it was not being archived.
        ControlFile.ControlFileContent read =
                statuses.isEmpty() ? null : instance.control().readAll(Binaries.SHORT_TIMEOUT);
        if (read == null) {
            return List.of();
        }
        // A running server may be about to mark a later segment itself.
        Lsn end =
                runs
                        ? state.checkpoint()
                        : new WalFiles(instance.data(), read).end(timeline, state.latestPosition());
        return DataDirectory.names(
                wal.directory(),
                name -> {
                    WalSegment segment = WalSegment.parse(name, read.segmentSize());
                    return end != null
                            && segment != null
                            && segment.timeline().equals(timeline)
                            && !segment.end().isAfter(end)
                            && isUnmarked(wal, name);
                });
    }

    /// Checks the files in the order in which a running server changes them, to avoid a race.
    private static boolean isUnmarked(WalQueue wal, String name) {
        return Files.notExists(wal.ready(name))
                && Files.notExists(wal.statuses().resolve(name + ".done"))
                && Files.exists(wal.file(name));
    }
}
