package io.tamada.pg.archive;

import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.WalQueue;
import io.tamada.pg.format.WalSegment;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.timeline.HistoryFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Says which files from before a change of roles may go to the archive now. Valid for one round.
///
/// A recovery that finds no segment of its timeline takes the parent's, and replays it past the
/// fork point. So a segment with abandoned WAL waits until the archive has the one that replaces
/// it.
final class DeliveryOrder {

    private final DataDirectory data;
    private final int current;
    private final TimelineHistory history;
    private final @Nullable Inquiry archive;
    private final long segmentSize;
    private final Map<String, CommandResult> answers = new HashMap<>();

    /// Asks the archive for a file.
    interface Inquiry {
        CommandResult ask(String name) throws IOException, InterruptedException;
    }

    /// @param current the timeline of the cluster
    /// @param history that timeline's
    /// @param archive null if it cannot be asked
    DeliveryOrder(
            DataDirectory data, int current, TimelineHistory history, @Nullable Inquiry archive) {
        this.data = data;
        this.current = current;
        this.history = history;
        this.archive = archive;
        segmentSize = data.segmentSize();
    }

    /// Returns the order by the local history of a timeline.
    ///
    /// @param timeline 0 if it is unknown
    static DeliveryOrder on(DataDirectory data, int timeline, @Nullable Inquiry archive) {
        TimelineHistory history =
                timeline == 0 ? null : data.effectiveHistory(Timeline.of(timeline));
        return new DeliveryOrder(
                data, timeline, history == null ? TimelineHistory.EMPTY : history, archive);
    }

    /// Whether the file is of an earlier timeline, and has no abandoned WAL.
    boolean isShared(String name) {
        return WalQueue.timeline(name) < current && replacement(name) == null;
    }

    /// Returns the files among these that may be delivered.
    List<String> due(WalQueue queue, List<String> names) throws IOException, InterruptedException {
        List<String> due = new ArrayList<>();
        for (String name : names) {
            String replacement = replacement(name);
            if (WalQueue.timeline(name) < current
                    && (replacement == null || isArchived(replacement))
                    && !(isPlaceholder(queue, name) && mayBeArchived(name))) {
                due.add(name);
            }
        }
        return due;
    }

    /// Whether the file only waits for a segment that the cluster is still using. No restore of the
    /// cluster's history needs it.
    boolean waitsForItsTurn(String name) {
        String replacement = replacement(name);
        return replacement != null && isLocal(replacement);
    }

    /// Whether the file stands in for a history file that the archive has after all.
    boolean isSuperseded(WalQueue queue, String name) throws IOException, InterruptedException {
        return isPlaceholder(queue, name) && archive != null && ask(name).succeeded();
    }

    private static boolean isPlaceholder(WalQueue queue, String name) {
        return WalQueue.isHistory(name) && !HistoryFiles.isReal(queue.file(name));
    }

    /// Returns the segment with which the cluster's history leaves this one's timeline; null if the
    /// file has no WAL after that point.
    private @Nullable String replacement(String name) {
        WalSegment segment = segmentSize == 0 ? null : WalSegment.parse(name, segmentSize);
        List<TimelineHistory.Switch> switches = history.switches();
        for (int i = 0; segment != null && i < switches.size(); i++) {
            if (switches.get(i).parent().equals(segment.timeline())
                    && segment.end().isAfter(switches.get(i).at())) {
                return SwitchFiles.of(history, Timeline.of(current), segmentSize).get(i).later();
            }
        }
        return null;
    }

    /// Without `restore_command`, a segment counts as archived when this server has removed it.
    private boolean isArchived(String segment) throws IOException, InterruptedException {
        return archive == null ? !isLocal(segment) : ask(segment).succeeded();
    }

    private boolean mayBeArchived(String name) throws IOException, InterruptedException {
        return archive != null
                && (ask(name).succeeded() || ask(name).exitCode() == CommandResult.TIMED_OUT);
    }

    private boolean isLocal(String segment) {
        return Files.exists(data.walDirectory().resolve(segment));
    }

    private CommandResult ask(String name) throws IOException, InterruptedException {
        CommandResult answer = answers.get(name);
        if (answer == null) {
            answer = Objects.requireNonNull(archive).ask(name);
            answers.put(name, answer);
        }
        return answer;
    }
}
