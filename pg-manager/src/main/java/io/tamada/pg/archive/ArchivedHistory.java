package io.tamada.pg.archive;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.time.Deadline;
import io.tamada.io.file.DurableFiles;
import io.tamada.pg.format.WalQueue;
import io.tamada.pg.internal.PostgresText;
import io.tamada.pg.internal.SideFile;
import io.tamada.pg.os.Background;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.os.Job;
import io.tamada.pg.os.JobKind;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.timeline.HistoryFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// Fetches timeline history files from the archive, and archives those of skipped timelines.
///
/// A promotion may have to continue without the archive, so a standby finds out in advance which
/// timeline numbers are already used.
final class ArchivedHistory {

    private static final Duration INTERVAL = JobKind.ARCHIVE_TIMELINES.interval();

    private final PgInstance instance;
    private final ArchiveCommands commands;
    private final HistoryFiles local;
    private final Job job;

    /// The standby's timeline; 0 if it is unknown.
    private volatile int standbyTimeline;

    private volatile Result last = new Result(0, Duration.ZERO);

    /// @param highestUsed the highest timeline that the archive is known to have; 0 if none is
    ///   later than the standby's
    /// @param latency the archive's last response time; zero if it did not respond
    private record Result(int highestUsed, Duration latency) {}

    ArchivedHistory(Background background, PgInstance instance, ArchiveCommands commands) {
        this.instance = instance;
        this.commands = commands;
        local = new HistoryFiles(instance.data());
        job = background.job(JobKind.ARCHIVE_TIMELINES);
    }

    /// On a standby, starts a lookup of the used timeline numbers if one is due. Returns
    /// immediately.
    void update(LocalPostgres seen) {
        Timeline timeline = seen.timeline();
        if (seen instanceof LocalPostgres.Standby && timeline != null) {
            standbyTimeline = timeline.value();
            job.poll(INTERVAL, this::findUsedTimelines);
        }
    }

    /// Starts a new lookup now. Returns immediately.
    void refresh() {
        if (standbyTimeline > 0) {
            job.request(this::findUsedTimelines);
        }
    }

    private void findUsedTimelines() throws IOException, InterruptedException {
        String command = commands.restoreCommand();
        for (int next = local.newest(standbyTimeline) + 1; !command.isBlank(); next++) {
            long asked = instance.time().nanos();
            CommandResult answer =
                    ArchiveCommands.tryRestore(
                            instance.data(),
                            command,
                            HistoryFiles.name(next),
                            ArchivePlan.PROMOTION_WAIT_MAX);
            Duration latency = Duration.ofNanos(instance.time().nanos() - asked);
            int taken = last.highestUsed();
            if (!answer.succeeded()) {
                last =
                        answer.isInconclusive()
                                ? new Result(taken, Duration.ZERO)
                                : new Result(Math.min(taken, next - 1), latency);
                return;
            }
            last = new Result(Math.max(taken, next), latency);
        }
    }

    /// Returns the archive's last response time; zero if it did not respond.
    Duration latency() {
        return last.latency();
    }

    /// Makes the next promotion skip the timeline numbers that the archive is known to have.
    void skipUsedTimelines() throws IOException {
        for (int number = standbyTimeline + 1;
                standbyTimeline > 0 && number <= last.highestUsed();
                number++) {
            if (!local.exists(number)) {
                local.writePlaceholder(number);
            }
        }
    }

    /// Copies a history file from the archive.
    ///
    /// @return false if the archive does not have it or did not respond in time
    boolean fetch(String command, int timeline, Duration timeout)
            throws IOException, InterruptedException {
        if (command.isBlank() || !timeout.isPositive()) {
            return false;
        }
        String name = HistoryFiles.name(timeline);
        Path temporary =
                local.file(timeline).resolveSibling(SideFile.RESTORED_HISTORY.fileName(name));
        try {
            if (!commands.fetch(command, name, temporary, timeout).succeeded()
                    || !Files.exists(temporary)) {
                return false;
            }
            DurableFiles.write(
                    local.file(timeline),
                    PostgresText.read(temporary).bytes(),
                    DurableFiles.permissionsIn(instance.data().root()));
            return true;
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    /// Makes the next promotion skip these timeline numbers.
    ///
    /// Their history files are archived too. Otherwise a recovery from the archive would stop its
    /// search for the latest timeline at the gap, and miss every later one.
    ///
    /// @param by the deadline for responses from the archive
    void skip(List<Timeline> timelines, Deadline by) throws IOException, InterruptedException {
        WalQueue wal = new WalQueue(instance.data().walDirectory());
        for (Timeline timeline : timelines) {
            int number = timeline.value();
            String name = HistoryFiles.name(number);
            boolean archived = fetch(commands.restoreCommand(), number, by.remaining());
            if (!local.exists(number)) {
                local.writePlaceholder(number);
            }
            if (!archived && !spool(wal, name)) {
                Files.deleteIfExists(wal.statuses().resolve(name + ".done"));
                DurableFiles.write(
                        wal.ready(name), "", DurableFiles.permissionsIn(instance.data().root()));
            }
        }
    }

    /// Puts a history file into the spool, if the agent can archive it. The archive may already
    /// have a file of this name and refuse another, which would block the server's own archiver
    /// forever.
    private boolean spool(WalQueue wal, String name) throws IOException, InterruptedException {
        if (commands.command().isEmpty()) {
            return false;
        }
        try {
            Spool.of(instance.data(), instance.control()).add(List.of(wal.file(name)));
            Files.deleteIfExists(wal.ready(name));
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
