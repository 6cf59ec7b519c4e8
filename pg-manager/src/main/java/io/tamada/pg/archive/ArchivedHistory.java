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

/// Exchanges timeline history files with the archive.
///
/// A promotion may have to go on without the archive, so a standby asks beforehand which timeline
/// numbers are taken.
final class ArchivedHistory {

    private static final Duration INTERVAL = JobKind.ARCHIVE_TIMELINES.interval();

    private final PgInstance instance;
    private final ArchiveCommands commands;
    private final HistoryFiles local;
    private final Job job;

    /// The standby's; 0 if it is unknown.
    private volatile int own;

    private volatile Result last = new Result(0, Duration.ZERO);

    /// @param taken the highest timeline that the archive is known to have; 0 if none is later than
    ///   the standby's
    /// @param latency how long the archive took for its last answer; zero if it gave none
    private record Result(int taken, Duration latency) {}

    ArchivedHistory(Background background, PgInstance instance, ArchiveCommands commands) {
        this.instance = instance;
        this.commands = commands;
        local = new HistoryFiles(instance.data());
        job = background.job(JobKind.ARCHIVE_TIMELINES);
    }

    /// Returns immediately.
    void update(LocalPostgres seen) {
        Timeline timeline = seen.timeline();
        if (seen instanceof LocalPostgres.Standby && timeline != null) {
            own = timeline.value();
            job.poll(INTERVAL, this::askForTaken);
        }
    }

    /// Asks again at once. Returns immediately.
    void refresh() {
        if (own > 0) {
            job.request(this::askForTaken);
        }
    }

    private void askForTaken() throws IOException, InterruptedException {
        String command = commands.restoreCommand();
        for (int next = local.newest(own) + 1; !command.isBlank(); next++) {
            long asked = instance.time().nanos();
            CommandResult answer =
                    ArchiveCommands.tryRestore(
                            instance.data(), command, HistoryFiles.name(next), ArchivePlan.LONG);
            Duration latency = Duration.ofNanos(instance.time().nanos() - asked);
            int taken = last.taken();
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

    /// Returns how long the archive took for its last answer; zero if it gave none.
    Duration latency() {
        return last.latency();
    }

    /// Makes the next promotion pass over the numbers that the archive is known to have.
    void passOverTaken() throws IOException {
        for (int number = own + 1; own > 0 && number <= last.taken(); number++) {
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

    /// Makes the next promotion pass over these numbers.
    ///
    /// Their files are archived too, because a recovery from the archive would otherwise stop
    /// counting at the gap and miss every later timeline.
    ///
    /// @param by the end of the wait for the archive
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

    /// The archive may have a file of this name and refuse another. The server's archiver would
    /// then never get past it, so the agent delivers the file where it can.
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
