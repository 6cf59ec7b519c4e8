package io.tamada.pg.bootstrap;

import io.tamada.ha.model.PostgresState;
import io.tamada.ha.port.TaskProgress;
import io.tamada.pg.config.file.ConfigFiles;
import io.tamada.pg.data.DataReplacement;
import io.tamada.pg.data.DataStore;
import io.tamada.pg.data.Intent;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.Programs;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.settings.Binaries;
import io.tamada.pg.settings.BootstrapSettings;
import io.tamada.pg.settings.DynamicCopy;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.settings.ShellWords;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Creates the data of a new cluster, with `initdb` or a custom method.
public final class NewData {

    private final DataStore store;
    private final Programs programs;
    private final ConfigFiles files;
    private final DataDirectory data;
    private final Initdb initdb;

    public NewData(
            DataStore store,
            Programs programs,
            Binaries binaries,
            CommandRunner runner,
            ConfigFiles files) {
        this.store = store;
        this.programs = programs;
        this.files = files;
        data = store.directory();
        initdb = new Initdb(data, binaries, runner, files);
    }

    /// Begins a bootstrap, or resumes one.
    ///
    /// @return why it cannot; null if it has begun
    @Nullable String begin() throws InterruptedException {
        store.forgetCreated();
        String obstacle = programs.obstacle();
        return obstacle != null ? obstacle : store.beginBootstrap();
    }

    /// Leaves the data [io.tamada.pg.data.DataState.Recovering].
    ///
    /// @return null on success, otherwise the reason
    @Nullable String create(ServerSettings settings, TaskProgress progress)
            throws InterruptedException {
        BootstrapSettings.Custom custom = settings.bootstrap.custom();
        try (var _ = store.filling()) {
            store.spareInterrupted();
            DataReplacement replacement = store.plan(Intent.Kind.BOOTSTRAP);
            String obstacle = store.replacementObstacle();
            if (obstacle != null) {
                return obstacle;
            }
            Path wal = custom == null ? settings.bootstrap.initdb().walDirectory() : null;
            replacement.start(
                    wal == null ? List.of() : List.of(wal),
                    List.of(),
                    "it is left over from an interrupted clone or bootstrap");
            String problem;
            try {
                problem =
                        custom == null
                                ? initdb(settings, replacement, progress)
                                : custom(settings, custom, replacement, progress);
            } finally {
                store.afterBootstrapMethod(replacement);
            }
            if (problem == null) {
                store.beginRecovery(replacement);
            }
            return problem;
        } catch (IOException e) {
            return "could not initialize a new cluster: " + e;
        }
    }

    private @Nullable String initdb(
            ServerSettings settings, DataReplacement replacement, TaskProgress progress)
            throws IOException, InterruptedException {
        progress.state(PostgresState.INITIALIZING);
        String problem = initdb.run(settings, replacement);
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

    private @Nullable String custom(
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
            return result.problem("bootstrap method " + method.name());
        }
        if (!data.hasData()) {
            progress.state(PostgresState.CUSTOM_BOOTSTRAP_FAILED);
            return "bootstrap method "
                    + method.name()
                    + " did not create a database cluster in "
                    + data.root();
        }
        store.tidyCopy();
        files.restoreBackups();
        DynamicCopy.setAside(data.root());
        if (!hasOtherRules(settings)) {
            files.appendHba(settings.bootstrap.hba());
        }
        return null;
    }
}
