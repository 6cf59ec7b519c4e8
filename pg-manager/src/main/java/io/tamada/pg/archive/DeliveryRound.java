package io.tamada.pg.archive;

import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.pg.archive.ArchivePlan.Answer;
import io.tamada.pg.archive.ArchivePlan.Course;
import io.tamada.pg.archive.ArchivePlan.Fate;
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
    interface Receipt {
        void settle(String name) throws IOException;
    }

    /// Finds out whether the archive has a file.
    interface Inquiry {
        Answer ask(String name) throws IOException, InterruptedException;
    }

    private final ArchiveCommands commands;
    private final Course course;
    private final Inquiry inquiry;
    private final BooleanSupplier ends;
    private final Map<String, Answer> answers = new HashMap<>();
    private @Nullable String error;

    /// @param ends whether to end the round early; checked between files, so it does not stop a
    ///     running command
    DeliveryRound(ArchiveCommands commands, Course course, Inquiry inquiry, BooleanSupplier ends) {
        this.commands = commands;
        this.course = course;
        this.inquiry = inquiry;
        this.ends = ends;
    }

    /// Returns the cluster's history according to the local history file of a timeline.
    static Course course(DataDirectory data, int timeline, boolean handedOver) {
        TimelineHistory history = timeline == 0 ? null : data.history(Timeline.of(timeline));
        return new Course(
                timeline,
                history == null ? TimelineHistory.EMPTY : history,
                data.segmentSize(),
                handedOver);
    }

    /// Returns a lookup that runs `restore_command`. Without one, a segment is assumed to be
    /// archived once this server has removed it.
    static Inquiry inquiry(DataDirectory data, ArchiveCommands commands, String restoreCommand) {
        return name -> {
            if (restoreCommand.isBlank()) {
                return WalQueue.isHistory(name) || isLocal(data, name)
                        ? Answer.MISSING
                        : Answer.ARCHIVED;
            }
            CommandResult result = commands.ask(restoreCommand, name);
            if (result.exitCode() == CommandResult.TIMED_OUT) {
                return Answer.TIMED_OUT;
            }
            return result.succeeded() ? Answer.ARCHIVED : Answer.MISSING;
        };
    }

    /// Returns those of the files that a restore of the cluster's history needs. A file is left out
    /// if it is only held back until a segment that the cluster still uses is archived.
    static List<String> missed(DataDirectory data, Course course, List<String> waiting) {
        return waiting.stream()
                .filter(name -> {
                    String replacement = ArchivePlan.replacement(name, course);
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

    void deliver(WalQueue queue, List<String> names, Receipt receipt)
            throws IOException, InterruptedException {
        String command = null;
        int failures = 0;
        boolean inPlace = commands.reaches(queue) && areAllDue(queue, names);
        for (String name : names) {
            if (failures == FAILURES_MAX || ends.getAsBoolean()) {
                return;
            }
            Fate fate = fate(queue, name);
            if (fate instanceof Fate.Discard) {
                receipt.settle(name);
            } else if (fate instanceof Fate.Deliver && !ends.getAsBoolean()) {
                command = command == null ? commands.command() : command;
                String failure =
                        inPlace
                                ? commands.archive(command, queue.file(name))
                                : commands.archiveAlone(command, queue.file(name));
                if (failure == null) {
                    receipt.settle(name);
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
            if (!(ArchivePlan.fate(name, isPlaceholder(queue, name), course, Answer.NOT_ASKED)
                    instanceof Fate.Deliver)) {
                return false;
            }
        }
        return Set.copyOf(names).containsAll(queue.waiting());
    }

    private static boolean isPlaceholder(WalQueue queue, String name) throws IOException {
        return WalQueue.isHistory(name) && !HistoryFiles.isReal(queue.file(name));
    }

    private Fate fate(WalQueue queue, String name) throws IOException, InterruptedException {
        boolean placeholder = isPlaceholder(queue, name);
        Fate fate = ArchivePlan.fate(name, placeholder, course, Answer.NOT_ASKED);
        if (!(fate instanceof Fate.Ask(String other))) {
            return fate;
        }
        Answer answer = answers.get(other);
        if (answer == null) {
            answer = inquiry.ask(other);
            answers.put(other, answer);
        }
        return ArchivePlan.fate(name, placeholder, course, answer);
    }
}
