package io.tamada.pg.bootstrap;

import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.config.Configuration;
import io.tamada.pg.data.DataReplacement;
import io.tamada.pg.data.DataState;
import io.tamada.pg.data.Intent;
import io.tamada.pg.hooks.RoleCallbacks;
import io.tamada.pg.instance.PostgresInstance;
import io.tamada.pg.login.ToolLogin;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.server.ServerRuntimeState;
import io.tamada.pg.settings.BootstrapSettings;
import io.tamada.pg.settings.DynamicCopy;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.settings.ShellWords;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import io.tamada.pg.task.ServerStart;
import io.tamada.pg.task.ServerStop;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Bootstraps a new cluster: runs `initdb` or a custom method, then creates roles and runs scripts.
public final class Bootstrap {

    private final ServerRuntimeState memory;
    private final ServerStart start;
    private final ServerStop stop;
    private final Configuration configuration;
    private final RoleCallbacks callbacks;

    public Bootstrap(
            ServerRuntimeState memory,
            ServerStart start,
            ServerStop stop,
            Configuration configuration,
            RoleCallbacks callbacks) {
        this.memory = memory;
        this.start = start;
        this.stop = stop;
        this.configuration = configuration;
        this.callbacks = callbacks;
    }

    /// Creates the data directory and starts the server. Resumes an interrupted bootstrap whose
    /// data is complete.
    public TaskResult initialize(PostgresInstance instance, TaskProgress progress, long fence)
            throws InterruptedException {
        instance.store.forgetCreated();
        boolean resumes = instance.store.state() instanceof DataState.Recovering;
        String obstacle = instance.programs.obstacle();
        if (obstacle == null) {
            obstacle = instance.store.beginBootstrap();
        }
        if (obstacle != null) {
            return new TaskResult.Failed(obstacle, false);
        }
        BootstrapSettings.Custom custom = instance.settings.bootstrap.custom();
        String problem = resumes ? null : create(instance, custom, progress);
        if (problem != null) {
            return new TaskResult.Failed(problem, true);
        }
        progress.state(
                custom == null
                        ? PostgresState.STARTING
                        : PostgresState.STARTING_AFTER_CUSTOM_BOOTSTRAP);
        boolean recovered;
        try {
            recovered = resumes && instance.store.hasRecovered();
        } catch (IOException e) {
            return new TaskResult.Failed("could not resume the bootstrap: " + Errors.text(e), true);
        }
        return start.start(
                instance, mode(recovered ? null : custom), instance.settings.startTimeout, fence);
    }

    /// @return null on success, else the reason
    private @Nullable String create(
            PostgresInstance instance,
            BootstrapSettings.@Nullable Custom custom,
            TaskProgress progress)
            throws InterruptedException {
        try (var _ = instance.store.filling()) {
            instance.store.spareInterrupted();
            DataReplacement replacement = instance.store.plan(Intent.Kind.BOOTSTRAP);
            String obstacle = instance.store.replacementObstacle();
            if (obstacle != null) {
                return obstacle;
            }
            Path wal = custom == null ? instance.settings.bootstrap.initdb().walDirectory() : null;
            replacement.start(
                    wal == null ? List.of() : List.of(wal),
                    List.of(),
                    "it is left over from an interrupted clone or bootstrap");
            String problem;
            try {
                problem =
                        custom == null
                                ? initdb(instance, replacement, progress)
                                : custom(instance, custom, replacement, progress);
            } finally {
                instance.store.afterBootstrapMethod(replacement);
            }
            if (problem == null) {
                instance.store.beginRecovery(replacement);
            }
            return problem;
        } catch (IOException e) {
            return "could not initialize a new cluster: " + e;
        }
    }

    private static ServerStart.Mode mode(BootstrapSettings.@Nullable Custom custom) {
        if (custom == null) {
            return new ServerStart.Mode.Primary();
        }
        if (!custom.recoveryConf().isEmpty()) {
            return new ServerStart.Mode.PointInTime(custom.recoveryConf());
        }
        return custom.keepExistingRecoveryConf()
                ? new ServerStart.Mode.AsLeft()
                : new ServerStart.Mode.Primary();
    }

    private static @Nullable String initdb(
            PostgresInstance instance, DataReplacement replacement, TaskProgress progress)
            throws IOException, InterruptedException {
        progress.state(PostgresState.INITIALIZING);
        String problem = Initdb.run(instance, replacement);
        if (problem != null) {
            progress.state(PostgresState.INITDB_FAILED);
        }
        return problem;
    }

    /// Whether the configuration replaces the `pg_hba.conf` that the bootstrap creates.
    static boolean hasOtherRules(ServerSettings settings) {
        var parameters = settings.parameters.base();
        List<String> hba = settings.hba.base();
        return (hba != null && !hba.isEmpty())
                || (parameters != null && parameters.containsKey("hba_file"));
    }

    private static @Nullable String custom(
            PostgresInstance instance,
            BootstrapSettings.Custom method,
            DataReplacement replacement,
            TaskProgress progress)
            throws IOException, InterruptedException {
        progress.state(PostgresState.CUSTOM_BOOTSTRAP);
        progress.detail(method.name());
        List<String> argv = new ArrayList<>(ShellWords.split(method.command()));
        if (!method.noParams()) {
            argv.add("--scope=" + instance.settings.scope);
            argv.add("--datadir=" + instance.data.root());
        }
        // The method's own options are passed even with no_params.
        method.arguments().forEach((name, value) -> argv.add("--" + name + "=" + value));
        CommandResult result =
                replacement.runMethod(
                        Command.of(argv).ofUser("bootstrap." + method.name()), method.mountsData());
        if (!result.succeeded()) {
            progress.state(PostgresState.CUSTOM_BOOTSTRAP_FAILED);
            return result.problem("bootstrap method " + method.name());
        }
        if (!instance.data.hasData()) {
            progress.state(PostgresState.CUSTOM_BOOTSTRAP_FAILED);
            return "bootstrap method "
                    + method.name()
                    + " did not create a database cluster in "
                    + instance.data.root();
        }
        instance.store.tidyCopy();
        instance.files.restoreBackups();
        DynamicCopy.setAside(instance.data.root());
        if (!hasOtherRules(instance.settings)) {
            instance.files.appendHba(instance.settings.bootstrap.hba());
        }
        return null;
    }

    /// Creates roles, grants privileges and runs `post_bootstrap`. The cluster is then in service.
    public TaskResult finish(PostgresInstance instance, TaskProgress progress)
            throws InterruptedException {
        String script = instance.settings.bootstrap.postCommand();
        try (Connection connection = firstLogin(instance, progress)) {
            Roles.superuser(connection, instance.settings);
            if (script != null && !script.isBlank()) {
                progress.detail("post_bootstrap");
                TaskResult.Failed failure = postCommand(instance, script);
                if (failure != null) {
                    return failure;
                }
            }
            Roles.others(connection, instance.settings, instance.programs.version());
            instance.store.commitBootstrap();
        } catch (SQLException e) {
            return new TaskResult.Failed(
                    "could not create roles in the new cluster: " + Sql.problem(e), true);
        } catch (IOException e) {
            return new TaskResult.Failed("could not run post_bootstrap: " + e, true);
        }

        memory.role.assume(MemberRole.PRIMARY);
        configuration.saveBackups();
        configuration.started();
        configuration.becomeOrdinary();
        callbacks.started(MemberRole.PRIMARY);
        return TaskResult.success();
    }

    /// A failure discards the new data, so a slow server gets as long as for its start.
    private static Connection firstLogin(PostgresInstance instance, TaskProgress progress)
            throws SQLException, InterruptedException {
        Duration timeout = instance.settings.startTimeout;
        long end = System.nanoTime() + timeout.toNanos();
        while (true) {
            try {
                return instance.logins.openRestored(instance.logins.local().withTimeout(timeout));
            } catch (SQLException e) {
                if (!Sql.isTimeout(e) || System.nanoTime() - end >= 0) {
                    throw e;
                }
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
                progress.detail("the login timed out; trying again");
            }
        }
    }

    private static TaskResult.@Nullable Failed postCommand(PostgresInstance instance, String script)
            throws IOException, InterruptedException {
        ServerAddress address = instance.logins.localAddress(instance.logins.usesSocket());
        try (ToolLogin login =
                instance.logins.forScript(
                        address, instance.settings.superuser, instance.settings.database)) {
            List<String> argv = new ArrayList<>(ShellWords.split(script));
            argv.add(login.conninfo());
            CommandResult result =
                    instance.runner.run(
                            Command.of(argv)
                                    .ofUser("bootstrap.post_bootstrap")
                                    .with(login.environment())
                                    .with(
                                            "PGOPTIONS",
                                            "-c synchronous_commit=local -c statement_timeout=0"),
                            CommandRunner.UNLIMITED);
            return result.succeeded()
                    ? null
                    : new TaskResult.Failed(result.problem("post_bootstrap"), true);
        }
    }

    /// Moves aside the data that this manager has just created. Never moves other data.
    public TaskResult discard(PostgresInstance instance, TaskProgress progress)
            throws InterruptedException {
        if (!instance.store.hasCreated()) {
            return TaskResult.success();
        }
        TaskResult stopped =
                stop.stop(
                        new ServerStop.How(
                                PostgresTask.Stop.Mode.IMMEDIATE,
                                false,
                                instance.settings.startTimeout,
                                false),
                        progress);
        if (!stopped.succeeded()) {
            return stopped;
        }
        memory.role.assume(MemberRole.UNINITIALIZED);
        try {
            instance.store.discardCreated();
            return TaskResult.success();
        } catch (IOException e) {
            return new TaskResult.Failed(
                    "could not move the data of the failed bootstrap aside: " + e, true);
        }
    }
}
