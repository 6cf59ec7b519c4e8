package io.tamada.pg.rewind;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.archive.Archive;
import io.tamada.pg.config.file.ConfigFileWriter;
import io.tamada.pg.config.file.ConfigFiles;
import io.tamada.pg.data.DataState;
import io.tamada.pg.data.DataStore;
import io.tamada.pg.data.RewoundWal;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.Programs;
import io.tamada.pg.format.ServerMessages;
import io.tamada.pg.format.SourceHistory;
import io.tamada.pg.login.ToolLogin;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.os.DataWriters;
import io.tamada.pg.os.Wait;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.server.ServerAlarms;
import io.tamada.pg.server.ServerLifecycle;
import io.tamada.pg.server.ServerRole;
import io.tamada.pg.server.TaskProblems;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.sql.PgVersion;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import io.tamada.pg.task.ServerControl;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Discards the local changes after the divergence point with `pg_rewind`. The WAL that holds them
/// is archived or saved first.
final class Rewind {

    private static final System.Logger LOG = System.getLogger(Rewind.class.getName());

    private static final Duration CONTROL_FILE_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration FINISH_PAUSE = Duration.ofSeconds(1);

    /// This is long enough for an operator to free some space.
    private static final int FINISH_ATTEMPTS = 3_600;

    private static final int FETCHES_MAX = 10_000;
    private static final Pattern MISSING_WAL =
            Pattern.compile("(?:pg_wal/|pg_xlog/|could not restore file \")([0-9A-F]{24})");
    private static final Set<String> FORBIDDEN_OPTIONS =
            Set.of(
                    "target-pgdata",
                    "source-pgdata",
                    "source-server",
                    "write-recovery-conf",
                    "dry-run",
                    "restore-target-wal",
                    "config-file",
                    "no-ensure-shutdown",
                    "version",
                    "help");

    private final PgInstance instance;
    private final ConfigFileWriter fileWriter;
    private final DataStore store;
    private final Archive archive;
    private final ServerControl server;
    private final DataWriters writers;
    private final ServerRole role;
    private final ServerLifecycle run;
    private final TaskProblems taskProblems;
    private final RewindSource source;
    private final DivergedWal divergedWal;
    private final CrashRecovery crashRecovery;
    private final DataDirectory data;
    private final ControlFile control;
    private final Programs programs;
    private final ConfigFiles files;

    Rewind(
            PgInstance instance,
            DataStore store,
            Archive archive,
            ServerControl server,
            DataWriters writers,
            ServerRole role,
            ServerLifecycle run,
            TaskProblems taskProblems,
            RewindSource source,
            DivergedWal divergedWal,
            CrashRecovery crashRecovery) {
        this.instance = instance;
        fileWriter = new ConfigFileWriter(instance.files());
        this.store = store;
        this.archive = archive;
        this.server = server;
        this.writers = writers;
        this.role = role;
        this.run = run;
        this.taskProblems = taskProblems;
        this.source = source;
        this.divergedWal = divergedWal;
        this.crashRecovery = crashRecovery;
        data = instance.data();
        control = instance.control();
        programs = instance.programs();
        files = instance.files();
    }

    /// Rewinds the data, and raises or clears the alarm for a failed rewind. The agent archives no
    /// WAL in the background meanwhile.
    TaskResult run(Upstream upstream, TaskProgress progress) throws InterruptedException {
        TaskResult result;
        try {
            result =
                    archive.withDeliverySuspended(
                            () -> runSteps(upstream, instance.clusterSettings(), progress));
        } finally {
            store.discardUnusedHostFiles();
        }
        taskProblems.rewindEnded(alarmFor(result).orElse(null));
        return result;
    }

    /// The first step that fails ends the rewind.
    private TaskResult runSteps(Upstream upstream, ClusterSettings cluster, TaskProgress progress)
            throws InterruptedException {
        try {
            ServerAddress address = findSource(upstream);
            checkRewindIsPossible(address);
            stopServer(progress);
            SourceHistory history = readHistory(address);
            String lostCommits = preserveWal(address, history);
            recoverAfterCrash();
            checkStoppedData(address, history);
            rewindData(address, upstream, cluster, history, progress);
            reportRewound(progress);
            return new TaskResult.Succeeded(lostCommits);
        } catch (StepFailed e) {
            return e.result;
        }
    }

    // Step 1: check the source and the data. The server still runs, because a standby that cannot
    // be rewound can still serve reads.

    /// Returns the primary among the hosts of the upstream.
    private ServerAddress findSource(Upstream upstream) throws StepFailed, InterruptedException {
        ServerAddress given = source.address(upstream);
        failOn(instance.binaries().missing("pg_rewind"), given == null);
        if (given == null) {
            throw new StepFailed("there is no source to rewind from", true);
        }
        failOn(store.otherWriter(), true);
        failOn(store.state().startObstacle(), false);
        return source.checks().primaryOf(given);
    }

    private void checkRewindIsPossible(ServerAddress address)
            throws StepFailed, InterruptedException {
        try {
            failOn(source.checks().ensureCheckpointed(address), true);
        } catch (SQLException e) {
            throw new StepFailed(
                    "the rewind role could not query the source: " + Sql.problem(e), true);
        }
        divergedWal.makeRoomForRewind(address);
        failOnObstacle(RewindObstacles.find(data, source, address));
    }

    /// A clone has checks of its own, and may work where a rewind cannot. So the failure is final
    /// if the settings let the policy replace the data afterwards.
    private void failOnObstacle(Optional<Finding> obstacle) throws StepFailed {
        if (obstacle.isPresent()) {
            boolean mayClone =
                    instance.settings().repair.removeDataOnRewindFailure()
                            || instance.settings().repair.removeDataOnDivergedTimelines();
            throw new StepFailed(obstacle.get().text(), !mayClone);
        }
    }

    // Step 2: save this host's own files, such as certificates, and stop the server.

    private void stopServer(TaskProgress progress) throws StepFailed, InterruptedException {
        failOn(store.prepareHostFileCopies(), true);
        failUnlessSucceeded(server.stopFast(progress));
    }

    // Step 3: archive the WAL that the archive still lacks, and save the diverged commits.

    /// Returns null if the source's history cannot be read.
    private @Nullable SourceHistory readHistory(ServerAddress address) {
        try {
            return source.history(address);
        } catch (SQLException e) {
            return null;
        }
    }

    /// Returns a description of the lost commits; null if no WAL follows the divergence point.
    private @Nullable String preserveWal(ServerAddress address, @Nullable SourceHistory history)
            throws StepFailed, InterruptedException {
        failOn(archive.saveUnarchivedWal(true, history), true);
        try {
            return divergedWal.save(address, true);
        } catch (IOException e) {
            throw new StepFailed(Errors.text(e), true);
        }
    }

    // Step 4: run crash recovery if necessary, and check the data once more.

    /// `pg_rewind` requires a clean shutdown, and cannot itself recover a standby that was killed.
    private void recoverAfterCrash() throws StepFailed, InterruptedException {
        ControlData read;
        try {
            read = control.read(CONTROL_FILE_TIMEOUT);
        } catch (IOException e) {
            throw new StepFailed("could not examine the control file: " + Errors.text(e), true);
        }
        if (read == null || read.state() != ControlData.State.IN_ARCHIVE_RECOVERY) {
            return;
        }
        TaskResult recovered = crashRecovery.run();
        try {
            fileWriter.markStandby(programs.version());
        } catch (IOException e) {
            throw new StepFailed("could not mark the data directory as a standby: " + e, true);
        }
        failUnlessSucceeded(recovered);
    }

    /// The free space is checked again, because the saved WAL has taken some of it.
    private void checkStoppedData(ServerAddress address, @Nullable SourceHistory history)
            throws StepFailed, InterruptedException {
        if (history != null && wouldMissFork(history)) {
            throw new StepFailed(
                    "pg_rewind would keep diverged data, because a later timeline in the history"
                            + " begins before its parent",
                    false);
        }
        failOnObstacle(RewindObstacles.findLackOfSpace(data, source, address));
    }

    private boolean wouldMissFork(SourceHistory theirs) throws InterruptedException {
        ControlData read = control.ifKnown(CONTROL_FILE_TIMEOUT);
        TimelineHistory own = read == null ? null : data.history(read.latestTimeline());
        return read != null
                && own != null
                && Fork.isMissedByRewind(
                        read.latestTimeline(), own, theirs.timeline(), theirs.written());
    }

    // Step 5: run pg_rewind.

    /// Runs `pg_rewind`. After a success, the data is marked as a standby's and is flushed to disk.
    private void rewindData(
            ServerAddress address,
            Upstream upstream,
            ClusterSettings cluster,
            @Nullable SourceHistory history,
            TaskProgress progress)
            throws StepFailed, InterruptedException {
        progress.detail("pg_rewind from " + address.urlForm());
        String restoreCommand = restoreCommand(cluster, upstream, role.isLeading());
        TimelineHistory theirs = history == null ? TimelineHistory.EMPTY : history.history();
        Map<Timeline, Lsn> formerTimelines = timelineBeginnings();
        try {
            CommandResult result;
            try (ToolLogin login = source.forTool(address);
                    ReadOnlyFiles readOnly = new ReadOnlyFiles(data, source, address, writers)) {
                boolean restoresWal = canRestoreWalItself();
                recordBeginning(readOnly);
                RemovedWal removed = new RemovedWal(data, source, address, theirs);
                result = runPgRewind(login, restoreCommand, restoresWal, removed);
                if (result.succeeded()) {
                    source.writeWal(address);
                    markAsStandby(formerTimelines);
                }
            }
            if (!result.succeeded()) {
                String problem = result.problem("pg_rewind");
                boolean unchanged = store.abandonRewind();
                throw new StepFailed(problem, unchanged && isWorthRetrying(address, result));
            }
        } catch (IOException e) {
            throw new StepFailed("could not run pg_rewind: " + e, true);
        }
    }

    /// Returns the `restore_command` that the data will have as a standby; empty for none.
    private String restoreCommand(ClusterSettings cluster, Upstream upstream, boolean leading)
            throws InterruptedException {
        return RecoverySettings.standby(
                        instance.settings(), cluster, programs.version(), upstream, leading)
                .parameters()
                .getOrDefault("restore_command", "");
    }

    /// Returns where each timeline of the local data begins.
    private Map<Timeline, Lsn> timelineBeginnings() throws InterruptedException {
        ControlData read = control.ifKnown(CONTROL_FILE_TIMEOUT);
        TimelineHistory history = read == null ? null : data.history(read.latestTimeline());
        return read == null || history == null
                ? Map.of()
                : RewoundWal.timelineStarts(read.latestTimeline(), history);
    }

    /// Whether `--restore-target-wal` can be used. `pg_rewind` takes `restore_command` from the
    /// configuration of the last start, and a primary's configuration has none.
    private boolean canRestoreWalItself() throws IOException, InterruptedException {
        PgVersion version = programs.version();
        boolean separateConfig = !instance.settings().configDir.equals(data.root());
        return (version.atLeast(150_000) || (version.atLeast(130_000) && !separateConfig))
                && !programs.configured(files.conf(), "restore_command").isEmpty();
    }

    /// From here on the data counts as half rewound, until the rewind is committed or abandoned.
    private void recordBeginning(ReadOnlyFiles readOnly) throws IOException, InterruptedException {
        store.keepHostFiles();
        try {
            readOnly.makeWritable();
            store.beginRewind();
        } catch (IOException e) {
            store.restoreHostFilesIfComplete();
            throw e;
        }
    }

    /// Whenever `pg_rewind` misses a WAL segment, this fetches it from the archive or the source,
    /// and runs the program again.
    private CommandResult runPgRewind(
            ToolLogin login, String restoreCommand, boolean restoresWal, RemovedWal removed)
            throws InterruptedException {
        Command command = command(login, restoresWal);
        // An interrupted rewind requires a new clone. So pg_rewind keeps running if the agent
        // exits, and the next agent waits for it.
        CommandResult result = writers.runToCompletion(command);
        Set<String> fetched = new HashSet<>();
        while (!result.succeeded() && fetched.size() < FETCHES_MAX) {
            Matcher missing = MISSING_WAL.matcher(result.err() + "\n" + result.out());
            if (!missing.find() || !fetched.add(missing.group(1))) {
                break;
            }
            String segment = missing.group(1);
            boolean restored =
                    !restoresWal
                            && !restoreCommand.isEmpty()
                            && writers.run(archive.segmentRestoreCommand(restoreCommand, segment))
                                    .succeeded();
            if (!restored && !removed.fetch(segment)) {
                break;
            }
            result = writers.runToCompletion(command);
        }
        LOG.log(System.Logger.Level.INFO, "pg_rewind: {0}", (result.out() + result.err()).strip());
        return restoresWal
                ? new CommandResult(
                        result.exitCode(), "", String.join("\n", ServerMessages.in(result.err())))
                : result;
    }

    private Command command(ToolLogin login, boolean restoresWal) throws InterruptedException {
        PgVersion version = programs.version();
        List<String> argv = new ArrayList<>(List.of(instance.binaries().path("pg_rewind")));
        if (restoresWal) {
            argv.add("--restore-target-wal");
        }
        if (version.atLeast(150_000)) {
            argv.add("--config-file=" + files.conf());
        }
        argv.addAll(List.of("-D", data.root().toString(), "--source-server", login.conninfo()));
        for (String name :
                instance.settings().repair.rewindOptions().forbidden(FORBIDDEN_OPTIONS)) {
            LOG.log(
                    System.Logger.Level.ERROR,
                    "postgresql.rewind: option {0} is not allowed and is ignored",
                    name);
        }
        argv.addAll(instance.settings().repair.rewindOptions().arguments(FORBIDDEN_OPTIONS));
        // The rewind counts as finished only when its result is on disk.
        argv.removeIf("--no-sync"::equals);
        return Command.of(argv).with(login.environment()).with("LANG", "C").with("LC_ALL", "C");
    }

    // Step 6: make the data that of a standby, and record that the rewind is complete.

    /// Giving up here would force a new clone, so a failure is retried for a long time.
    private void markAsStandby(Map<Timeline, Lsn> formerTimelines)
            throws IOException, InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                store.cleanUpAfterRewind(formerTimelines);
                fileWriter.restoreBackups();
                fileWriter.markStandby(programs.version());
                store.commitRewind();
                return;
            } catch (IOException e) {
                if (attempt == FINISH_ATTEMPTS) {
                    throw e;
                }
                if (attempt == 1) {
                    LOG.log(
                            System.Logger.Level.WARNING,
                            "pg_rewind has succeeded, but its result could not be recorded yet: {0}",
                            Errors.text(e));
                }
                Wait.pause(FINISH_PAUSE);
            }
        }
    }

    private void reportRewound(TaskProgress progress) {
        role.recordStandbyData();
        run.dataReplaced();
        progress.state(PostgresState.STOPPED);
    }

    // The ways in which a rewind fails.

    /// Another attempt on unchanged data may work if the source or the host was the cause.
    private boolean isWorthRetrying(ServerAddress address, CommandResult result)
            throws IOException, InterruptedException {
        if (result.isInconclusive()) {
            return true;
        }
        boolean usable = control.read(CONTROL_FILE_TIMEOUT) != null;
        try {
            boolean sourceIsHealthy = source.checks().refusal(address).isEmpty();
            return usable && !sourceIsHealthy;
        } catch (SQLException e) {
            return usable;
        }
    }

    private Optional<Finding> alarmFor(TaskResult result) {
        if (!(result instanceof TaskResult.Failed(String problem, boolean retry))) {
            return Optional.empty();
        }
        if (retry) {
            return Optional.of(
                    ServerAlarms.REWIND_FAILED.finding(
                            "the data must be rewound, but " + problem,
                            "if the cause is not clear, check that postgresql.authentication.rewind can log in to the leader, and check the free space and limits of this host; the agent will retry"));
        }
        // Half-rewound data has an alarm of its own, but that does not name the cause.
        return store.state() instanceof DataState.HalfRewound
                ? Optional.of(
                        ServerAlarms.REWIND_FAILED.finding(
                                problem, "remove the cause before the data is replaced"))
                : Optional.empty();
    }

    private static void failOn(Optional<Finding> problem, boolean retry) throws StepFailed {
        if (problem.isPresent()) {
            throw new StepFailed(problem.get().text(), retry);
        }
    }

    private static void failUnlessSucceeded(TaskResult result) throws StepFailed {
        if (!result.succeeded()) {
            throw new StepFailed(result);
        }
    }

    /// Ends the rewind with the result of the step that has failed.
    private static final class StepFailed extends Exception {
        private static final long serialVersionUID = 1;

        private final transient TaskResult result;

        StepFailed(TaskResult result) {
            this.result = result;
        }

        /// @param retry whether the policy should try the rewind again
        StepFailed(String problem, boolean retry) {
            this(new TaskResult.Failed(problem, retry));
        }
    }
}
