package io.tamada.pg.archive;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.time.Deadline;
import io.tamada.pg.action.Action;
import io.tamada.pg.action.Actions;
import io.tamada.pg.action.Effects;
import io.tamada.pg.archive.ArchivePlan.ArchiveLookup;
import io.tamada.pg.archive.ArchivePlan.ClusterTimelines;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.SourceHistory;
import io.tamada.pg.format.WalQueue;
import io.tamada.pg.os.Background;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.os.Job;
import io.tamada.pg.os.JobKind;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.server.StartRecord;
import io.tamada.pg.settings.Binaries;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.timeline.HistoryFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Archives the [Backlog] and the [Spool] in the background, and raises an alarm until that is
/// done. One pass over their files is a *round*.
final class BacklogArchiver implements AutoCloseable {

    private static final System.Logger LOG = System.getLogger(BacklogArchiver.class.getName());

    private static final Duration RETRY = JobKind.ARCHIVE_DELIVERY.interval();

    /// How long a backlog may remain without an alarm after the member has rejoined. Also how long
    /// archiving may delay a rewind.
    private static final Duration GRACE = Duration.ofSeconds(10);

    /// How long a backlog may remain without an alarm before the member has rejoined. Nothing is
    /// archived during crash recovery, the leader's first checkpoint, a rewind and the replay after
    /// it, which all take long on a busy database.
    private static final Duration GRACE_BEFORE_REJOIN = Duration.ofMinutes(10);

    /// The timeout of `archive_command` in a background round. A killed command can leave half a
    /// file in the archive, and nothing waits for the round, so only a command that hangs is
    /// killed.
    private static final Duration ROUND_COMMAND_TIMEOUT = Duration.ofHours(1);

    private final PgInstance instance;
    private final DataDirectory data;
    private final ArchiveCommands commands;
    private final Actions actions;
    private final UnmarkedSegments unmarked;

    /// A separate runner, because commands of the shared one are counted as progress of the current
    /// task.
    private final CommandRunner runner = new CommandRunner();

    /// Held by a round, and by a task that replaces the WAL directory.
    private final Semaphore roundLock = new Semaphore(1, true);

    private final Job job;
    private volatile @Nullable Report report;
    private volatile boolean closed;

    /// The timeline on which the server last ran; 0 if it is unknown.
    private volatile int lastTimeline;

    private volatile boolean handedOver;

    private record Report(List<Finding> problems, Deadline from) {}

    BacklogArchiver(
            Background background, PgInstance instance, ArchiveCommands commands, Actions actions) {
        this.instance = instance;
        data = instance.data();
        this.actions = actions;
        this.commands = commands;
        unmarked = new UnmarkedSegments(instance, commands);
        job = background.job(JobKind.ARCHIVE_DELIVERY);
    }

    List<Finding> problems() {
        Report now = report;
        return now != null && now.from().hasPassed() ? now.problems() : List.of();
    }

    /// Starts a round if there may be something to do. Returns immediately.
    ///
    /// @param released called when the server no longer has to keep WAL for the backlog
    void update(LocalPostgres seen, Runnable released) {
        Timeline timeline = seen.running() == null ? null : seen.timeline();
        if (timeline != null) {
            lastTimeline = timeline.value();
            if (seen instanceof LocalPostgres.Primary) {
                handedOver = false;
            }
        }
        Report waiting = report;
        if (waiting != null
                && waiting.from().remaining().compareTo(GRACE) > 0
                && (seen instanceof LocalPostgres.Primary
                        || (seen instanceof LocalPostgres.Standby s && s.isStreaming()))) {
            report = new Report(waiting.problems(), Deadline.after(instance.time(), GRACE));
        }
        SystemId systemId = seen.systemId();
        if (systemId != null
                && job.isDue()
                && (report != null
                        || Files.exists(backlog().file())
                        || Files.exists(Spool.root(data)))) {
            job.poll(RETRY, () -> attempt(seen, new Spool(data, systemId), released));
        }
    }

    private void attempt(LocalPostgres seen, Spool spool, Runnable released)
            throws InterruptedException {
        if (!roundLock.tryAcquire()) {
            return;
        }
        try {
            round(seen, spool, released);
        } catch (IOException e) {
            publish(
                    List.of(
                            AlarmCode.WAL_NOT_ARCHIVED.finding(
                                    "could not process the WAL that waits for the archive: "
                                            + Errors.text(e),
                                    "check the disk and the permissions")),
                    false);
        } finally {
            job.dueIn(RETRY);
            roundLock.release();
        }
    }

    private void round(LocalPostgres seen, Spool spool, Runnable released)
            throws IOException, InterruptedException {
        Backlog backlog = backlog();
        boolean listed = Files.exists(backlog.file());
        boolean active = listed || report != null;
        boolean runs = seen.running() != null;
        if (listed
                && runs
                && ((seen instanceof LocalPostgres.Primary && !data.hasStandbySignal())
                        || commands.isOff())) {
            backlog.replace(List.of());
        }
        dropOutdatedHistory(backlog.wal, spool);
        Timeline timeline = runs ? seen.timeline() : null;
        ClusterTimelines timelines =
                DeliveryRound.timelines(
                        data, timeline == null ? lastTimeline : timeline.value(), false);
        if (report == null) {
            publish(problems(backlog, spool, timelines, null), false);
        }
        String error = null;
        if (timeline != null) {
            BooleanSupplier ends =
                    () ->
                            closed
                                    || roundLock.hasQueuedThreads()
                                    || (listed && !data.hasStandbySignal());
            var round =
                    new DeliveryRound(
                            commands.with(runner, ROUND_COMMAND_TIMEOUT),
                            timelines,
                            archiveQuery(),
                            ends);
            round.deliver(spool.queue, spool.queue.waiting(), spool::remove);
            // With archive_mode = always, the standby's own archiver archives the backlog.
            if (listed && !commands.isArchiveModeAlways()) {
                round.deliver(backlog.wal, backlog.waiting(), backlog.wal::markDone);
                // Move the files that wait for their replacement to the spool. While there is a
                // backlog the server keeps all WAL, and so would never remove the segment that they
                // wait for.
                spool(
                        backlog,
                        backlog.waiting().stream()
                                .filter(name -> ArchivePlan.replacement(name, timelines) != null)
                                .toList());
            }
            error = round.error();
            if (listed) {
                backlog.prune();
            }
        }
        List<Finding> found = problems(backlog, spool, timelines, error);
        publish(found, error != null);
        if (active && !backlog.needsWal()) {
            released.run();
        }
    }

    private DeliveryRound.ArchiveQuery archiveQuery() {
        return DeliveryRound.archiveQuery(
                data,
                commands,
                RecoverySettings.restoreCommand(instance.settings(), instance.clusterSettings()));
    }

    private Backlog backlog() {
        return new Backlog(data, instance.settings().name);
    }

    /// Records the unarchived files as the backlog, if the stopped server last ran as this member's
    /// primary.
    void recordBacklog() throws IOException, InterruptedException {
        unmarked.mark();
        Backlog backlog = backlog();
        List<String> waiting = backlog.wal.waiting();
        if (waiting.isEmpty()
                || data.hasBackupLabel()
                || StartRecord.belongsToAnotherMember(data, instance.settings().name)) {
            return;
        }
        ControlData state = instance.control().read(Binaries.SHORT_TIMEOUT);
        if (state != null && state.state().wasPrimary()) {
            backlog.replace(waiting);
        }
    }

    /// Removes placeholder history files from the spool that a real one has superseded. If a
    /// promotion fails, a number that it was to skip can still become one of the cluster's
    /// timelines, whose history file must not be replaced.
    private static void dropOutdatedHistory(WalQueue wal, Spool spool) throws IOException {
        for (String name : spool.queue.waiting()) {
            if (WalQueue.isHistory(name)
                    && HistoryFiles.isReal(wal.file(name))
                    && Files.mismatch(wal.file(name), spool.queue.file(name)) >= 0) {
                spool.remove(name);
            }
        }
    }

    private List<Finding> problems(
            Backlog backlog, Spool spool, ClusterTimelines timelines, @Nullable String error)
            throws IOException {
        List<Finding> found = new ArrayList<>();
        waiting(
                        backlog.wal,
                        DeliveryRound.neededForRestore(data, timelines, backlog.waiting()),
                        error)
                .ifPresent(found::add);
        waiting(
                        spool.queue,
                        DeliveryRound.neededForRestore(data, timelines, spool.queue.waiting()),
                        error)
                .ifPresent(found::add);
        List<String> lost = backlog.lost();
        if (!lost.isEmpty()) {
            found.add(
                    AlarmCode.ARCHIVE_INCOMPLETE.finding(
                            "WAL was removed before it was archived, so earlier backups cannot be restored past "
                                    + lost.getFirst(),
                            "take a new base backup, then delete " + backlog.file()));
        }
        return found;
    }

    private static Optional<Finding> waiting(
            WalQueue queue, List<String> names, @Nullable String error) {
        return names.stream()
                .findFirst()
                .map(first ->
                        AlarmCode.WAL_NOT_ARCHIVED.finding(
                                "%s%s from before a change of roles is not archived, and a restore may end there%s"
                                        .formatted(
                                                first,
                                                names.size() > 1
                                                        ? " (and " + (names.size() - 1) + " more)"
                                                        : "",
                                                error == null ? "" : ": " + error),
                                "repair archiving, and the agent will archive it; if the archive has a complete copy already, or its timeline was abandoned, delete "
                                        + queue.ready(first)));
    }

    private void publish(List<Finding> problems, boolean atOnce) {
        Report before = report;
        Deadline from =
                before != null && !atOnce
                        ? before.from()
                        : Deadline.after(
                                instance.time(), atOnce ? Duration.ZERO : GRACE_BEFORE_REJOIN);
        report = problems.isEmpty() ? null : new Report(problems, from);
    }

    /// Waits for the current round, which ends after its running command. That command is killed if
    /// it takes longer than `pg_ctl_timeout` from now.
    private void acquireRoundLock() throws InterruptedException {
        long timeout = Math.max(RETRY.toMillis(), instance.settings().startTimeout.toMillis());
        while (!roundLock.tryAcquire(timeout, TimeUnit.MILLISECONDS)) {
            var _ =
                    actions.perform(
                            Action.KILL_DELIVERY,
                            "it has not ended within " + timeout + " ms",
                            Effects.killTrees(runner.running().keySet()));
        }
    }

    /// Runs a task while background archiving is suspended.
    TaskResult withDeliverySuspended(Archive.WalReplacingTask task) throws InterruptedException {
        acquireRoundLock();
        try {
            return task.run();
        } finally {
            roundLock.release();
        }
    }

    /// Saves the backlog of the stopped server outside the WAL directory: in the archive if that is
    /// quick, and otherwise in the spool. Call it within [#withDeliverySuspended].
    ///
    /// @param ofCluster false if the data may belong to another cluster, whose WAL must not reach
    ///   this archive
    /// @param source the history that the data will follow. Files that belong to it are offered to
    ///   the archive first. Null to use only the spool
    /// @return empty if the WAL may be removed, otherwise the reason and its remedy
    Optional<Finding> saveUnarchivedWal(boolean ofCluster, @Nullable SourceHistory source)
            throws InterruptedException {
        Optional<Finding> obstacle = moveOut(ofCluster, source);
        if (obstacle.isPresent()) {
            return obstacle;
        }
        try {
            StagingDirectory.removeAll(data);
        } catch (IOException e) {
            return Optional.of(
                    AlarmCode.WAL_NOT_ARCHIVED.finding(
                            "could not remove a temporary directory in the WAL directory: "
                                    + Errors.text(e),
                            ""));
        }
        return ArchiveWorkers.end(data, actions);
    }

    private Optional<Finding> moveOut(boolean ofCluster, @Nullable SourceHistory source)
            throws InterruptedException {
        Backlog backlog = backlog();
        String error = null;
        try {
            recordBacklog();
            var _ =
                    actions.perform(
                            Action.DISCARD_UNAUTHORIZED_WAL,
                            "the cluster may use that timeline number for other WAL",
                            backlog::dropUnauthorized);
            if (backlog.waiting().isEmpty() || commands.isOff()) {
                return Optional.empty();
            }
            if (ofCluster && source != null) {
                // Do not query the archive here: files that need such a lookup can wait in the
                // spool.
                var timelines =
                        new ClusterTimelines(
                                source.timeline().value(),
                                source.history(),
                                data.segmentSize(),
                                false);
                new DeliveryRound(
                                commands,
                                timelines,
                                _ -> ArchiveLookup.TIMED_OUT,
                                Deadline.after(instance.time(), GRACE)::hasPassed)
                        .deliver(backlog.wal, backlog.waiting(), backlog.wal::markDone);
            }

            try {
                spool(backlog, backlog.waiting());
            } catch (IOException e) {
                if (ofCluster) {
                    // The archive is the last place to keep this WAL, so no file is held back.
                    var any =
                            new ClusterTimelines(
                                    Integer.MAX_VALUE, TimelineHistory.EMPTY, 0, false);
                    var round =
                            new DeliveryRound(
                                    commands, any, _ -> ArchiveLookup.MISSING, () -> closed);
                    round.deliver(backlog.wal, backlog.waiting(), backlog.wal::markDone);
                    error = round.error();
                }
                if (!backlog.waiting().isEmpty()) {
                    throw e;
                }
            }
            backlog.prune();
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(
                    AlarmCode.WAL_NOT_ARCHIVED.finding(
                            "WAL that is not archived would be lost, and could not be copied to %s (%s)"
                                    .formatted(Spool.root(data), Errors.text(e)),
                            "%smake that directory available, or discard the WAL by deleting the .ready files in %s"
                                    .formatted(
                                            error == null
                                                    ? ""
                                                    : "repair archiving (" + error + "), ",
                                            backlog.wal.statuses())));
        }
    }

    private void spool(Backlog backlog, List<String> left)
            throws IOException, InterruptedException {
        if (!left.isEmpty()) {
            Spool.of(data, instance.control()).add(left.stream().map(backlog.wal::file).toList());
        }
        for (String name : left) {
            backlog.wal.markDone(name);
        }
    }

    /// Counts the files in the spool that a restore of the cluster's history needs.
    static int countNeededInSpool(DataDirectory data, ControlFile control)
            throws IOException, InterruptedException {
        ClusterTimelines timelines =
                DeliveryRound.timelines(data, new HistoryFiles(data).newestWithWal(), false);
        return DeliveryRound.neededForRestore(
                        data, timelines, Spool.of(data, control).queue.waiting())
                .size();
    }

    /// Called when the server has shut down for a switchover. It may have left WAL for the agent to
    /// archive.
    void handedOver() {
        handedOver = true;
    }

    /// Archives the remaining WAL when the agent stops, because this host may never return.
    ///
    /// @return why some WAL is not archived; empty if all is
    Optional<Finding> finish() throws InterruptedException {
        acquireRoundLock();
        try {
            Backlog backlog = backlog();
            if (handedOver) {
                recordBacklog();
            }
            Spool spool =
                    Files.exists(Spool.root(data)) && data.hasData()
                            ? Spool.of(data, instance.control())
                            : null;
            if ((backlog.waiting().isEmpty() && (spool == null || spool.size() == 0))
                    || commands.isOff()) {
                return Optional.empty();
            }

            LOG.log(
                    System.Logger.Level.INFO,
                    "Archiving the WAL that is left from before a change of roles");
            ClusterTimelines timelines =
                    DeliveryRound.timelines(
                            data,
                            handedOver ? new HistoryFiles(data).newestWithWal() : lastTimeline,
                            handedOver);
            var round =
                    new DeliveryRound(
                            commands.with(runner, null), timelines, archiveQuery(), () -> false);
            List<String> left = new ArrayList<>();
            if (spool != null) {
                dropOutdatedHistory(backlog.wal, spool);
                round.deliver(spool.queue, spool.queue.waiting(), spool::remove);
                left.addAll(DeliveryRound.neededForRestore(data, timelines, spool.queue.waiting()));
            }
            // With archive_mode = always, a server that keeps running archives the backlog itself.
            if (instance.postmaster().find() == null || !commands.isArchiveModeAlways()) {
                round.deliver(backlog.wal, backlog.waiting(), backlog.wal::markDone);
                backlog.prune();
                left.addAll(DeliveryRound.neededForRestore(data, timelines, backlog.waiting()));
            }
            String error = round.error();
            return left.isEmpty()
                    ? Optional.empty()
                    : Optional.of(
                            AlarmCode.WAL_NOT_ARCHIVED.finding(
                                    "%d files from %s on are not archived: %s"
                                            .formatted(
                                                    left.size(),
                                                    left.getFirst(),
                                                    error == null
                                                            ? "this member has not followed a later timeline yet"
                                                            : error),
                                    ""));
        } catch (IOException e) {
            return Optional.of(
                    AlarmCode.WAL_NOT_ARCHIVED.finding(
                            "could not process the WAL that waits for the archive: "
                                    + Errors.text(e),
                            ""));
        } finally {
            roundLock.release();
        }
    }

    @Override
    public void close() {
        closed = true;
    }
}
