package io.tamada.pg.login;

import io.tamada.pg.config.file.ConfigFileWriter;
import io.tamada.pg.format.PostmasterFile;
import io.tamada.pg.hba.InitialRules;
import io.tamada.pg.internal.Credentials;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.sql.LocalAddress;
import io.tamada.pg.sql.PgVersion;
import io.tamada.pg.sql.RemoteSession;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.SessionOptions;
import io.tamada.pg.sql.Sql;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/// Logs in to the local server and to others, for the agent and for PostgreSQL's programs.
/// Thread-safe.
public final class Logins {

    private static final Duration STATEMENT_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(3);

    private final PgInstance instance;
    private final ConfigFileWriter fileWriter;
    private final ClientPrograms clients;

    public Logins(PgInstance instance, CommandRunner runner) {
        this.instance = instance;
        fileWriter = new ConfigFileWriter(instance.files());
        clients = new ClientPrograms(instance, runner);
    }

    /// Returns an instance with fixed settings, for use outside a manager.
    public static Logins of(ServerSettings settings) {
        CommandRunner runner = new CommandRunner();
        return new Logins(PgInstance.of(settings, runner), runner);
    }

    private ServerSettings settings() {
        return instance.settings();
    }

    /// Returns the connection target for the local server's current address.
    public Sql.Target local() {
        return local(usesSocket());
    }

    /// Whether the agent prefers the Unix-domain socket for its own server.
    public boolean usesSocket() {
        return usesSocket(instance.files()::activeHba);
    }

    /// Whether the agent would prefer the Unix-domain socket with these `pg_hba.conf` lines, which
    /// are read only if needed.
    public boolean usesSocket(Supplier<List<String>> hba) {
        return settings().useUnixSocket
                || (settings().superuser.password() == null
                        && InitialRules.requireSocketForAgent(hba.get()));
    }

    public Sql.Target local(boolean overSocket) {
        return target(localAddress(overSocket), true, settings().superuser, settings().database);
    }

    /// Returns the running server's address. The configured one may be pending a restart.
    public ServerAddress localAddress(boolean overSocket) {
        PostmasterFile file = instance.postmaster().file();
        String port =
                file == null || file.port() == 0
                        ? settings().listen.port()
                        : Integer.toString(file.port());
        if (overSocket && file != null && file.socketDirectory().startsWith("/")) {
            return new ServerAddress(file.socketDirectory(), port);
        }
        if (file != null
                && file.port() != 0
                && file.listenAddress().isEmpty()
                && !file.status().isEmpty()
                && file.socketDirectory().startsWith("/")) {
            return new ServerAddress(file.socketDirectory(), port);
        }
        String listens =
                file == null || file.listenAddress().isEmpty()
                        ? settings().listen.host()
                        : file.listenAddress();
        return new ServerAddress(LocalAddress.reachable(listens), port);
    }

    /// Returns the role that may read another server's files. Before PostgreSQL 11 only the
    /// superuser may.
    public Credentials rewindRole() {
        PgVersion version = instance.data().version();
        return version.isKnown() && !version.atLeast(110_000)
                ? settings().superuser
                : settings().rewind;
    }

    /// Returns the connection target for another server.
    public Sql.Target target(ServerAddress address, Credentials role, String database) {
        return target(address, false, role, database);
    }

    private Sql.Target target(
            ServerAddress address, boolean isLocal, Credentials role, String database) {
        return new Sql.Target(
                address,
                isLocal,
                database,
                role,
                "Tamada " + settings().name,
                Sql.Replication.NO,
                false,
                RESPONSE_TIMEOUT,
                STATEMENT_TIMEOUT,
                SessionOptions.ofVersion(
                        instance.data().version().number(), clients.isSuperuser(role)),
                false);
    }

    /// Returns the connection target with which a standby streams.
    public Sql.Target replication(ServerAddress address) {
        return replication(address, settings().replication);
    }

    public Sql.Target replication(ServerAddress address, Credentials role) {
        // The server ignores the database name, but the WAL receiver uses `replication` for its
        // lookup in the password file.
        return target(address, role, "replication").replicating(Sql.Replication.PHYSICAL);
    }

    /// Returns the connection target for the rewind role.
    public Sql.Target asRewind(ServerAddress address) {
        return target(address, rewindRole(), settings().database).writable();
    }

    /// Logs in to another server with the JDBC driver, or with `psql` if the login needs libpq.
    public RemoteSession open(Sql.Target target) throws SQLException {
        return RemoteLogin.open(clients, target);
    }

    /// Like [#open], but waits for the login as long as `pg_rewind` and `pg_basebackup` do. It is
    /// meant for the steps of a rewind or a clone; the HA cycle must not call it.
    public RemoteSession openForRepair(Sql.Target target) throws SQLException {
        return open(target.forRepair());
    }

    /// Logs in with `psql`, and so exactly as PostgreSQL's programs do.
    public RemoteSession openWithLibpq(Sql.Target target) throws SQLException {
        return LibpqSession.open(clients, target);
    }

    /// Logs in to a restored local server, which may not have the configured passwords yet.
    public Connection openRestored(Sql.Target target) throws SQLException {
        return settings().bootstrap.custom() == null
                ? Sql.open(target)
                : new TemporaryLogin(fileWriter, instance.postmaster())
                        .open(target, () -> localAddress(true));
    }

    /// Removes the access rule of [#openRestored] that a killed agent has left.
    public void removeTemporaryRule() throws IOException {
        fileWriter.removeTemporaryRule();
    }

    /// Returns the login of one of PostgreSQL's programs.
    public ToolLogin forTool(ServerAddress address, Credentials role, String database)
            throws IOException, InterruptedException {
        return ToolLogin.to(clients, address, role, database);
    }

    /// Returns the login of a user's script, which gets no session options.
    public ToolLogin forScript(ServerAddress address, Credentials role, String database)
            throws IOException, InterruptedException {
        return ToolLogin.forScript(clients, address, role, database);
    }
}
