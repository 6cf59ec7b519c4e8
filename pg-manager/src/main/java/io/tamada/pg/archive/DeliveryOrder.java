package io.tamada.pg.archive;

import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.pg.format.WalSegment;
import io.tamada.pg.instance.PostgresInstance;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.timeline.HistoryFiles;
import io.tamada.pg.wal.ArchiveCommands;
import io.tamada.pg.wal.WalQueue;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Says which files from before a change of roles may go to the archive now. Valid for one round.
///
/// A recovery that finds no segment of its timeline takes the parent's, and replays it past the
/// fork point. So a segment with abandoned WAL waits until the archive has the one that replaces
/// it.
final class DeliveryOrder {

    private final PostgresInstance instance;
    private final int current;
    private final TimelineHistory history;
    private final String restoreCommand;
    private final long segmentSize;
    private final Map<String, CommandResult> answers = new HashMap<>();

    /// @param current the timeline of the cluster
    /// @param history that timeline's
    /// @param restoreCommand empty if the archive cannot be asked
    DeliveryOrder(
            PostgresInstance instance,
            int current,
            TimelineHistory history,
            String restoreCommand) {
        this.instance = instance;
        this.current = current;
        this.history = history;
        this.restoreCommand = restoreCommand;
        segmentSize = new HistoryFiles(instance.data).segmentSize();
    }

    /// Returns the order by the local history of a timeline.
    ///
    /// @param timeline 0 if it is unknown
    static DeliveryOrder on(PostgresInstance instance, int timeline, String restoreCommand) {
        TimelineHistory history =
                timeline == 0 ? null : instance.data.effectiveHistory(Timeline.of(timeline));
        return new DeliveryOrder(
                instance,
                timeline,
                history == null ? TimelineHistory.EMPTY : history,
                restoreCommand);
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
        return isPlaceholder(queue, name) && !restoreCommand.isBlank() && ask(name).succeeded();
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
        return restoreCommand.isBlank() ? !isLocal(segment) : ask(segment).succeeded();
    }

    private boolean mayBeArchived(String name) throws IOException, InterruptedException {
        return !restoreCommand.isBlank()
                && (ask(name).succeeded() || ask(name).exitCode() == CommandResult.TIMED_OUT);
    }

    private boolean isLocal(String segment) {
        return Files.exists(instance.data.walDirectory().resolve(segment));
    }

    private CommandResult ask(String name) throws IOException, InterruptedException {
        CommandResult answer = answers.get(name);
        if (answer == null) {
            answer =
                    new ArchiveCommands(instance)
                            .tryRestore(restoreCommand, name, instance.settings.startTimeout);
            answers.put(name, answer);
        }
        return answer;
    }
}
