package io.tamada.pg.bootstrap;

import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.data.DataReplacement;
import io.tamada.pg.data.DataState;
import io.tamada.pg.data.Intent;
import io.tamada.pg.hooks.RoleCallbacks;
import io.tamada.pg.instance.PostgresInstance;
import io.tamada.pg.login.ToolLogin;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.rewind.DivergedWal;
import io.tamada.pg.server.ServerRuntimeState;
import io.tamada.pg.settings.ProgramOptions;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.settings.ReplicaMethod;
import io.tamada.pg.settings.ShellWords;
import io.tamada.pg.sql.ServerAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Creates a replica with the first replica creation method that succeeds.
public final class Cloning {

    private static final System.Logger LOG = System.getLogger(Cloning.class.getName());

    private static final String NO_SOURCE = "basebackup needs a running source";

    private final ServerRuntimeState memory;
    private final RoleCallbacks callbacks;
    private final DivergedWal diverged;
    private final BaseBackup baseBackup = new BaseBackup();

    public Cloning(ServerRuntimeState memory, RoleCallbacks callbacks, DivergedWal diverged) {
        this.diverged = diverged;
        this.callbacks = callbacks;
        this.memory = memory;
    }

    /// Clones into a directory that is empty or contains the leftovers of a recorded operation. A
    /// complete cluster is also replaced, as `PostgresTask.Clone` specifies, unless it has appeared
    /// since a probe found none.
    public TaskResult clone(
            PostgresInstance instance,
            Upstream source,
            boolean baseBackupOnly,
            TaskProgress progress)
            throws InterruptedException {
        try {
            instance.store.beforeClone(instance.postmaster.find() != null);
            DataReplacement replacement = instance.store.plan(Intent.Kind.CLONE);
            if (instance.store.hasAppeared()) {
                return new TaskResult.Failed("data has appeared in " + instance.data.root(), true);
            }
            return switch (instance.store.state()) {
                case DataState.Unreadable(String problem) -> new TaskResult.Failed(problem, true);
                case DataState.Remains(String problem) -> new TaskResult.Failed(problem, false);
                default -> replace(instance, source, baseBackupOnly, replacement, progress);
            };
        } catch (IOException e) {
            return new TaskResult.Failed("could not create the replica: " + e, true);
        }
    }

    /// Replaces any PostgreSQL data in the directory, as requested by an operator or a setting.
    /// First moves aside whatever would block the copy and is not known to belong to that data.
    public TaskResult reinitialize(
            PostgresInstance instance,
            Upstream source,
            boolean baseBackupOnly,
            TaskProgress progress)
            throws InterruptedException {
        List<String> kept;
        DataReplacement replacement;
        try {
            replacement = instance.store.plan(Intent.Kind.CLONE);
            Intent intent = replacement.intent();
            kept =
                    instance.store.makeRoom(
                            targets(instance, source, baseBackupOnly, intent), intent);
        } catch (IOException e) {
            return new TaskResult.Failed("could not make room for the copy: " + e, true);
        }
        TaskResult result = replace(instance, source, baseBackupOnly, replacement, progress);
        return result.succeeded() && !kept.isEmpty()
                ? new TaskResult.Succeeded("files that were in the way are kept in " + kept)
                : result;
    }

    /// Returns the outside directories to which a base backup would write.
    private static List<Path> targets(
            PostgresInstance instance, Upstream source, boolean baseBackupOnly, Intent intent)
            throws InterruptedException {
        ServerAddress address = RecoverySettings.address(source, instance.settings);
        for (ReplicaMethod method : methods(instance, source, baseBackupOnly)) {
            if (address != null && method instanceof ReplicaMethod.BaseBackupMethod(var options)) {
                return BackupLayout.of(instance, address, options, intent).outside();
            }
        }
        return List.of();
    }

    private TaskResult replace(
            PostgresInstance instance,
            Upstream source,
            boolean baseBackupOnly,
            DataReplacement replacement,
            TaskProgress progress)
            throws InterruptedException {
        String obstacle = obstacle(instance);
        if (obstacle == null && instance.postmaster.find() != null) {
            obstacle =
                    "a server is running on "
                            + instance.data.root()
                            + ": stop it before replacing its data";
        }
        if (obstacle != null) {
            return new TaskResult.Failed(obstacle, false);
        }
        String unkept = saveWhatIsLost(instance, source);
        if (unkept != null) {
            return new TaskResult.Failed(unkept, true);
        }
        try (var _ = instance.store.filling()) {
            memory.run.forgetUp();
            callbacks.dataRemoved();
            progress.state(PostgresState.CREATING_REPLICA);
            return byMethods(
                    instance,
                    source,
                    methods(instance, source, baseBackupOnly),
                    replacement,
                    progress);
        } catch (IOException e) {
            return new TaskResult.Failed("could not create the replica: " + e, true);
        } finally {
            progress.state(PostgresState.STOPPED);
        }
    }

    private static @Nullable String obstacle(PostgresInstance instance)
            throws InterruptedException {
        String obstacle = instance.programs.obstacle();
        return obstacle != null ? obstacle : instance.store.fillObstacle();
    }

    /// Runs the checks that are possible while the server is still running.
    ///
    /// @return why the data cannot be replaced; null if no problem was found
    public @Nullable String refusal(
            PostgresInstance instance, Upstream source, boolean baseBackupOnly)
            throws InterruptedException {
        if (instance.data.hasRemains() && !instance.data.hasData()) {
            // What is in the way will be moved aside, and each method makes its own checks.
            return null;
        }
        String obstacle = obstacle(instance);
        List<ReplicaMethod> methods = methods(instance, source, baseBackupOnly);
        if (obstacle != null
                || methods.isEmpty()
                || !(methods.getFirst() instanceof ReplicaMethod.BaseBackupMethod(var options))) {
            return obstacle;
        }
        ServerAddress address = RecoverySettings.address(source, instance.settings);
        if (address == null) {
            return NO_SOURCE;
        }
        try {
            Intent intent = instance.store.plan(Intent.Kind.CLONE).intent();
            BackupLayout layout = BackupLayout.of(instance, address, options, intent);
            String blocked = layout.mountPoint(instance.data.root());
            if (blocked == null) {
                blocked = instance.store.roomObstacle(layout.outside(), intent);
            }
            return blocked != null && instance.data.hasData()
                    ? blocked + BaseBackup.UNCHANGED
                    : baseBackup.refusal(instance, address, options);
        } catch (IOException e) {
            return "could not check whether the source accepts a base backup: " + e;
        }
    }

    /// The data to be replaced may contain transactions that no other member has.
    private @Nullable String saveWhatIsLost(PostgresInstance instance, Upstream source)
            throws InterruptedException {
        ServerAddress address = RecoverySettings.address(source, instance.settings);
        if (address == null
                || !instance.data.hasRemains()
                || instance.store.state().isUnfinished()) {
            return null;
        }
        try {
            var _ = diverged.save(instance, address, false);
            return null;
        } catch (IOException e) {
            return Errors.text(e) + BaseBackup.UNCHANGED;
        }
    }

    private static List<ReplicaMethod> methods(
            PostgresInstance instance, Upstream source, boolean baseBackupOnly) {
        ReplicaMethod basebackup =
                Objects.requireNonNullElse(
                        instance.settings.namedMethods.get(ReplicaMethod.BASEBACKUP),
                        new ReplicaMethod.BaseBackupMethod(ProgramOptions.NONE));
        if (baseBackupOnly) {
            return List.of(basebackup);
        }
        if (source instanceof Upstream.Remote(var remote)
                && !remote.createReplicaMethods().isEmpty()) {
            return remote.createReplicaMethods().stream()
                    .map(name ->
                            Objects.requireNonNullElse(
                                    instance.settings.namedMethods.get(name), basebackup))
                    .toList();
        }
        return instance.settings.replicaMethods;
    }

    private TaskResult byMethods(
            PostgresInstance instance,
            Upstream source,
            List<ReplicaMethod> methods,
            DataReplacement replacement,
            TaskProgress progress)
            throws IOException, InterruptedException {
        ServerAddress address = RecoverySettings.address(source, instance.settings);
        List<String> problems = new ArrayList<>();
        for (ReplicaMethod method : methods) {
            String problem = by(instance, address, method, replacement, progress);
            if (problem == null) {
                finish(instance, replacement);
                return TaskResult.success();
            }
            LOG.log(System.Logger.Level.WARNING, problem);
            problems.add(problem);
        }
        return new TaskResult.Failed(String.join("; ", problems), true);
    }

    private @Nullable String by(
            PostgresInstance instance,
            @Nullable ServerAddress address,
            ReplicaMethod method,
            DataReplacement replacement,
            TaskProgress progress)
            throws IOException, InterruptedException {
        return switch (method) {
            case ReplicaMethod.BaseBackupMethod(var options) ->
                    address == null
                            ? NO_SOURCE
                            : baseBackup.run(instance, address, options, replacement, progress);
            case ReplicaMethod.CustomMethod custom ->
                    custom(instance, address, custom, replacement, progress);
        };
    }

    private void finish(PostgresInstance instance, DataReplacement replacement)
            throws IOException, InterruptedException {
        instance.store.restoreWalLink(replacement);
        instance.store.tidyCopy();
        instance.files.restoreBackups();
        instance.files.markStandby(instance.programs.version());
        instance.store.commitClone(replacement);
        memory.run.dataReplaced();
        memory.role.hasStandbyData();
    }

    private @Nullable String custom(
            PostgresInstance instance,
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
            return runs(instance, address, method, replacement, progress);
        }
        List<Path> tablespaces =
                address == null
                        ? List.of()
                        : BackupLayout.of(
                                        instance,
                                        address,
                                        ProgramOptions.NONE,
                                        replacement.intent())
                                .tablespaces();
        replacement.start(List.of(), tablespaces, "creating a replica with " + method.name());
        try {
            String problem = runs(instance, address, method, replacement, progress);
            if (problem != null) {
                replacement.abandon(method.name() + " did not finish");
            }
            return problem;
        } catch (InterruptedException e) {
            replacement.abandon(method.name() + " was cancelled");
            throw e;
        }
    }

    private @Nullable String runs(
            PostgresInstance instance,
            @Nullable ServerAddress address,
            ReplicaMethod.CustomMethod method,
            DataReplacement replacement,
            TaskProgress progress)
            throws IOException, InterruptedException {
        ServerAddress source = address == null ? instance.settings.listen : address;
        try (ToolLogin login =
                instance.logins.forScript(
                        source, instance.settings.replication, instance.settings.database)) {
            List<String> argv = new ArrayList<>(ShellWords.split(method.command()));
            argv.addAll(arguments(instance, method, address == null ? "" : login.conninfo()));
            progress.detail(method.name());
            CommandResult result =
                    replacement.runMethod(
                            Command.of(argv)
                                    .ofUser("postgresql." + method.name())
                                    .with(login.environment()),
                            method.mountsData());
            if (result.succeeded()) {
                instance.store.acceptCopy();
            }
            if (result.succeeded() && instance.data.hasData()) {
                return foreignResult(instance, method);
            }
            return result.succeeded()
                    ? "replica method "
                            + method.name()
                            + " did not create a database cluster in "
                            + instance.data.root()
                    : result.problem("replica method " + method.name());
        }
    }

    /// After a major upgrade or its rollback, the latest backup is one of another cluster.
    private @Nullable String foreignResult(
            PostgresInstance instance, ReplicaMethod.CustomMethod method) throws IOException {
        SystemId cluster = memory.creation.cluster();
        SystemId found = instance.data.systemId();
        return cluster == null || found == null || found.equals(cluster)
                ? null
                : "replica method %s restored another cluster (version %s, system identifier %s instead of %s): take a new backup"
                        .formatted(
                                method.name(), instance.data.version().majorText(), found, cluster);
    }

    private static List<String> arguments(
            PostgresInstance instance, ReplicaMethod.CustomMethod method, String conninfo) {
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
            result.add("--scope=" + instance.settings.scope);
            result.add("--role=replica");
            result.add("--datadir=" + instance.data.root());
            result.add("--connstring=" + conninfo);
        }
        return result;
    }
}
