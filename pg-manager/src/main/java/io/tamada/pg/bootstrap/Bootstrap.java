package io.tamada.pg.bootstrap;

import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.config.Configuration;
import io.tamada.pg.config.ShellWords;
import io.tamada.pg.process.Command;
import io.tamada.pg.process.CommandResult;
import io.tamada.pg.process.CommandRunner;
import io.tamada.pg.server.Binaries;
import io.tamada.pg.server.Callbacks;
import io.tamada.pg.server.OrphanedProcesses;
import io.tamada.pg.server.PostgresInstance;
import io.tamada.pg.server.ServerRuntimeState;
import io.tamada.pg.server.ServerStart;
import io.tamada.pg.server.ServerStop;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import io.tamada.pg.sql.ToolLogin;
import io.tamada.pg.storage.DataRemoval;
import io.tamada.pg.storage.Intent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Brings a new cluster into the world: `initdb` or the user's method, then roles and scripts.
public final class Bootstrap {

    private static final System.Logger LOG = System.getLogger(Bootstrap.class.getName());

    private final ServerRuntimeState memory;
    private final ServerStart start;
    private final ServerStop stop;
    private final Configuration configuration;
    private final Callbacks callbacks;

    public Bootstrap(
            ServerRuntimeState memory,
            ServerStart start,
            ServerStop stop,
            Configuration configuration,
            Callbacks callbacks) {
        this.memory = memory;
        this.start = start;
        this.stop = stop;
        this.configuration = configuration;
        this.callbacks = callbacks;
    }

    /// Creates the data and starts it. An interrupted bootstrap whose data is complete is resumed.
    public TaskResult initialize(PostgresInstance site, TaskProgress progress, long fence)
            throws InterruptedException {
        memory.created = null;
        Intent left = site.intents.read();
        Intent resumed = left != null && left.kind() == Intent.Kind.RECOVERY ? left : null;
        String obstacle = obstacle(site, resumed != null);
        if (obstacle != null) {
            return new TaskResult.Failed(obstacle, false);
        }
        BootstrapSettings.Custom custom = site.settings.bootstrap.custom();
        memory.bootstrapping = true;
        memory.created = resumed;
        String problem = resumed == null ? create(site, custom, progress) : null;
        if (problem != null) {
            return new TaskResult.Failed(problem, true);
        }
        progress.state(
                custom == null
                        ? PostgresState.STARTING
                        : PostgresState.STARTING_AFTER_CUSTOM_BOOTSTRAP);
        boolean recovered =
                resumed != null
                        && !site.data.hasRecoverySignal()
                        && timeline(site) > resumed.timeline();
        return start.start(
                site, mode(recovered ? null : custom), site.settings.startTimeout, fence);
    }

    /// @return null on success, else the reason
    private @Nullable String create(
            PostgresInstance site, BootstrapSettings.@Nullable Custom custom, TaskProgress progress)
            throws InterruptedException {
        memory.fill(true);
        try {
            OrphanedProcesses.end(site);
            Intent left = site.intents.read();
            if (left != null && site.data.hasData()) {
                // It may be complete, and there is no leader to copy it from again.
                DataRemoval.moveAside(site.data, left);
                site.intents.delete();
            }
            DataReplacement replacement = DataReplacement.of(site, Intent.Kind.BOOTSTRAP);
            Path wal = custom == null ? site.settings.bootstrap.initdb().walDirectory() : null;
            replacement.start(
                    wal == null ? List.of() : List.of(wal),
                    List.of(),
                    "an interrupted clone or bootstrap has left it");
            memory.created = replacement.intent();
            String problem =
                    custom == null ? initdb(site, progress) : custom(site, custom, progress);
            if (problem == null) {
                site.intents.write(replacement.intent().recovering(timeline(site)));
            }
            return problem;
        } catch (IOException e) {
            return "a new cluster can't be made: " + e;
        } finally {
            memory.fill(false);
        }
    }

    /// The latest timeline in the control file. The end of recovery raises it.
    private static int timeline(PostgresInstance site) throws InterruptedException {
        ControlData control = site.control.read(Binaries.QUICK);
        return control == null ? 0 : control.latestTimeline().value();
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

    private static @Nullable String obstacle(PostgresInstance site, boolean resumes)
            throws InterruptedException {
        String obstacle = site.obstacle();
        if (obstacle == null) {
            obstacle = site.unwritable();
        }
        if (obstacle != null || resumes) {
            return obstacle;
        }
        try {
            obstacle = DataReplacement.obstacle(site);
            if (obstacle == null
                    && site.data.hasData()
                    && site.intents.kind() == Intent.Kind.CLONE) {
                return "data directory "
                        + site.data.root()
                        + " holds an interrupted clone or a restored backup:"
                        + " empty it, or delete its .intent file to use the data";
            }
            return obstacle != null ? obstacle : DataRemoval.tooManyFailures(site.data);
        } catch (IOException e) {
            return "data directory " + site.data.root() + " can't be read: " + e.getMessage();
        }
    }

    private static @Nullable String initdb(PostgresInstance site, TaskProgress progress)
            throws IOException, InterruptedException {
        progress.state(PostgresState.INITIALIZING);
        String problem = Initdb.run(site);
        if (problem != null) {
            progress.state(PostgresState.INITDB_FAILED);
            return problem;
        }
        appendHba(site);
        return null;
    }

    private static void appendHba(PostgresInstance site) throws IOException {
        var parameters = site.settings.parameters.base();
        boolean own = parameters != null && parameters.containsKey("hba_file");
        if (site.settings.hba.base() == null && !own) {
            site.files.appendHba(site.settings.bootstrap.hba());
        }
    }

    private static @Nullable String custom(
            PostgresInstance site, BootstrapSettings.Custom method, TaskProgress progress)
            throws IOException, InterruptedException {
        progress.state(PostgresState.CUSTOM_BOOTSTRAP);
        List<String> argv = new ArrayList<>(ShellWords.split(method.command()));
        if (!method.noParams()) {
            argv.add("--scope=" + site.settings.scope);
            argv.add("--datadir=" + site.data.root());
        }
        // Without the usual parameters it still gets those of its own.
        method.arguments().forEach((name, value) -> argv.add("--" + name + "=" + value));
        CommandResult result =
                site.runner.run(
                        Command.of(argv).tellingLines(line -> progress.detail(line)),
                        CommandRunner.UNLIMITED);
        if (!result.succeeded()) {
            progress.state(PostgresState.CUSTOM_BOOTSTRAP_FAILED);
            return result.problem("bootstrap method " + method.name());
        }
        if (!site.data.hasData()) {
            progress.state(PostgresState.CUSTOM_BOOTSTRAP_FAILED);
            return "bootstrap method " + method.name() + " left no cluster in " + site.data.root();
        }
        site.data.closeToOthers();
        site.files.restoreBackups();
        Files.deleteIfExists(site.data.file("promote"));
        appendHba(site);
        return null;
    }

    /// Users, rights and the user's script; afterwards the cluster is in service.
    public TaskResult finish(PostgresInstance site, TaskProgress progress)
            throws InterruptedException {
        String script = site.settings.bootstrap.postCommand();
        try (Connection connection =
                TemporaryLogin.open(site, site.local().patient(site.settings.startTimeout))) {
            Roles.superuser(connection, site.settings);
            if (script != null && !script.isBlank()) {
                progress.detail("post_bootstrap");
                TaskResult.Failed failure = postCommand(site, script);
                if (failure != null) {
                    return failure;
                }
            }
            Roles.others(connection, site.settings, site.version());
            site.intents.delete();
        } catch (SQLException e) {
            return new TaskResult.Failed(
                    "roles could not be made in the new cluster: " + Sql.problem(e), true);
        } catch (IOException e) {
            return new TaskResult.Failed("post_bootstrap could not be run: " + e, true);
        }
        memory.bootstrapping = false;
        memory.toldRole = MemberRole.PRIMARY;
        memory.role = MemberRole.PRIMARY;
        saveBackups(site);
        configuration.becomeOrdinary(site);
        callbacks.call(site.settings, Callbacks.Event.ON_START, MemberRole.PRIMARY);
        return TaskResult.success();
    }

    private static TaskResult.@Nullable Failed postCommand(PostgresInstance site, String script)
            throws IOException, InterruptedException {
        ServerAddress address = site.localAddress(site.settings.useUnixSocket);
        try (ToolLogin login =
                ToolLogin.to(site, address, site.settings.superuser, site.settings.database)) {
            List<String> argv = new ArrayList<>(ShellWords.split(script));
            argv.add(login.conninfo());
            CommandResult result =
                    site.runner.run(
                            Command.of(argv)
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

    public static void saveBackups(PostgresInstance site) {
        try {
            site.files.saveBackups();
        } catch (IOException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "Copies of the configuration files can''t be kept: {0}",
                    e.toString());
        }
    }

    /// Moves aside what this manager has just created, and nothing else.
    public TaskResult discard(PostgresInstance site, TaskProgress progress)
            throws InterruptedException {
        Intent created = memory.created;
        if (created == null) {
            return TaskResult.success();
        }
        TaskResult stopped =
                stop.stop(
                        site,
                        new ServerStop.How(
                                PostgresTask.Stop.Mode.IMMEDIATE,
                                false,
                                site.settings.startTimeout,
                                false),
                        progress);
        if (!stopped.succeeded()) {
            return stopped;
        }
        memory.bootstrapping = false;
        memory.role = MemberRole.UNINITIALIZED;
        try {
            DataRemoval.moveAside(site.data, created);
            site.intents.delete();
            memory.created = null;
            return TaskResult.success();
        } catch (IOException e) {
            return new TaskResult.Failed(
                    "the data of the failed bootstrap can't be moved aside: " + e, true);
        }
    }
}
