package io.tamada.pg.server;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.config.file.ConfigFiles;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.Programs;
import io.tamada.pg.format.WalRecords;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.settings.Binaries;
import io.tamada.pg.settings.ServerSettings;
import java.util.function.Supplier;

/// The member's PostgreSQL instance: its settings, files, programs and postmaster. Thread-safe.
///
/// Nearly every class reads these, so they are passed as one value. Whatever changes the server or
/// the agent's state is a separate parameter, so that a constructor shows what its class can
/// change. The postmaster is the exception: it can also be signalled, and `ArchitectureTest` lists
/// the few methods that may kill it.
public final class PgInstance {

    private final Supplier<ServerSettings> settings;
    private final Supplier<ClusterSettings> clusterSettings;
    private final TimeSource time;
    private final DataDirectory data;
    private final Binaries binaries;
    private final Programs programs;
    private final ControlFile control;
    private final WalRecords walRecords;
    private final ConfigFiles files;
    private final Postmaster postmaster;

    /// @param settings returns the current settings, whose data directory never changes
    /// @param runner runs the programs that read the data directory, such as `pg_controldata`
    public PgInstance(
            Supplier<ServerSettings> settings,
            Supplier<ClusterSettings> clusterSettings,
            TimeSource time,
            CommandRunner runner) {
        this.settings = settings;
        this.clusterSettings = clusterSettings;
        this.time = time;
        data = new DataDirectory(settings.get().dataDir);
        binaries = new Binaries(settings);
        programs = new Programs(data, binaries, runner);
        control = new ControlFile(data, binaries, runner);
        walRecords = new WalRecords(data, binaries, runner);
        files = new ConfigFiles(settings, data);
        postmaster = new Postmaster(data, binaries);
    }

    /// Returns an instance with fixed settings, for work outside a manager.
    public static PgInstance of(ServerSettings settings, CommandRunner runner) {
        return new PgInstance(
                () -> settings, () -> ClusterSettings.DEFAULT, new SystemTime(), runner);
    }

    /// Returns the settings that are in effect now. The next call may return others.
    public ServerSettings settings() {
        return settings.get();
    }

    /// Returns the dynamic configuration that the engine has last passed on.
    public ClusterSettings clusterSettings() {
        return clusterSettings.get();
    }

    public TimeSource time() {
        return time;
    }

    public DataDirectory data() {
        return data;
    }

    public Binaries binaries() {
        return binaries;
    }

    public Programs programs() {
        return programs;
    }

    public ControlFile control() {
        return control;
    }

    public WalRecords walRecords() {
        return walRecords;
    }

    public ConfigFiles files() {
        return files;
    }

    public Postmaster postmaster() {
        return postmaster;
    }
}
