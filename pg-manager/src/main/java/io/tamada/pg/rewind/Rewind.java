package io.tamada.pg.rewind;

import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.bootstrap.SourceCheck;
import io.tamada.pg.config.RecoverySettings;
import io.tamada.pg.process.Command;
import io.tamada.pg.process.CommandResult;
import io.tamada.pg.server.ArchiveCommands;
import io.tamada.pg.server.OrphanedProcesses;
import io.tamada.pg.server.PostgresInstance;
import io.tamada.pg.server.ServerRuntimeState;
import io.tamada.pg.server.ServerStop;
import io.tamada.pg.server.StartObstacles;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import io.tamada.pg.sql.ToolLogin;
import io.tamada.pg.storage.Intent;
import io.tamada.pg.storage.PgVersion;
import java.io.IOException;
import java.nio.file.Files;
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

/// Undoes what the local timeline has beyond the fork, by `pg_rewind`.
public final class Rewind {

    private static final System.Logger LOG = System.getLogger(Rewind.class.getName());
    private static final Duration CONTROL_WAIT = Duration.ofSeconds(10);
    private static final int FETCHES_MAX = 10_000;
    private static final Pattern MISSING_WAL = Pattern.compile("pg_(?:wal|xlog)/([0-9A-F]{24})");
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

    public Rewind(ServerRuntimeState memory, ServerStop stop) {
        this.memory = memory;
        this.stop = stop;
    }

    public TaskResult run(PostgresInstance site, Upstream source, TaskProgress progress)
            throws InterruptedException {
        ServerAddress given = RecoverySettings.address(source, site.settings);
        String missing = site.binaries.missing("pg_rewind");
        if (given == null || missing != null) {
            return new TaskResult.Failed(
                    missing != null ? missing : "there is no source to rewind from", given == null);
        }
        String left = OrphanedProcesses.on(site);
        if (left != null) {
            return new TaskResult.Failed(left, true);
        }
        String inconsistent = StartObstacles.inconsistent(site);
        if (inconsistent != null) {
            return new TaskResult.Failed(inconsistent, false);
        }
        ServerAddress address = SourceCheck.primaryOf(site, given);
        try {
            // Before the stop: a standby that can't be rewound can still serve reads.
            String gate = SourceCheck.notCheckpointed(site, address);
            if (gate != null) {
                return new TaskResult.Failed(gate, true);
            }
        } catch (SQLException e) {
            return new TaskResult.Failed(
                    "the rewind role can't query the source: " + Sql.problem(e), true);
        }
        TaskResult stopped =
                stop.stop(
                        site,
                        new ServerStop.How(PostgresTask.Stop.Mode.FAST, false, null, true),
                        progress);
        if (!stopped.succeeded()) {
            return stopped;
        }
        ArchiveCommands archive = new ArchiveCommands(site);
        archive.archiveReady();
        LostTransactionReport.Report lost;
        try {
            lost = LostTransactionReport.save(site, address, true);
        } catch (IOException e) {
            return new TaskResult.Failed(
                    "not rewinding: postgresql.keep_diverged_wal is set, and the WAL can't be kept: "
                            + e.getMessage(),
                    true);
        }
        TaskResult unclean = shutDownCleanly(site);
        if (unclean != null) {
            return unclean;
        }
        progress.detail("pg_rewind from " + address.urlForm());
        try (ToolLogin login =
                ToolLogin.to(site, address, site.rewindRole(), site.settings.database)) {
            site.intents.write(Intent.of(Intent.Kind.REWIND, site.version().majorText(), Map.of()));
            CommandResult result = rewind(site, source, login, archive);
            return result.succeeded()
                    ? succeeded(site, lost, progress)
                    : failed(site, address, result);
        } catch (IOException e) {
            return new TaskResult.Failed("pg_rewind could not be run: " + e, true);
        }
    }

    /// A standby that was killed: `pg_rewind` takes only data that was shut down, and nothing
    /// recovers it for that while it is marked as a standby.
    ///
    /// @return the failure; null when all is well
    private @Nullable TaskResult shutDownCleanly(PostgresInstance site)
            throws InterruptedException {
        ControlData control = site.control.read(CONTROL_WAIT);
        if (control == null || control.state() != ControlData.State.IN_ARCHIVE_RECOVERY) {
            return null;
        }
        TaskResult recovered = CrashRecovery.run(site, memory);
        try {
            site.files.markStandby(site.version());
        } catch (IOException e) {
            return new TaskResult.Failed("the data can't be marked as a standby's: " + e, true);
        }
        return recovered.succeeded() ? null : recovered;
    }

    private CommandResult rewind(
            PostgresInstance site, Upstream source, ToolLogin login, ArchiveCommands archive)
            throws InterruptedException {
        PgVersion version = site.version();
        boolean ownConfig = !site.settings.configDir.equals(site.data.root());
        // It reads what was written for the last start: nothing for that of a primary.
        boolean restoresItself =
                (version.atLeast(150_000) || (version.atLeast(130_000) && !ownConfig))
                        && !site.configured("restore_command").isEmpty();
        String restore =
                RecoverySettings.standby(
                                site.settings, memory.cluster, version, source, memory.leading)
                        .parameters()
                        .getOrDefault("restore_command", "");
        List<String> argv = new ArrayList<>(List.of(site.binaries.path("pg_rewind")));
        if (restoresItself) {
            argv.add("--restore-target-wal");
        }
        if (version.atLeast(150_000)) {
            argv.add("--config-file=" + site.files.conf());
        }
        argv.addAll(
                List.of("-D", site.data.root().toString(), "--source-server", login.conninfo()));
        site.settings
                .rewindOptions
                .forbidden(FORBIDDEN)
                .forEach(name ->
                        LOG.log(
                                System.Logger.Level.ERROR,
                                "postgresql.rewind: option {0} can''t be given: left out",
                                name));
        argv.addAll(site.settings.rewindOptions.arguments(FORBIDDEN));
        Command command =
                Command.of(argv)
                        .with(login.environment())
                        .with("LANG", "C")
                        .with("LC_ALL", "C")
                        .with("PGOPTIONS", "-c statement_timeout=0");
        // Half a rewind leaves data that only a new copy mends: when the agent is to end, it goes
        // on, and the next agent waits for it.
        CommandResult result = site.runner.runToItsEnd(command);
        Set<String> fetched = new HashSet<>();
        while (!result.succeeded()
                && !restoresItself
                && !restore.isEmpty()
                && fetched.size() < FETCHES_MAX) {
            Matcher m = MISSING_WAL.matcher(result.err() + "\n" + result.out());
            if (!m.find() || !fetched.add(m.group(1)) || !archive.restore(restore, m.group(1))) {
                break;
            }
            result = site.runner.runToItsEnd(command);
        }
        LOG.log(System.Logger.Level.INFO, "pg_rewind: {0}", (result.out() + result.err()).strip());
        return result;
    }

    private TaskResult succeeded(
            PostgresInstance site,
            LostTransactionReport.@Nullable Report lost,
            TaskProgress progress)
            throws IOException, InterruptedException {
        if (!site.data.version().atLeast(110_000)) {
            // Until then the program brings the source's slots along, which would keep WAL for
            // ever.
            site.data.dropSlots();
        }
        site.files.markStandby(site.version());
        Files.deleteIfExists(site.data.file("promote"));
        site.intents.delete();
        memory.wasPrimary = false;
        memory.lastFailure = null;
        progress.state(PostgresState.STOPPED);
        return new TaskResult.Succeeded(lost == null ? null : lost.sentence());
    }

    /// Another attempt may work if the data is unchanged and the source was the cause.
    private static TaskResult failed(
            PostgresInstance site, ServerAddress address, CommandResult result)
            throws IOException, InterruptedException {
        String problem = result.problem("pg_rewind");
        if (site.intents.kind() == Intent.Kind.REWIND) {
            return new TaskResult.Failed(problem, false);
        }
        site.intents.delete();
        boolean usable = site.control.read(CONTROL_WAIT) != null;
        try {
            boolean healthy = SourceCheck.refusal(site, address) == null;
            return new TaskResult.Failed(problem, usable && !healthy);
        } catch (SQLException e) {
            return new TaskResult.Failed(problem, usable);
        }
    }
}
