package io.tamada.pg.bootstrap;

import io.tamada.ha.model.Finding;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.TaskProgress;
import io.tamada.pg.data.DataCreation;
import io.tamada.pg.data.DataReplacement;
import io.tamada.pg.data.DataStore;
import io.tamada.pg.data.Intent;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.UnusualFile;
import io.tamada.pg.login.Logins;
import io.tamada.pg.login.ToolLogin;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.server.PgInstance;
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
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Chooses and runs the replica creation methods.
final class ReplicaMethods {

    private static final System.Logger LOG = System.getLogger(ReplicaMethods.class.getName());
    private static final String NO_SOURCE = "basebackup needs a running source";

    private final PgInstance instance;
    private final DataStore store;
    private final Logins logins;
    private final DataCreation creation;
    private final BaseBackup baseBackup;
    private final DataDirectory data;

    ReplicaMethods(
            PgInstance instance,
            DataStore store,
            Logins logins,
            DataCreation creation,
            BaseBackup baseBackup) {
        this.instance = instance;
        this.store = store;
        this.logins = logins;
        this.creation = creation;
        this.baseBackup = baseBackup;
        data = instance.data();
    }

    /// Returns null if the source is not a running server.
    @Nullable ServerAddress address(Upstream source) {
        return RecoverySettings.address(source, instance.settings());
    }

    /// Finds why the data should not be replaced. One method that could work is enough.
    Optional<Finding> check(Upstream source, boolean baseBackupOnly) throws InterruptedException {
        List<ReplicaMethod> methods = methods(source, baseBackupOnly);
        Optional<Finding> refusal = checkFirstMethod(source, methods);
        if (refusal.isPresent()) {
            return refusal;
        }
        List<Finding> obstacles = new ArrayList<>();
        for (ReplicaMethod method : methods) {
            Optional<Finding> obstacle = checkMethod(address(source), method);
            if (obstacle.isEmpty()) {
                return obstacle;
            }
            obstacles.add(obstacle.get());
        }
        return obstacles.stream().findFirst();
    }

    /// Finds why a method would fail after the data has been deleted. Without data there is nothing
    /// to lose, and so nothing to check.
    private Optional<Finding> checkMethod(@Nullable ServerAddress address, ReplicaMethod method)
            throws InterruptedException {
        if (!data.hasData()) {
            return Optional.empty();
        }
        try {
            Optional<Finding> obstacle =
                    new CloneObstacles(instance.settings(), data)
                            .checkDeletable(method, UnusualFile.in(data));
            if (obstacle.isEmpty()
                    && address != null
                    && method instanceof ReplicaMethod.BaseBackupMethod(var options)) {
                obstacle =
                        baseBackup.obstacle(
                                address, options, store.plan(Intent.Kind.CLONE).intent());
            }
            return obstacle.map(CloneObstacles::dataUnchanged);
        } catch (IOException e) {
            LOG.log(
                    System.Logger.Level.INFO,
                    "Skipped a check before the clone: {0}",
                    e.toString());
            return Optional.empty();
        }
    }

    /// If the first method is a base backup, finds why it would not begin.
    private Optional<Finding> checkFirstMethod(Upstream source, List<ReplicaMethod> methods)
            throws InterruptedException {
        if (methods.isEmpty()
                || !(methods.getFirst() instanceof ReplicaMethod.BaseBackupMethod(var options))) {
            return Optional.empty();
        }
        ServerAddress address = address(source);
        if (address == null) {
            return CloneObstacles.of(NO_SOURCE);
        }
        try {
            Intent intent = store.plan(Intent.Kind.CLONE).intent();
            BackupLayout layout = baseBackup.layout(address, options, intent);
            Optional<Finding> mounted = layout.mountPoint(data.root());
            Optional<Finding> blocked =
                    mounted.isPresent()
                            ? mounted
                            : store.roomObstacle(layout.externalDirectories(), intent);
            return blocked.isPresent() && data.hasData()
                    ? blocked.map(CloneObstacles::dataUnchanged)
                    : baseBackup.checkSource(address, options);
        } catch (IOException e) {
            return CloneObstacles.of(
                    "could not check whether the source accepts a base backup: " + e);
        }
    }

    /// Returns the directories outside the data directory to which a base backup would write.
    List<Path> targets(Upstream source, boolean baseBackupOnly, Intent intent)
            throws InterruptedException {
        ServerAddress address = address(source);
        for (ReplicaMethod method : methods(source, baseBackupOnly)) {
            if (address != null && method instanceof ReplicaMethod.BaseBackupMethod(var options)) {
                return baseBackup.layout(address, options, intent).externalDirectories();
            }
        }
        return List.of();
    }

    /// Fills the directory with the first method that succeeds.
    ///
    /// @return the problems of all methods; empty on success
    Optional<Finding> run(
            Upstream source,
            boolean baseBackupOnly,
            DataReplacement replacement,
            TaskProgress progress)
            throws IOException, InterruptedException {
        ServerAddress address = address(source);
        List<String> problems = new ArrayList<>();
        for (ReplicaMethod method : methods(source, baseBackupOnly)) {
            Optional<Finding> failure = runMethod(address, method, replacement, progress);
            if (failure.isEmpty()) {
                return failure;
            }
            String problem = failure.get().text();
            LOG.log(System.Logger.Level.WARNING, problem);
            problems.add(problem);
        }
        return CloneObstacles.of(String.join("; ", problems));
    }

    private List<ReplicaMethod> methods(Upstream source, boolean baseBackupOnly) {
        ReplicaMethod basebackup =
                Objects.requireNonNullElse(
                        instance.settings().namedMethods.get(ReplicaMethod.BASEBACKUP),
                        new ReplicaMethod.BaseBackupMethod(ProgramOptions.NONE));
        if (baseBackupOnly) {
            return List.of(basebackup);
        }
        if (source instanceof Upstream.Remote(var remote)
                && !remote.createReplicaMethods().isEmpty()) {
            return remote.createReplicaMethods().stream()
                    .map(name ->
                            Objects.requireNonNullElse(
                                    instance.settings().namedMethods.get(name), basebackup))
                    .toList();
        }
        return instance.settings().replicaMethods;
    }

    private Optional<Finding> runMethod(
            @Nullable ServerAddress address,
            ReplicaMethod method,
            DataReplacement replacement,
            TaskProgress progress)
            throws IOException, InterruptedException {
        Optional<Finding> obstacle = checkMethod(address, method);
        if (obstacle.isPresent()) {
            return obstacle;
        }
        return switch (method) {
            case ReplicaMethod.BaseBackupMethod(var options) ->
                    address == null
                            ? CloneObstacles.of(NO_SOURCE)
                            : baseBackup.run(address, options, replacement, progress);
            case ReplicaMethod.CustomMethod custom ->
                    runCustomMethod(address, custom, replacement, progress);
        };
    }

    private Optional<Finding> runCustomMethod(
            @Nullable ServerAddress address,
            ReplicaMethod.CustomMethod method,
            DataReplacement replacement,
            TaskProgress progress)
            throws IOException, InterruptedException {
        if (address == null && !method.noLeader()) {
            return CloneObstacles.of(
                    method.name() + " needs a running source (no_leader is not set)");
        }
        if (method.keepData()) {
            replacement.startInPlace();
            return runScript(address, method, replacement, progress);
        }
        List<Path> tablespaces =
                address == null
                        ? List.of()
                        : baseBackup
                                .layout(address, ProgramOptions.NONE, replacement.intent())
                                .tablespaces();
        replacement.start(List.of(), tablespaces, "creating a replica with " + method.name());
        try {
            Optional<Finding> problem = runScript(address, method, replacement, progress);
            if (problem.isPresent()) {
                replacement.abandon(method.name() + " did not finish");
            }
            return problem;
        } catch (InterruptedException e) {
            replacement.abandon(method.name() + " was cancelled");
            throw e;
        }
    }

    private Optional<Finding> runScript(
            @Nullable ServerAddress address,
            ReplicaMethod.CustomMethod method,
            DataReplacement replacement,
            TaskProgress progress)
            throws IOException, InterruptedException {
        ServerAddress source = address == null ? instance.settings().listen : address;
        try (ToolLogin login =
                logins.forScript(
                        source, instance.settings().replication, instance.settings().database)) {
            List<String> argv = new ArrayList<>(ShellWords.split(method.command()));
            argv.addAll(arguments(method, address == null ? "" : login.conninfo()));
            progress.detail(method.name());
            CommandResult result =
                    replacement.runMethod(
                            Command.of(argv)
                                    .ofUser("postgresql." + method.name())
                                    .with(login.environment()),
                            method.mountsData());
            if (result.succeeded()) {
                store.acceptCopy();
            }
            if (result.succeeded() && data.hasData()) {
                return checkSystemIdentifier(method);
            }
            return CloneObstacles.of(
                    result.succeeded()
                            ? "replica method "
                                    + method.name()
                                    + " did not create a database cluster in "
                                    + data.root()
                            : result.problem("replica method " + method.name()));
        }
    }

    /// Checks that the restored backup belongs to this cluster. After a major upgrade or its
    /// rollback, the latest backup has another system identifier.
    private Optional<Finding> checkSystemIdentifier(ReplicaMethod.CustomMethod method)
            throws IOException {
        SystemId cluster = creation.cluster();
        SystemId found = data.systemId();
        return cluster == null || found == null || found.equals(cluster)
                ? Optional.empty()
                : CloneObstacles.obstacle(
                        "replica method %s restored another cluster (version %s, system identifier %s instead of %s)"
                                .formatted(
                                        method.name(), data.version().majorText(), found, cluster),
                        "take a new backup");
    }

    private List<String> arguments(ReplicaMethod.CustomMethod method, String conninfo) {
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
            result.add("--scope=" + instance.settings().scope);
            result.add("--role=replica");
            result.add("--datadir=" + data.root());
            result.add("--connstring=" + conninfo);
        }
        return result;
    }
}
