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
import io.tamada.pg.settings.ProgramOptions;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.settings.ReplicaMethod;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.settings.ShellWords;
import io.tamada.pg.sql.ServerAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Chooses and runs the replica creation methods.
public final class ReplicaMethods {

    private static final System.Logger LOG = System.getLogger(ReplicaMethods.class.getName());
    private static final String NO_SOURCE = "basebackup needs a running source";

    private final Supplier<ServerSettings> settings;
    private final DataStore store;
    private final Logins logins;
    private final BaseBackup baseBackup;
    private final DataCreation creation;
    private final DataDirectory data;

    public ReplicaMethods(
            Supplier<ServerSettings> settings,
            DataStore store,
            Logins logins,
            BaseBackup baseBackup,
            DataCreation creation) {
        this.settings = settings;
        this.store = store;
        this.logins = logins;
        this.baseBackup = baseBackup;
        this.creation = creation;
        data = store.directory();
    }

    /// Returns null if the source is no running server.
    @Nullable ServerAddress address(Upstream source) {
        return RecoverySettings.address(source, settings.get());
    }

    /// Returns why the data should not be replaced; null if no problem was found.
    @Nullable String refusal(Upstream source, boolean baseBackupOnly) throws InterruptedException {
        List<ReplicaMethod> methods = methods(source, baseBackupOnly);
        String refusal = ofFirst(source, methods);
        if (refusal != null) {
            return refusal;
        }
        List<String> obstacles = new ArrayList<>();
        for (ReplicaMethod method : methods) {
            String obstacle = obstacle(address(source), method);
            if (obstacle == null) {
                return null;
            }
            obstacles.add(obstacle);
        }
        return obstacles.isEmpty() ? null : obstacles.getFirst();
    }

    /// Returns why a method would fail after the data has been deleted; null if no reason was
    /// found, or there is no data to lose.
    private @Nullable String obstacle(@Nullable ServerAddress address, ReplicaMethod method)
            throws InterruptedException {
        if (!data.hasData()) {
            return null;
        }
        try {
            Finding obstacle =
                    new CloneObstacles(settings.get(), data).ofMember(method, UnusualFile.in(data));
            if (obstacle == null
                    && address != null
                    && method instanceof ReplicaMethod.BaseBackupMethod(var options)) {
                obstacle =
                        baseBackup.obstacle(
                                address, options, store.plan(Intent.Kind.CLONE).intent());
            }
            return obstacle == null ? null : obstacle.text() + BaseBackup.UNCHANGED;
        } catch (IOException e) {
            LOG.log(
                    System.Logger.Level.INFO,
                    "Skipped a check before the clone: {0}",
                    e.toString());
            return null;
        }
    }

    /// Returns why the first method is a base backup that would not begin.
    private @Nullable String ofFirst(Upstream source, List<ReplicaMethod> methods)
            throws InterruptedException {
        if (methods.isEmpty()
                || !(methods.getFirst() instanceof ReplicaMethod.BaseBackupMethod(var options))) {
            return null;
        }
        ServerAddress address = address(source);
        if (address == null) {
            return NO_SOURCE;
        }
        try {
            Intent intent = store.plan(Intent.Kind.CLONE).intent();
            BackupLayout layout = baseBackup.layout(address, options, intent);
            Finding mounted = layout.mountPoint(data.root());
            String blocked =
                    mounted != null ? mounted.text() : store.roomObstacle(layout.outside(), intent);
            return blocked != null && data.hasData()
                    ? blocked + BaseBackup.UNCHANGED
                    : baseBackup.refusal(address, options);
        } catch (IOException e) {
            return "could not check whether the source accepts a base backup: " + e;
        }
    }

    /// Returns the outside directories to which a base backup would write.
    List<Path> targets(Upstream source, boolean baseBackupOnly, Intent intent)
            throws InterruptedException {
        ServerAddress address = address(source);
        for (ReplicaMethod method : methods(source, baseBackupOnly)) {
            if (address != null && method instanceof ReplicaMethod.BaseBackupMethod(var options)) {
                return baseBackup.layout(address, options, intent).outside();
            }
        }
        return List.of();
    }

    /// Fills the directory with the first method that succeeds.
    ///
    /// @return null on success, otherwise the problems of all
    @Nullable String fill(
            Upstream source,
            boolean baseBackupOnly,
            DataReplacement replacement,
            TaskProgress progress)
            throws IOException, InterruptedException {
        ServerAddress address = address(source);
        List<String> problems = new ArrayList<>();
        for (ReplicaMethod method : methods(source, baseBackupOnly)) {
            String problem = by(address, method, replacement, progress);
            if (problem == null) {
                return null;
            }
            LOG.log(System.Logger.Level.WARNING, problem);
            problems.add(problem);
        }
        return String.join("; ", problems);
    }

    private List<ReplicaMethod> methods(Upstream source, boolean baseBackupOnly) {
        ReplicaMethod basebackup =
                Objects.requireNonNullElse(
                        settings.get().namedMethods.get(ReplicaMethod.BASEBACKUP),
                        new ReplicaMethod.BaseBackupMethod(ProgramOptions.NONE));
        if (baseBackupOnly) {
            return List.of(basebackup);
        }
        if (source instanceof Upstream.Remote(var remote)
                && !remote.createReplicaMethods().isEmpty()) {
            return remote.createReplicaMethods().stream()
                    .map(name ->
                            Objects.requireNonNullElse(
                                    settings.get().namedMethods.get(name), basebackup))
                    .toList();
        }
        return settings.get().replicaMethods;
    }

    private @Nullable String by(
            @Nullable ServerAddress address,
            ReplicaMethod method,
            DataReplacement replacement,
            TaskProgress progress)
            throws IOException, InterruptedException {
        String obstacle = obstacle(address, method);
        if (obstacle != null) {
            return obstacle;
        }
        return switch (method) {
            case ReplicaMethod.BaseBackupMethod(var options) ->
                    address == null
                            ? NO_SOURCE
                            : baseBackup.run(address, options, replacement, progress);
            case ReplicaMethod.CustomMethod custom ->
                    custom(address, custom, replacement, progress);
        };
    }

    private @Nullable String custom(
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
            return runs(address, method, replacement, progress);
        }
        List<Path> tablespaces =
                address == null
                        ? List.of()
                        : baseBackup
                                .layout(address, ProgramOptions.NONE, replacement.intent())
                                .tablespaces();
        replacement.start(List.of(), tablespaces, "creating a replica with " + method.name());
        try {
            String problem = runs(address, method, replacement, progress);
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
            @Nullable ServerAddress address,
            ReplicaMethod.CustomMethod method,
            DataReplacement replacement,
            TaskProgress progress)
            throws IOException, InterruptedException {
        ServerAddress source = address == null ? settings.get().listen : address;
        try (ToolLogin login =
                logins.forScript(source, settings.get().replication, settings.get().database)) {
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
                return foreignResult(method);
            }
            return result.succeeded()
                    ? "replica method "
                            + method.name()
                            + " did not create a database cluster in "
                            + data.root()
                    : result.problem("replica method " + method.name());
        }
    }

    /// After a major upgrade or its rollback, the latest backup is one of another cluster.
    private @Nullable String foreignResult(ReplicaMethod.CustomMethod method) throws IOException {
        SystemId cluster = creation.cluster();
        SystemId found = data.systemId();
        return cluster == null || found == null || found.equals(cluster)
                ? null
                : "replica method %s restored another cluster (version %s, system identifier %s instead of %s): take a new backup"
                        .formatted(method.name(), data.version().majorText(), found, cluster);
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
            result.add("--scope=" + settings.get().scope);
            result.add("--role=replica");
            result.add("--datadir=" + data.root());
            result.add("--connstring=" + conninfo);
        }
        return result;
    }
}
