package io.tamada.pg;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.pg.config.file.ConfigFiles;
import io.tamada.pg.data.DataState;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.Programs;
import io.tamada.pg.internal.SideFile;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.os.HostException;
import io.tamada.pg.settings.Binaries;
import io.tamada.pg.settings.Parameters;
import io.tamada.pg.settings.ServerSettings;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The parsed and validated `postgresql` section of a member's configuration.
///
/// Immutable. Use [PostgresManager#settings(PostgresSettings)] to replace the settings of a running
/// manager.
public final class PostgresSettings {

    /// The name of the file in the data directory that holds a copy of the dynamic configuration.
    public static final String DYNAMIC_COPY = SideFile.DYNAMIC_COPY.fileName();

    private final ServerSettings server;

    private PostgresSettings(ServerSettings server) {
        this.server = server;
    }

    ServerSettings server() {
        return server;
    }

    /// Parses the merged configuration.
    ///
    /// @param postgresql the effective `postgresql` section, see [#merge]
    /// @param bootstrap the `bootstrap` section; empty if there is none
    /// @throws IllegalArgumentException if a setting is invalid; the message names the setting, its
    ///   value and the expected value
    public static PostgresSettings of(
            String scope, MemberName name, ConfigDocument postgresql, ConfigDocument bootstrap) {
        return new PostgresSettings(ServerSettings.of(scope, name, postgresql, bootstrap));
    }

    /// Merges the local `postgresql` section into the dynamic one.
    ///
    /// Local settings take precedence, except for the parameters that must be equal on all members:
    /// those come only from the dynamic section. Member-specific settings such as `listen` and
    /// `data_dir` come only from the local section. An empty local `parameters` section overrides
    /// nothing.
    public static ConfigDocument merge(ConfigDocument dynamic, ConfigDocument local) {
        return ServerSettings.merge(dynamic, local);
    }

    public MemberName name() {
        return server.name();
    }

    public Path dataDir() {
        return server.dataDir();
    }

    /// Returns the host name or address for local connections to the server.
    public String localHost() {
        return server.localHost();
    }

    /// Returns the superuser's password and client certificate settings in libpq format, for
    /// connections between servers; null if there are none.
    public @Nullable String superuserLogin() {
        return server.superuserLogin();
    }

    /// Returns the name of the PostgreSQL server executable, as shown in the process list.
    public String serverProgram() {
        return server.serverProgram();
    }

    /// Returns the value of `use_pg_rewind`.
    public boolean useRewind() {
        return server.repair.useRewind();
    }

    public boolean removeDataOnRewindFailure() {
        return server.repair.removeDataOnRewindFailure();
    }

    public boolean removeDataOnDivergedTimelines() {
        return server.repair.removeDataOnDivergedTimelines();
    }

    public boolean removeDataOnMissingWal() {
        return server.repair.removeDataOnMissingWal();
    }

    /// Whether at least one replica creation method works without a running source server.
    public boolean cloneWithoutLeader() {
        return server.canCloneWithoutLeader();
    }

    /// Returns the connection URL published for clients. It contains the address and the database,
    /// but no credentials.
    public String connUrl() {
        return server.connUrl();
    }

    /// Returns the connection URL published for clients that use a proxy; null if `proxy_address`
    /// is not set.
    public @Nullable String proxyUrl() {
        return server.proxyUrl();
    }

    /// Whether `bootstrap.method` names a method other than `initdb`.
    public boolean restores() {
        return server.bootstrap.custom() != null;
    }

    /// Whether the configuration files of an existing server are known to set
    /// `synchronous_standby_names`.
    public boolean namesSynchronousStandbys() throws InterruptedException {
        DataDirectory data = new DataDirectory(server.dataDir);
        try {
            return data.hasData()
                    && !new Programs(data, new Binaries(() -> server), new CommandRunner())
                            .configured(
                                    new ConfigFiles(() -> server, data).conf(),
                                    Parameters.SYNCHRONOUS_STANDBY_NAMES)
                            .isEmpty();
        } catch (HostException _) {
            return false;
        }
    }

    /// Whether the data directory holds a bootstrap that has not finished. Its [#DYNAMIC_COPY] may
    /// then be that of another cluster's backup.
    public boolean hasUnfinishedBootstrap() {
        return hasUnfinishedBootstrap(server);
    }

    static boolean hasUnfinishedBootstrap(ServerSettings server) {
        DataState state = DataState.read(server);
        return state instanceof DataState.Recovering || state.equals(new DataState.Filling(true));
    }
}
