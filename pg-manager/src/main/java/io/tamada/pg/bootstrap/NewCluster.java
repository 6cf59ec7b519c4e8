package io.tamada.pg.bootstrap;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.config.Configuration;
import io.tamada.pg.config.file.ConfigFileWriter;
import io.tamada.pg.data.DataReplacement;
import io.tamada.pg.data.DataState;
import io.tamada.pg.data.DataStore;
import io.tamada.pg.data.Intent;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.hooks.RoleCallbacks;
import io.tamada.pg.login.Logins;
import io.tamada.pg.login.ToolLogin;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.server.ServerRole;
import io.tamada.pg.settings.BootstrapSettings;
import io.tamada.pg.settings.DynamicCopy;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.settings.ShellWords;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import io.tamada.pg.task.ServerControl;
import io.tamada.pg.task.StartMode;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Bootstraps a new cluster. The policy orders [#initialize] and then [#finish], or [#discard] if
/// one of them fails.
final class NewCluster {

    private final PgInstance instance;
    private final ConfigFileWriter fileWriter;
    private final CommandRunner runner;
    private final Logins logins;
    private final DataStore store;
    private final Configuration configuration;
    private final ServerControl server;
    private final RoleCallbacks callbacks;
    private final ServerRole role;
    private final DataDirectory data;

    NewCluster(
            PgInstance instance,
            CommandRunner runner,
            Logins logins,
            DataStore store,
            Configuration configuration,
            ServerControl server,
            RoleCallbacks callbacks,
            ServerRole role) {
        this.instance = instance;
        fileWriter = new ConfigFileWriter(instance.files());
        this.runner = runner;
        this.logins = logins;
        this.store = store;
        this.configuration = configuration;
        this.server = server;
        this.callbacks = callbacks;
        this.role = role;
        data = instance.data();
    }

    // Step 1: create the data with initdb or a custom method, and start the server.

    /// Resumes an interrupted bootstrap if its data is complete.
    TaskResult initialize(TaskProgress progress, long fence) throws InterruptedException {
        boolean resumes = store.state() instanceof DataState.Recovering;
        Optional<Finding> obstacle = begin();
        if (obstacle.isPresent()) {
            return new TaskResult.Failed(obstacle.get().text(), false);
        }
        ServerSettings settings = instance.settings();
        BootstrapSettings.Custom custom = settings.bootstrap.custom();
        Optional<Finding> failure = resumes ? Optional.empty() : createData(settings, progress);
        if (failure.isPresent()) {
            return new TaskResult.Failed(failure.get().text(), true);
        }
        progress.state(
                custom == null
                        ? PostgresState.STARTING
                        : PostgresState.STARTING_AFTER_CUSTOM_BOOTSTRAP);
        boolean recovered;
        try {
            recovered = resumes && store.hasRecovered();
        } catch (IOException e) {
            return new TaskResult.Failed("could not resume the bootstrap: " + Errors.text(e), true);
        }
        return server.startNewCluster(
                startMode(recovered ? null : custom), instance.settings().startTimeout, fence);
    }

    private Optional<Finding> begin() throws InterruptedException {
        store.forgetCreated();
        return instance.programs().obstacle().or(store::beginBootstrap);
    }

    /// After a success, the data is [DataState.Recovering].
    private Optional<Finding> createData(ServerSettings settings, TaskProgress progress)
            throws InterruptedException {
        BootstrapSettings.Custom custom = settings.bootstrap.custom();
        try (var _ = store.filling()) {
            store.setInterruptedDataAside();
            DataReplacement replacement = store.plan(Intent.Kind.BOOTSTRAP);
            Optional<Finding> obstacle = store.replacementObstacle();
            if (obstacle.isPresent()) {
                return obstacle;
            }
            Path wal = custom == null ? settings.bootstrap.initdb().walDirectory() : null;
            replacement.start(
                    wal == null ? List.of() : List.of(wal),
                    List.of(),
                    "it is left over from an interrupted clone or bootstrap");
            Optional<Finding> failure;
            try {
                failure =
                        custom == null
                                ? runInitdb(settings, replacement, progress)
                                : runCustomMethod(settings, custom, replacement, progress);
            } finally {
                store.afterBootstrapMethod(replacement);
            }
            if (failure.isEmpty()) {
                store.beginRecovery(replacement);
            }
            return failure;
        } catch (IOException e) {
            return failure("could not initialize a new cluster: " + e);
        }
    }

    private Optional<Finding> runInitdb(
            ServerSettings settings, DataReplacement replacement, TaskProgress progress)
            throws IOException, InterruptedException {
        progress.state(PostgresState.INITIALIZING);
        Optional<Finding> failure = new Initdb(instance, runner).run(settings, replacement);
        if (failure.isPresent()) {
            progress.state(PostgresState.INITDB_FAILED);
        }
        return failure;
    }

    private Optional<Finding> runCustomMethod(
            ServerSettings settings,
            BootstrapSettings.Custom method,
            DataReplacement replacement,
            TaskProgress progress)
            throws IOException, InterruptedException {
        progress.state(PostgresState.CUSTOM_BOOTSTRAP);
        progress.detail(method.name());
        List<String> argv = new ArrayList<>(ShellWords.split(method.command()));
        if (!method.noParams()) {
            argv.add("--scope=" + settings.scope);
            argv.add("--datadir=" + data.root());
        }
        // The method's own options are passed even with no_params.
        method.arguments().forEach((name, value) -> argv.add("--" + name + "=" + value));
        CommandResult result =
                replacement.runMethod(
                        Command.of(argv).ofUser("bootstrap." + method.name()), method.mountsData());
        if (!result.succeeded()) {
            progress.state(PostgresState.CUSTOM_BOOTSTRAP_FAILED);
            return failure(result.problem("bootstrap method " + method.name()));
        }
        if (!data.hasData()) {
            progress.state(PostgresState.CUSTOM_BOOTSTRAP_FAILED);
            return failure(
                    "bootstrap method "
                            + method.name()
                            + " did not create a database cluster in "
                            + data.root());
        }
        store.cleanUpCopy();
        fileWriter.restoreBackups();
        DynamicCopy.setAside(data.root());
        if (!hasOtherRules(settings)) {
            fileWriter.appendHba(settings.bootstrap.hba());
        }
        return Optional.empty();
    }

    /// Returns whether the configuration replaces the `pg_hba.conf` that the bootstrap creates.
    static boolean hasOtherRules(ServerSettings settings) {
        var parameters = settings.parameters.base();
        List<String> hba = settings.hba.base();
        return (hba != null && !hba.isEmpty())
                || (parameters != null && parameters.containsKey("hba_file"));
    }

    private static StartMode startMode(BootstrapSettings.@Nullable Custom custom) {
        if (custom == null) {
            return new StartMode.Primary();
        }
        if (!custom.recoveryConf().isEmpty()) {
            return new StartMode.PointInTime(custom.recoveryConf());
        }
        return custom.keepExistingRecoveryConf()
                ? new StartMode.ExistingRecoverySettings()
                : new StartMode.Primary();
    }

    // Step 2: create the roles, and run the script post_bootstrap.

    /// After a success, the cluster is in service.
    TaskResult finish(TaskProgress progress) throws InterruptedException {
        Optional<Finding> failure = createRolesAndRunScript(instance.settings(), progress);
        if (failure.isPresent()) {
            return new TaskResult.Failed(failure.get().text(), true);
        }
        try {
            store.commitBootstrap();
        } catch (IOException e) {
            return new TaskResult.Failed("could not record the end of the bootstrap: " + e, true);
        }
        role.assume(MemberRole.PRIMARY);
        configuration.saveBackups();
        configuration.started();
        configuration.removeRecoverySettings();
        callbacks.started(MemberRole.PRIMARY);
        return TaskResult.success();
    }

    private Optional<Finding> createRolesAndRunScript(
            ServerSettings settings, TaskProgress progress) throws InterruptedException {
        String script = settings.bootstrap.postCommand();
        try (Connection connection = firstLogin(settings.startTimeout, progress)) {
            Roles.createSuperuser(connection, settings);
            if (script != null && !script.isBlank()) {
                progress.detail("post_bootstrap");
                CommandResult result = runPostBootstrap(settings, script);
                if (!result.succeeded()) {
                    return failure(result.problem("post_bootstrap"));
                }
            }
            Roles.createReplicationAndRewindRoles(
                    connection, settings, instance.programs().version());
            return Optional.empty();
        } catch (SQLException e) {
            return failure("could not create roles in the new cluster: " + Sql.problem(e));
        } catch (IOException e) {
            return failure("could not run post_bootstrap: " + e);
        }
    }

    /// Retries a login that times out for as long as a start may take, because a failure discards
    /// the new data.
    private Connection firstLogin(Duration timeout, TaskProgress progress)
            throws SQLException, InterruptedException {
        long end = System.nanoTime() + timeout.toNanos();
        while (true) {
            try {
                return logins.openRestored(logins.local().withTimeout(timeout));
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

    private CommandResult runPostBootstrap(ServerSettings settings, String script)
            throws IOException, InterruptedException {
        ServerAddress address = logins.localAddress(logins.usesSocket());
        try (ToolLogin login = logins.forScript(address, settings.superuser, settings.database)) {
            List<String> argv = new ArrayList<>(ShellWords.split(script));
            argv.add(login.conninfo());
            return runner.run(
                    Command.of(argv)
                            .ofUser("bootstrap.post_bootstrap")
                            .with(login.environment())
                            .with(
                                    "PGOPTIONS",
                                    "-c synchronous_commit=local -c statement_timeout=0"),
                    CommandRunner.UNLIMITED);
        }
    }

    // After a failure: stop the server, and move the new data aside.

    /// Moves aside only the data that this manager has just created.
    TaskResult discard(TaskProgress progress) throws InterruptedException {
        if (!store.hasCreated()) {
            return TaskResult.success();
        }
        TaskResult stopped =
                server.stopImmediately(instance.settings().startTimeout, false, progress);
        if (!stopped.succeeded()) {
            return stopped;
        }
        role.assume(MemberRole.UNINITIALIZED);
        try {
            store.discardCreated();
            return TaskResult.success();
        } catch (IOException e) {
            return new TaskResult.Failed(
                    "could not move the data of the failed bootstrap aside: " + e, true);
        }
    }

    /// Returns the problem as a finding; empty if it is null. It ends the task and raises no alarm,
    /// so it needs no code of its own.
    static Optional<Finding> failure(@Nullable String problem) {
        return Optional.ofNullable(problem).map(text -> AlarmCode.OTHER.finding(text, ""));
    }
}
