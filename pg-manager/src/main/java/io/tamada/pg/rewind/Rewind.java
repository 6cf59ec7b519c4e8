package io.tamada.pg.rewind;

import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.archive.Archive;
import io.tamada.pg.data.RewoundWal;
import io.tamada.pg.format.ServerMessages;
import io.tamada.pg.format.SourceHistory;
import io.tamada.pg.instance.PostgresInstance;
import io.tamada.pg.login.ToolLogin;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.server.ServerRuntimeState;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.sql.PgVersion;
import io.tamada.pg.sql.RemoteSession;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import io.tamada.pg.task.ServerStop;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Runs `pg_rewind` to discard the local changes after the divergence point.
public final class Rewind {

    private static final System.Logger LOG = System.getLogger(Rewind.class.getName());
    private static final Duration CONTROL_WAIT = Duration.ofSeconds(10);
    private static final Duration FINISH_PAUSE = Duration.ofSeconds(1);

    /// Long enough for an operator to free some space.
    private static final int FINISH_ATTEMPTS = 3_600;

    private static final int FETCHES_MAX = 10_000;
    private static final Pattern MISSING_WAL =
            Pattern.compile("(?:pg_wal/|pg_xlog/|could not restore file \")([0-9A-F]{24})");
    private static final Set<String> FORBIDDEN =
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

    private final ServerRuntimeState memory;
    private final ServerStop stop;
    private final Archive archive;
    private final DivergedWal diverged;

    public Rewind(
            ServerRuntimeState memory, ServerStop stop, Archive archive, DivergedWal diverged) {
        this.diverged = diverged;
        this.archive = archive;
        this.memory = memory;
        this.stop = stop;
    }

    public TaskResult run(PostgresInstance instance, Upstream source, TaskProgress progress)
            throws InterruptedException {
        ServerAddress given = RecoverySettings.address(source, instance.settings);
        String missing = instance.binaries.missing("pg_rewind");
        if (given == null || missing != null) {
            return new TaskResult.Failed(
                    missing != null ? missing : "there is no source to rewind from", given == null);
        }
        String left = instance.orphans.on();
        if (left != null) {
            return new TaskResult.Failed(left, true);
        }
        String inconsistent = instance.store.state().startObstacle();
        if (inconsistent != null) {
            return new TaskResult.Failed(inconsistent, false);
        }
        ServerAddress address = instance.sources.primaryOf(given);
        try {
            // Check before stopping: a standby that cannot be rewound can still serve reads.
            String gate = instance.sources.notCheckpointed(address);
            if (gate != null) {
                return new TaskResult.Failed(gate, true);
            }
        } catch (SQLException e) {
            return new TaskResult.Failed(
                    "the rewind role could not query the source: " + Sql.problem(e), true);
        }
        TaskResult stopped =
                stop.stop(
                        new ServerStop.How(PostgresTask.Stop.Mode.FAST, false, null, true),
                        progress);
        if (!stopped.succeeded()) {
            return stopped;
        }

        SourceHistory history = historyOf(instance, address);
        String unarchived = archive.rescue(true, history);
        if (unarchived != null) {
            return new TaskResult.Failed(unarchived, true);
        }
        String lost;
        try {
            lost = diverged.save(instance, address, true);
        } catch (IOException e) {
            return new TaskResult.Failed(Errors.text(e), true);
        }
        TaskResult unclean = shutDownCleanly(instance);
        if (unclean != null) {
            return unclean;
        }
        if (history != null && wouldMissFork(instance, history)) {
            return new TaskResult.Failed(
                    "pg_rewind would keep diverged data, because a later timeline in the history"
                            + " begins before its parent",
                    false);
        }
        progress.detail("pg_rewind from " + address.urlForm());
        try (ToolLogin login =
                        instance.logins.forTool(
                                address, instance.logins.rewindRole(), instance.settings.database);
                ReadOnlyFiles readOnly = new ReadOnlyFiles(instance, address)) {
            boolean restoresItself = restoresItself(instance);
            Map<Timeline, Lsn> former = ownTimelines(instance);
            readOnly.makeWritable();
            instance.store.beginRewind();
            RemovedWal removed =
                    new RemovedWal(
                            instance,
                            address,
                            history == null ? TimelineHistory.EMPTY : history.history());
            CommandResult result = rewind(instance, source, login, restoresItself, removed);
            if (result.succeeded()) {
                writeWal(instance, address);
            }
            return result.succeeded()
                    ? succeeded(instance, former, lost, progress)
                    : failed(instance, address, result);
        } catch (IOException e) {
            return new TaskResult.Failed("could not run pg_rewind: " + e, true);
        }
    }

    private static boolean wouldMissFork(PostgresInstance instance, SourceHistory source)
            throws InterruptedException {
        ControlData control = instance.control.ifKnown(CONTROL_WAIT);
        TimelineHistory own =
                control == null ? null : instance.data.history(control.latestTimeline());
        return control != null
                && own != null
                && Fork.isMissedByRewind(
                        control.latestTimeline(), own, source.timeline(), source.written());
    }

    private static Map<Timeline, Lsn> ownTimelines(PostgresInstance instance)
            throws InterruptedException {
        ControlData control = instance.control.ifKnown(CONTROL_WAIT);
        TimelineHistory history =
                control == null ? null : instance.data.history(control.latestTimeline());
        return control == null || history == null
                ? Map.of()
                : RewoundWal.beginnings(control.latestTimeline(), history);
    }

    /// Returns null if it cannot be read.
    private static @Nullable SourceHistory historyOf(
            PostgresInstance instance, ServerAddress source) {
        try (RemoteSession connection = instance.logins.open(instance.logins.replication(source))) {
            return SourceHistory.read(connection);
        } catch (SQLException e) {
            return null;
        }
    }

    /// The rewound data is consistent only at the source's WAL insert position. An idle source may
    /// not have flushed that far, and after a page header no record ends there. A commit passes it,
    /// and needs no privilege.
    private static void writeWal(PostgresInstance instance, ServerAddress source) {
        try (RemoteSession connection = instance.logins.open(instance.logins.asRewind(source))) {
            connection.rows(
                    "SELECT set_config('synchronous_commit', 'local', false), txid_current()");
        } catch (SQLException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "Could not make the source write WAL, so this standby accepts connections only after the next write there: {0}",
                    Sql.problem(e));
        }
    }

    /// Recovers a standby that was killed. `pg_rewind` requires a clean shutdown, and cannot
    /// recover data that is marked as a standby.
    ///
    /// @return the failure; null on success
    private @Nullable TaskResult shutDownCleanly(PostgresInstance instance)
            throws InterruptedException {
        ControlData control;
        try {
            control = instance.control.read(CONTROL_WAIT);
        } catch (IOException e) {
            return new TaskResult.Failed(
                    "could not examine the control file: " + Errors.text(e), true);
        }
        if (control == null || control.state() != ControlData.State.IN_ARCHIVE_RECOVERY) {
            return null;
        }
        TaskResult recovered = CrashRecovery.run(instance, memory);
        try {
            instance.files.markStandby(instance.programs.version());
        } catch (IOException e) {
            return new TaskResult.Failed(
                    "could not mark the data directory as a standby: " + e, true);
        }
        return recovered.succeeded() ? null : recovered;
    }

    /// pg_rewind reads the configuration of the last start, which has no restore_command for a
    /// primary.
    private static boolean restoresItself(PostgresInstance instance)
            throws IOException, InterruptedException {
        PgVersion version = instance.programs.version();
        boolean ownConfig = !instance.settings.configDir.equals(instance.data.root());
        return (version.atLeast(150_000) || (version.atLeast(130_000) && !ownConfig))
                && !instance.programs
                        .configured(instance.files.conf(), "restore_command")
                        .isEmpty();
    }

    private CommandResult rewind(
            PostgresInstance instance,
            Upstream source,
            ToolLogin login,
            boolean restoresItself,
            RemovedWal removed)
            throws InterruptedException {
        PgVersion version = instance.programs.version();
        String restore =
                RecoverySettings.standby(
                                instance.settings,
                                memory.ordered.cluster(),
                                version,
                                source,
                                memory.role.isLeading())
                        .parameters()
                        .getOrDefault("restore_command", "");
        List<String> argv = new ArrayList<>(List.of(instance.binaries.path("pg_rewind")));
        if (restoresItself) {
            argv.add("--restore-target-wal");
        }
        if (version.atLeast(150_000)) {
            argv.add("--config-file=" + instance.files.conf());
        }
        argv.addAll(
                List.of(
                        "-D",
                        instance.data.root().toString(),
                        "--source-server",
                        login.conninfo()));
        instance.settings
                .rewindOptions
                .forbidden(FORBIDDEN)
                .forEach(name ->
                        LOG.log(
                                System.Logger.Level.ERROR,
                                "postgresql.rewind: option {0} is not allowed and is ignored",
                                name));
        argv.addAll(instance.settings.rewindOptions.arguments(FORBIDDEN));
        // The rewind counts as finished only when its result is on disk.
        argv.removeIf("--no-sync"::equals);
        Command command =
                Command.of(argv).with(login.environment()).with("LANG", "C").with("LC_ALL", "C");
        // An interrupted rewind requires a new clone. So pg_rewind keeps running if the agent
        // exits, and the next agent waits for it.
        CommandResult result = instance.writers.runToCompletion(command);
        Set<String> fetched = new HashSet<>();
        while (!result.succeeded() && fetched.size() < FETCHES_MAX) {
            Matcher m = MISSING_WAL.matcher(result.err() + "\n" + result.out());
            if (!m.find() || !fetched.add(m.group(1))) {
                break;
            }
            boolean restored =
                    !restoresItself
                            && !restore.isEmpty()
                            && instance.writers
                                    .run(archive.restoring(restore, m.group(1)))
                                    .succeeded();
            if (!restored && !removed.fetch(m.group(1))) {
                break;
            }
            result = instance.writers.runToCompletion(command);
        }
        LOG.log(System.Logger.Level.INFO, "pg_rewind: {0}", (result.out() + result.err()).strip());
        return restoresItself
                ? new CommandResult(
                        result.exitCode(), "", String.join("\n", ServerMessages.in(result.err())))
                : result;
    }

    private TaskResult succeeded(
            PostgresInstance instance,
            Map<Timeline, Lsn> former,
            @Nullable String lost,
            TaskProgress progress)
            throws IOException, InterruptedException {
        finish(instance, former);
        memory.role.hasStandbyData();
        memory.run.dataReplaced();
        progress.state(PostgresState.STOPPED);
        return new TaskResult.Succeeded(lost);
    }

    /// Until this has succeeded the data counts as half rewound, so a failure is not final at once.
    private static void finish(PostgresInstance instance, Map<Timeline, Lsn> former)
            throws IOException, InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                instance.store.tidyRewound(former);
                instance.files.restoreBackups();
                instance.files.markStandby(instance.programs.version());
                instance.store.commitRewind();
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
                Thread.sleep(FINISH_PAUSE);
            }
        }
    }

    /// Another attempt may work if the data is unchanged, and the source or the host was the cause.
    private static TaskResult failed(
            PostgresInstance instance, ServerAddress address, CommandResult result)
            throws IOException, InterruptedException {
        String problem = result.problem("pg_rewind");
        if (!instance.store.abandonRewind()) {
            return new TaskResult.Failed(problem, false);
        }
        if (result.isInconclusive()) {
            return new TaskResult.Failed(problem, true);
        }
        boolean usable = instance.control.read(CONTROL_WAIT) != null;
        try {
            boolean healthy = instance.sources.refusal(address) == null;
            return new TaskResult.Failed(problem, usable && !healthy);
        } catch (SQLException e) {
            return new TaskResult.Failed(problem, usable);
        }
    }
}
