package io.tamada.pg.data;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.io.file.DurableFiles;
import io.tamada.pg.action.Action;
import io.tamada.pg.action.Actions;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.WalQueue;
import io.tamada.pg.format.WalSegment;
import io.tamada.pg.internal.PostgresText;
import io.tamada.pg.settings.Binaries;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Erases the abandoned WAL that `pg_rewind` leaves in the WAL directory.
///
/// `pg_rewind` keeps the target's segment with the fork point if the source no longer has it. A
/// recovery that does not get the new timeline's first segment falls back on that one, and replays
/// the abandoned records onto the rewound data.
public final class RewoundWal {

    private static final int BUFFER_BYTES = 1 << 16;

    private RewoundWal() {}

    /// Does nothing unless the data was rewound and has not been started since. Can be repeated.
    ///
    /// @param former the [#timelineStarts] of the data before the rewind; empty if they are unknown
    static void erase(
            DataDirectory data, ControlFile controlFile, Actions actions, Map<Timeline, Lsn> former)
            throws IOException, InterruptedException {
        if (!data.hasBackupLabel()
                || !PostgresText.read(data.file("backup_label"))
                        .lines()
                        .contains("BACKUP METHOD: pg_rewind")) {
            return;
        }
        ControlFile.ControlFileContent control = controlFile.readAll(Binaries.SHORT_TIMEOUT);
        TimelineHistory history =
                control == null ? null : data.history(control.control().latestTimeline());
        if (control != null && history != null) {
            Timeline latest = control.control().latestTimeline();
            var _ =
                    actions.perform(
                            Action.ERASE_ABANDONED_WAL,
                            "pg_rewind has left WAL that timeline "
                                    + latest.value()
                                    + " does not continue",
                            () -> erase(data, control.segmentSize(), latest, history, former));
        }
    }

    /// @param history the history of `latest`, which is the source's timeline
    /// @return the segments that were deleted, or whose end was zeroed
    static List<String> erase(
            DataDirectory data,
            long size,
            Timeline latest,
            TimelineHistory history,
            Map<Timeline, Lsn> former)
            throws IOException {
        Map<Timeline, Lsn> present = timelineStarts(latest, history);
        List<String> erased = new ArrayList<>();
        Path wal = data.walDirectory();
        for (String name : DataDirectory.names(wal, _ -> true)) {
            WalSegment segment = WalSegment.parse(name, size);
            if (segment == null) {
                continue;
            }
            long valid =
                    beginsOtherBranch(segment, present, former)
                            ? 0
                            : validBytes(segment, latest, history);
            if (valid == 0) {
                Files.deleteIfExists(new WalQueue(wal).ready(name));
                Files.delete(wal.resolve(name));
                erased.add(name);
            } else if (valid < size && !endsWithZeros(wal.resolve(name), valid)) {
                StagedSegment.installTruncated(wal, segment, segment.start().plus(valid), name);
                erased.add(name);
            }
        }
        DurableFiles.sync(wal);
        return erased;
    }

    private static long validBytes(WalSegment segment, Timeline latest, TimelineHistory history) {
        if (segment.timeline().equals(latest)) {
            return segment.size();
        }
        return history.effective().switches().stream()
                .filter(end -> end.parent().equals(segment.timeline()))
                .mapToLong(end ->
                        Math.clamp(end.at().value() - segment.start().value(), 0, segment.size()))
                .findFirst()
                .orElse(0);
    }

    /// Whether this segment begins a local timeline that is not the source's timeline with the same
    /// number. Two independent promotions can choose the same number.
    private static boolean beginsOtherBranch(
            WalSegment segment, Map<Timeline, Lsn> present, Map<Timeline, Lsn> former) {
        Lsn own = former.get(segment.timeline());
        return own != null
                && !own.equals(present.get(segment.timeline()))
                && !own.isBefore(segment.start())
                && own.isBefore(segment.end());
    }

    /// Returns where each timeline in the history of `latest` begins, except the first.
    public static Map<Timeline, Lsn> timelineStarts(Timeline latest, TimelineHistory history) {
        Map<Timeline, Lsn> beginnings = new HashMap<>();
        Timeline child = latest;
        for (TimelineHistory.Switch fork : history.switches().reversed()) {
            beginnings.put(child, fork.at());
            child = fork.parent();
        }
        return beginnings;
    }

    private static boolean endsWithZeros(Path file, long from) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            in.skipNBytes(Math.min(from, Files.size(file)));
            byte[] zeros = new byte[BUFFER_BYTES];
            byte[] part = in.readNBytes(BUFFER_BYTES);
            while (part.length > 0 && Arrays.equals(part, 0, part.length, zeros, 0, part.length)) {
                part = in.readNBytes(BUFFER_BYTES);
            }
            return part.length == 0;
        }
    }
}
