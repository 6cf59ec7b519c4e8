package io.tamada.pg;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.action.Actions;
import io.tamada.pg.config.file.ConfigFiles;
import io.tamada.pg.data.DataCreation;
import io.tamada.pg.data.DataStore;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.Programs;
import io.tamada.pg.login.Logins;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.os.DataWriters;
import io.tamada.pg.server.OrphanedProcesses;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.server.Postmaster;
import io.tamada.pg.settings.Binaries;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.source.SourceCheck;
import io.tamada.pg.sql.PersistentSession;
import io.tamada.pg.sql.Sql;

/// Components for a test's server that are separate from those of its manager, and have their own
/// session.
public final class ServerParts {

    public final ServerSettings settings;
    public final CommandRunner runner = new CommandRunner();
    public final Actions actions = new Actions(() -> false);
    public final PgInstance instance;
    public final DataDirectory data;
    public final Binaries binaries;
    public final ControlFile control;
    public final Postmaster postmaster;
    public final ConfigFiles files;
    public final Programs programs;
    public final Logins logins;
    public final SourceCheck sources;
    public final PersistentSession sql;
    public final DataStore store;

    ServerParts(ServerSettings settings) {
        this.settings = settings;
        instance = PgInstance.of(settings, runner);
        data = instance.data();
        binaries = instance.binaries();
        control = instance.control();
        postmaster = instance.postmaster();
        files = instance.files();
        programs = instance.programs();
        logins = new Logins(instance, runner);
        sources = new SourceCheck(() -> settings, logins);
        sql = new PersistentSession(kind -> Sql.open(logins.local().replicating(kind)));
        DataWriters writers = new DataWriters(settings.dataDir, runner);
        store =
                new DataStore(
                        instance,
                        writers,
                        new OrphanedProcesses(instance, writers, actions),
                        actions,
                        new DataCreation());
    }

    /// Returns another instance for the same server, with the test's clock.
    public PgInstance instance(TimeSource time) {
        return new PgInstance(() -> settings, () -> ClusterSettings.DEFAULT, time, runner);
    }
}
