package io.tamada.pg.archive;

import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.pg.archive.ArchivePlan.ArchiveLookup;
import io.tamada.pg.archive.ArchivePlan.ClusterTimelines;
import io.tamada.pg.archive.ArchivePlan.FileDisposition;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.WalQueue;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.timeline.HistoryFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// One pass over the unarchived files, which archives, keeps or discards each as the [ArchivePlan]
/// decides.
final class DeliveryRound {

    /// After this many failed segments the archive is assumed to be down. A single failure does not
    /// end the round, because the archive may refuse one file and accept the next.
    private static final int FAILURES_MAX = 3;

    /// Removes a file from its queue after it has been archived or discarded.
    interface QueueRemoval {
        void remove(String name) throws IOException;
    }

    /// Finds out whether the archive has a file.
    interface ArchiveQuery {
        ArchiveLookup ask(String name) throws IOException, InterruptedException;
    }

    private final ArchiveCommands commands;
    private final ClusterTimelines timelines;
    private final ArchiveQuery archiveQuery;
    private final BooleanSupplier shouldStop;
    private final Map<String, ArchiveLookup> answers = new HashMap<>();
    private @Nullable String error;

    /// @param shouldStop whether to end the round early; checked between files, so it does not stop
    ///   a running command
    DeliveryRound(
            ArchiveCommands commands,
            ClusterTimelines timelines,
            ArchiveQuery archiveQuery,
            BooleanSupplier shouldStop) {
        this.commands = commands;
        this.timelines = timelines;
        this.archiveQuery = archiveQuery;
        this.shouldStop = shouldStop;
    }

    /// Returns the cluster's history according to the local history file of a timeline.
    static ClusterTimelines timelines(DataDirectory data, int timeline, boolean handedOver) {
        TimelineHistory history = timeline == 0 ? null : data.history(Timeline.of(timeline));
        return new ClusterTimelines(
                timeline,
                history == null ? TimelineHistory.EMPTY : history,
                data.segmentSize(),
                handedOver);
    }

    /// Returns a lookup that runs `restore_command`. Without one, a segment is assumed to be
    /// archived once this server has removed it.
    static ArchiveQuery archiveQuery(
            DataDirectory data, ArchiveCommands commands, String restoreCommand) {
        return name -> {
            if (restoreCommand.isBlank()) {
                return WalQueue.isHistory(name) || isLocal(data, name)
                        ? ArchiveLookup.MISSING
                        : ArchiveLookup.ARCHIVED;
            }
            CommandResult result = commands.lookUp(restoreCommand, name);
            if (result.exitCode() == CommandResult.TIMED_OUT) {
                return ArchiveLookup.TIMED_OUT;
            }
            return result.succeeded() ? ArchiveLookup.ARCHIVED : ArchiveLookup.MISSING;
        };
    }

    /// Returns those of the files that a restore of the cluster's history needs. A file is left out
    /// if it is only held back until a segment that the cluster still uses is archived.
    static List<String> neededForRestore(
            DataDirectory data, ClusterTimelines timelines, List<String> waiting) {
        return waiting.stream()
                .filter(name -> {
                    String replacement = ArchivePlan.replacement(name, timelines);
                    return replacement == null || !isLocal(data, replacement);
                })
                .toList();
    }

    private static boolean isLocal(DataDirectory data, String name) {
        return Files.exists(data.walDirectory().resolve(name));
    }

    /// Returns the first failure of `archive_command`; null if there was none.
    @Nullable String error() {
        return error;
    }

    void deliver(WalQueue queue, List<String> names, QueueRemoval removal)
            throws IOException, InterruptedException {
        String command = null;
        int failures = 0;
        boolean inPlace = commands.canArchiveInPlace(queue) && areAllDue(queue, names);
        for (String name : names) {
            if (failures == FAILURES_MAX || shouldStop.getAsBoolean()) {
                return;
            }
            FileDisposition disposition = disposition(queue, name);
            if (disposition instanceof FileDisposition.Discard) {
                removal.remove(name);
            } else if (disposition instanceof FileDisposition.Deliver
                    && !shouldStop.getAsBoolean()) {
                command = command == null ? commands.command() : command;
                String failure =
                        inPlace
                                ? commands.archive(command, queue.file(name))
                                : commands.archiveAlone(command, queue.file(name));
                if (failure == null) {
                    removal.remove(name);
                } else {
                    error = error == null ? failure : error;
                    failures += WalQueue.isHistory(name) ? 0 : 1;
                }
            }
        }
    }

    /// Whether all ready files may be archived now. Only then is it safe to use a command that
    /// archives other ready files in advance.
    private boolean areAllDue(WalQueue queue, List<String> names) throws IOException {
        for (String name : names) {
            if (!(ArchivePlan.disposition(
                            name, isPlaceholder(queue, name), timelines, ArchiveLookup.NOT_ASKED)
                    instanceof FileDisposition.Deliver)) {
                return false;
            }
        }
        return Set.copyOf(names).containsAll(queue.waiting());
    }

    private static boolean isPlaceholder(WalQueue queue, String name) throws IOException {
        return WalQueue.isHistory(name) && !HistoryFiles.isReal(queue.file(name));
    }

    private FileDisposition disposition(WalQueue queue, String name)
            throws IOException, InterruptedException {
        boolean placeholder = isPlaceholder(queue, name);
        FileDisposition disposition =
                ArchivePlan.disposition(name, placeholder, timelines, ArchiveLookup.NOT_ASKED);
        if (!(disposition instanceof FileDisposition.Ask(String other))) {
            return disposition;
        }
        ArchiveLookup answer = answers.get(other);
        if (answer == null) {
            answer = archiveQuery.ask(other);
            answers.put(other, answer);
        }
        return ArchivePlan.disposition(name, placeholder, timelines, answer);
    }
}
