package io.tamada.pg.instance;

import io.tamada.pg.action.Actions;
import io.tamada.pg.config.file.AutoConf;
import io.tamada.pg.config.file.ConfigFiles;
import io.tamada.pg.data.DataCreation;
import io.tamada.pg.data.DataStore;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.Programs;
import io.tamada.pg.login.Logins;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.os.DataWriters;
import io.tamada.pg.server.Checkpointer;
import io.tamada.pg.server.ClosedStandby;
import io.tamada.pg.server.OrphanedProcesses;
import io.tamada.pg.server.Postmaster;
import io.tamada.pg.settings.Binaries;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.source.SourceCheck;
import io.tamada.pg.sql.KeptSession;
import io.tamada.pg.timeline.OwnWal;
import java.sql.SQLException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The settings of the local server and the components derived from them. Replaced as a whole when
/// the settings change.
public final class PostgresInstance {

    public final ServerSettings settings;
    public final DataDirectory data;
    public final CommandRunner runner;
    public final DataWriters writers;
    public final Binaries binaries;
    public final ControlFile control;
    public final Postmaster postmaster;
    public final ConfigFiles files;
    public final DataStore store;
    public final AutoConf autoConf;
    public final Programs programs;
    public final Logins logins;
    public final SourceCheck sources;
    public final Actions actions;
    public final Checkpointer checkpointer;
    public final ClosedStandby closed;
    public final OwnWal ownWal;
    public final OrphanedProcesses orphans;

    public final KeptSession sql;

    /// @param current returns the current settings, which all components follow
    public PostgresInstance(
            Supplier<ServerSettings> current,
            CommandRunner runner,
            Actions actions,
            KeptSession sql) {
        this(current, runner, actions, sql, new DataCreation());
    }

    public PostgresInstance(
            Supplier<ServerSettings> current,
            CommandRunner runner,
            Actions actions,
            KeptSession sql,
            DataCreation creation) {
        this(current, runner, actions, sql, creation, null);
    }

    /// Returns an instance apart from the manager's, without a persistent session.
    public static PostgresInstance detached(ServerSettings settings) {
        return new PostgresInstance(
                () -> settings,
                new CommandRunner(),
                new Actions(() -> false),
                new KeptSession(_ -> {
                    throw new SQLException("this instance keeps no session");
                }));
    }

    /// Returns the same server with other settings.
    public PostgresInstance with(ServerSettings changed) {
        return new PostgresInstance(
                () -> changed, runner, actions, sql, new DataCreation(), postmaster);
    }

    /// Returns the same components, after the current settings have become these.
    public PostgresInstance following(ServerSettings changed) {
        return new PostgresInstance(this, changed);
    }

    private PostgresInstance(PostgresInstance same, ServerSettings changed) {
        settings = changed;
        sql = same.sql;
        runner = same.runner;
        writers = same.writers;
        data = same.data;
        binaries = same.binaries;
        control = same.control;
        postmaster = same.postmaster;
        files = same.files;
        store = same.store;
        autoConf = same.autoConf;
        programs = same.programs;
        logins = same.logins;
        sources = same.sources;
        actions = same.actions;
        checkpointer = same.checkpointer;
        closed = same.closed;
        ownWal = same.ownWal;
        orphans = same.orphans;
    }

    private PostgresInstance(
            Supplier<ServerSettings> current,
            CommandRunner runner,
            Actions actions,
            KeptSession sql,
            DataCreation creation,
            @Nullable Postmaster earlier) {
        this.sql = sql;
        this.actions = actions;
        this.runner = runner;
        settings = current.get();
        writers = new DataWriters(settings.dataDir, runner);
        data = new DataDirectory(settings.dataDir);
        binaries = new Binaries(current);
        control = new ControlFile(data, binaries, runner);
        postmaster = earlier != null ? earlier : new Postmaster(data, binaries);
        files = new ConfigFiles(current, data);
        autoConf = new AutoConf(data);
        programs = new Programs(data, binaries, runner);
        logins = new Logins(current, data, postmaster, binaries, runner);
        sources = new SourceCheck(current, logins);
        checkpointer = new Checkpointer(data, postmaster, sql);
        ownWal = new OwnWal(data, control, postmaster, files);
        closed = new ClosedStandby(data, control, postmaster, sql);
        orphans = new OrphanedProcesses(data, binaries, writers, actions);
        store = new DataStore(current, programs, control, writers, orphans, actions, creation);
    }
}
