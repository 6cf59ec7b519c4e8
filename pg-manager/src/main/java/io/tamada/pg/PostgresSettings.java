package io.tamada.pg;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.pg.config.ServerSettings;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// How this member's PostgreSQL is to be run: the `postgresql` section after merging, understood
/// and checked.
///
/// Immutable; [PostgresManager#settings(PostgresSettings)] replaces them while it runs.
public final class PostgresSettings {

    /// The file in a data directory where agents keep a copy of the dynamic configuration.
    public static final String DYNAMIC_COPY = ServerSettings.DYNAMIC_COPY;

    private final ServerSettings server;

    private PostgresSettings(ServerSettings server) {
        this.server = server;
    }

    ServerSettings server() {
        return server;
    }

    /// Reads the merged configuration.
    ///
    /// @param postgresql the `postgresql` section in force, see [#merge]
    /// @param bootstrap the `bootstrap` section; empty when there is none
    /// @throws IllegalArgumentException naming the setting, its value and what is expected
    public static PostgresSettings of(
            String scope, MemberName name, ConfigDocument postgresql, ConfigDocument bootstrap) {
        return new PostgresSettings(ServerSettings.of(scope, name, postgresql, bootstrap));
    }

    /// Lays this member's `postgresql` section over the dynamic one.
    ///
    /// The dynamic one may not carry what is local to a member, and parameters that all members
    /// must agree on count from the dynamic one alone.
    public static ConfigDocument merge(ConfigDocument dynamic, ConfigDocument local) {
        return ServerSettings.merge(dynamic, local);
    }

    public MemberName name() {
        return server.name();
    }

    public Path dataDir() {
        return server.dataDir();
    }

    /// The host by which the server is reached from this machine.
    public String localHost() {
        return server.localHost();
    }

    /// What other servers need besides the user's name to log in as superuser here, as libpq writes
    /// it; null when that is nothing.
    public @Nullable String superuserLogin() {
        return server.superuserLogin();
    }

    /// The name of PostgreSQL's server program, as its processes show it.
    public String serverProgram() {
        return server.serverProgram();
    }

    /// `use_pg_rewind`.
    public boolean useRewind() {
        return server.useRewind();
    }

    public boolean removeDataOnRewindFailure() {
        return server.removeDataOnRewindFailure();
    }

    public boolean removeDataOnDivergedTimelines() {
        return server.removeDataOnDivergedTimelines();
    }

    public boolean removeDataOnMissingWal() {
        return server.removeDataOnMissingWal();
    }

    /// Some replica method needs no running source.
    public boolean cloneWithoutLeader() {
        return server.cloneWithoutLeader();
    }

    /// What to publish for clients: address and database, no credentials.
    public String connUrl() {
        return server.connUrl();
    }

    /// What to publish for clients behind a proxy; null without `proxy_address`.
    public @Nullable String proxyUrl() {
        return server.proxyUrl();
    }
}
