package io.tamada.pg.bootstrap;

import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.config.ProgramOptions;
import io.tamada.pg.config.RecoverySettings;
import io.tamada.pg.config.ShellWords;
import io.tamada.pg.process.Command;
import io.tamada.pg.process.CommandResult;
import io.tamada.pg.process.CommandRunner;
import io.tamada.pg.rewind.LostTransactionReport;
import io.tamada.pg.server.OrphanedProcesses;
import io.tamada.pg.server.PostgresInstance;
import io.tamada.pg.server.ServerRuntimeState;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.ToolLogin;
import io.tamada.pg.storage.DataRemoval;
import io.tamada.pg.storage.Intent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Fills the data directory from somewhere else, by the first method that works.
public final class Cloning {

    private static final System.Logger LOG = System.getLogger(Cloning.class.getName());

    private static final String NO_SOURCE = "basebackup needs a running source";

    private final ServerRuntimeState memory;
    private final BaseBackup baseBackup = new BaseBackup();

    public Cloning(ServerRuntimeState memory) {
        this.memory = memory;
    }

    /// Fills a directory that is empty or holds the leftovers of recorded work. A complete cluster
    /// is replaced too, as [PostgresTask.Clone] promises; the engine never orders that.
    public TaskResult clone(
            PostgresInstance site, Upstream source, boolean baseBackupOnly, TaskProgress progress)
            throws InterruptedException {
        memory.created = null;
        try {
            Intent left = site.intents.read();
            if (left != null
                    && left.kind() == Intent.Kind.RECOVERY
                    && site.postmaster.find() == null) {
                // Another member has bootstrapped the cluster meanwhile.
                DataRemoval.moveAside(site.data, left);
                site.intents.delete();
            }
            String obstacle =
                    site.data.hasData() || !Files.isDirectory(site.data.root())
                            ? null
                            : DataReplacement.obstacle(site);
            return obstacle == null
                    ? replace(site, source, baseBackupOnly, progress)
                    : new TaskResult.Failed(obstacle, false);
        } catch (IOException e) {
            return new TaskResult.Failed("the data directory can't be filled: " + e, true);
        }
    }

    /// Replaces whatever of PostgreSQL is in the directory: an operator or an option has asked for
    /// it.
    public TaskResult replace(
            PostgresInstance site, Upstream source, boolean baseBackupOnly, TaskProgress progress)
            throws InterruptedException {
        OrphanedProcesses.end(site);
        String obstacle = obstacle(site);
        if (obstacle == null && site.postmaster.find() != null) {
            obstacle =
                    "a server runs on "
                            + site.data.root()
                            + ": stop it before its data is replaced";
        }
        if (obstacle != null) {
            return new TaskResult.Failed(obstacle, false);
        }
        String unkept = saveWhatIsLost(site, source);
        if (unkept != null) {
            return new TaskResult.Failed(unkept, true);
        }
        memory.fill(true);
        memory.forgetUp();
        if (memory.toldRole != null) {
            memory.toldRole = MemberRole.UNINITIALIZED;
        }
        progress.state(PostgresState.CREATING_REPLICA);
        try {
            return byMethods(site, source, methods(site, source, baseBackupOnly), progress);
        } catch (IOException e) {
            return new TaskResult.Failed("the data directory can't be filled: " + e, true);
        } finally {
            memory.fill(false);
            progress.state(PostgresState.STOPPED);
        }
    }

    private static @Nullable String obstacle(PostgresInstance site) throws InterruptedException {
        String obstacle = site.obstacle();
        if (obstacle == null) {
            obstacle = site.unwritable();
        }
        return obstacle == null && !site.data.hasData() ? site.data.foreignContent() : obstacle;
    }

    /// Why the data can't be replaced, as far as that can be told while its server still runs; null
    /// when nothing is known to be in the way.
    public @Nullable String refusal(PostgresInstance site, Upstream source, boolean baseBackupOnly)
            throws InterruptedException {
        String obstacle = obstacle(site);
        List<ReplicaMethod> methods = methods(site, source, baseBackupOnly);
        if (obstacle != null
                || methods.isEmpty()
                || !(methods.getFirst() instanceof ReplicaMethod.BaseBackupMethod(var options))) {
            return obstacle;
        }
        ServerAddress address = RecoverySettings.address(source, site.settings);
        try {
            return address == null
                    ? NO_SOURCE
                    : baseBackup.refusal(
                            site,
                            address,
                            options,
                            DataReplacement.of(site, Intent.Kind.CLONE).intent());
        } catch (IOException e) {
            return "the source can't be asked for a base backup: " + e;
        }
    }

    /// Data that is replaced may hold transactions that nobody else has.
    private static @Nullable String saveWhatIsLost(PostgresInstance site, Upstream source)
            throws InterruptedException {
        ServerAddress address = RecoverySettings.address(source, site.settings);
        if (address == null || !site.data.hasData() || site.intents.kind() != Intent.Kind.NONE) {
            return null;
        }
        try {
            LostTransactionReport.Report _ = LostTransactionReport.save(site, address, false);
            return null;
        } catch (IOException e) {
            return "not replacing the data: postgresql.keep_diverged_wal is set, and the WAL can't be kept: "
                    + e.getMessage();
        }
    }

    private static List<ReplicaMethod> methods(
            PostgresInstance site, Upstream source, boolean baseBackupOnly) {
        ReplicaMethod basebackup =
                Objects.requireNonNullElse(
                        site.settings.namedMethods.get(ReplicaMethod.BASEBACKUP),
                        new ReplicaMethod.BaseBackupMethod(ProgramOptions.NONE));
        if (baseBackupOnly) {
            return List.of(basebackup);
        }
        if (source instanceof Upstream.Remote(var remote)
                && !remote.createReplicaMethods().isEmpty()) {
            return remote.createReplicaMethods().stream()
                    .map(name ->
                            Objects.requireNonNullElse(
                                    site.settings.namedMethods.get(name), basebackup))
                    .toList();
        }
        return site.settings.replicaMethods;
    }

    private TaskResult byMethods(
            PostgresInstance site,
            Upstream source,
            List<ReplicaMethod> methods,
            TaskProgress progress)
            throws IOException, InterruptedException {
        ServerAddress address = RecoverySettings.address(source, site.settings);
        List<String> problems = new ArrayList<>();
        DataReplacement replacement = DataReplacement.of(site, Intent.Kind.CLONE);
        for (ReplicaMethod method : methods) {
            String problem = by(site, address, method, replacement, progress);
            if (problem == null) {
                finish(site, replacement);
                return TaskResult.success();
            }
            LOG.log(System.Logger.Level.WARNING, problem);
            problems.add(problem);
        }
        return new TaskResult.Failed(String.join("; ", problems), true);
    }

    private @Nullable String by(
            PostgresInstance site,
            @Nullable ServerAddress address,
            ReplicaMethod method,
            DataReplacement replacement,
            TaskProgress progress)
            throws IOException, InterruptedException {
        return switch (method) {
            case ReplicaMethod.BaseBackupMethod(var options) ->
                    address == null
                            ? NO_SOURCE
                            : baseBackup.run(site, address, options, replacement, progress);
            case ReplicaMethod.CustomMethod custom ->
                    custom(site, address, custom, replacement, progress);
        };
    }

    private void finish(PostgresInstance site, DataReplacement replacement)
            throws IOException, InterruptedException {
        replacement.restoreWalLink();
        site.data.closeToOthers();
        site.files.restoreBackups();
        Files.deleteIfExists(site.data.file("promote"));
        Files.deleteIfExists(site.data.file("postmaster.pid"));
        site.files.markStandby(site.version());
        site.intents.delete();
        memory.created = replacement.intent();
        memory.lastFailure = null;
        memory.wasPrimary = false;
    }

    private static @Nullable String custom(
            PostgresInstance site,
            @Nullable ServerAddress address,
            ReplicaMethod.CustomMethod method,
            DataReplacement replacement,
            TaskProgress progress)
            throws IOException, InterruptedException {
        if (address == null && !method.noLeader()) {
            return method.name() + " needs a running source (no_leader is not set)";
        }
        if (method.keepData()) {
            replacement.startInPlace();
            return runs(site, address, method, progress);
        }
        List<Path> tablespaces =
                address == null
                        ? List.of()
                        : BackupLayout.of(site, address, ProgramOptions.NONE, replacement.intent())
                                .tablespaces();
        replacement.start(List.of(), tablespaces, "a replica is made by " + method.name());
        try {
            String problem = runs(site, address, method, progress);
            if (problem != null) {
                replacement.abandon(method.name() + " did not finish");
            }
            return problem;
        } catch (InterruptedException e) {
            replacement.abandon(method.name() + " was cancelled half-way");
            throw e;
        }
    }

    private static @Nullable String runs(
            PostgresInstance site,
            @Nullable ServerAddress address,
            ReplicaMethod.CustomMethod method,
            TaskProgress progress)
            throws IOException, InterruptedException {
        ServerAddress source = address == null ? site.settings.listen : address;
        try (ToolLogin login =
                ToolLogin.to(site, source, site.settings.replication, site.settings.database)) {
            List<String> argv = new ArrayList<>(ShellWords.split(method.command()));
            argv.addAll(arguments(site, method, address == null ? "" : login.conninfo()));
            progress.detail(method.name());
            CommandResult result =
                    site.runner.run(
                            Command.of(argv)
                                    .with(login.environment())
                                    .tellingLines(progress::detail),
                            CommandRunner.UNLIMITED);
            if (result.succeeded()) {
                site.data.finished();
            }
            if (result.succeeded() && site.data.hasData()) {
                return null;
            }
            return result.succeeded()
                    ? "replica method " + method.name() + " left no cluster in " + site.data.root()
                    : result.problem("replica method " + method.name());
        }
    }

    private static List<String> arguments(
            PostgresInstance site, ReplicaMethod.CustomMethod method, String conninfo) {
        List<String> result = new ArrayList<>();
        method.options()
                .forEach((name, value) -> {
                    boolean ours =
                            name.equals("no_params")
                                    || name.equals("no_leader")
                                    || name.equals("no_master")
                                    || name.equals("keep_data");
                    if (!method.noParams() || !ours) {
                        result.add("--" + name + "=" + value);
                    }
                });
        if (!method.noParams()) {
            result.add("--scope=" + site.settings.scope);
            result.add("--role=replica");
            result.add("--datadir=" + site.data.root());
            result.add("--connstring=" + conninfo);
        }
        return result;
    }
}
