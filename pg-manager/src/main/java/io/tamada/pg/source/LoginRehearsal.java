package io.tamada.pg.source;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberName;
import io.tamada.pg.internal.Credentials;
import io.tamada.pg.login.Logins;
import io.tamada.pg.settings.Binaries;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.sql.DriverSession;
import io.tamada.pg.sql.Pgpass;
import io.tamada.pg.sql.RemoteSession;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/// Tries the logins that a configuration defines, for the failover rehearsals and the doctor.
public final class LoginRehearsal {
    /// Calls each function that `pg_rewind` needs.
    private static final String AS_REWIND =
            """
            SELECT floor(extract(epoch FROM pg_postmaster_start_time()) * 1000)::bigint,
                   pg_read_binary_file('PG_VERSION'), pg_read_binary_file('PG_VERSION', 0, 1, true),
                   pg_stat_file('PG_VERSION', true), (SELECT count(*) FROM pg_ls_dir('pg_tblspc', true, false))\
            """;

    /// A member may publish the time in milliseconds, and older servers compute it as a float.
    private static final long START_TOLERANCE_MILLIS = 2;

    /// The SQLSTATE for a login that cannot be attempted, for example because a program is missing.
    private static final String NO_LOGIN = "08004";

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final ServerSettings settings;
    private final Logins logins;
    private final Binaries binaries;

    /// @param postgresql the effective `postgresql` section
    public LoginRehearsal(String scope, MemberName name, ConfigDocument postgresql) {
        this(ServerSettings.of(scope, name, postgresql, ConfigDocument.EMPTY));
    }

    public LoginRehearsal(ServerSettings settings) {
        this.settings = settings;
        logins = Logins.of(settings);
        binaries = new Binaries(() -> settings);
    }

    public ServerSettings settings() {
        return settings;
    }

    /// Whether a promotion changes the access rules, so that a login to a standby proves nothing.
    public boolean rulesDependOnRole() {
        return !settings.hba.byRole().isEmpty() || !settings.ident.byRole().isEmpty();
    }

    /// Returns the address at which the agent reaches its own server.
    public ServerAddress localAddress() {
        return logins.local().address();
    }

    /// Returns the TCP address of the agent's own server.
    public ServerAddress localTcpAddress() {
        return logins.localAddress(false);
    }

    public Credentials rewindRole() {
        return logins.rewindRole();
    }

    /// Logs in as the agent does to its own server.
    public Connection connectAsSuperuser() throws SQLException {
        return Sql.open(asSuperuser());
    }

    /// Whether `psql` can log in as the superuser, after [#connectAsSuperuser] has failed with the
    /// given error.
    public boolean libpqAdmitsSuperuser(SQLException failure) {
        if (Sql.isTimeout(failure)
                || (Sql.isPasswordRefused(failure) && settings.superuser.password() != null)) {
            return false;
        }
        try (RemoteSession _ = logins.openWithLibpq(asSuperuser())) {
            return true;
        } catch (SQLException _) {
            return false;
        }
    }

    /// Uses a long timeout, because the first login also loads the driver and TLS, which is slow on
    /// a busy host.
    private Sql.Target asSuperuser() {
        return logins.local().withTimeout(TIMEOUT);
    }

    /// Logs in as a standby does.
    public void tryReplicationLogin(ServerAddress address) throws SQLException {
        Sql.Target target = logins.replication(address).withTimeout(TIMEOUT);
        var _ = attempt(target, session -> session.one("IDENTIFY_SYSTEM"));
    }

    /// Logs in as a standby does, and checks that the expected server has responded.
    ///
    /// @return how the server differs; null if it may be the expected one
    public @Nullable String tryReplicationLogin(ExpectedServer server) throws SQLException {
        if (lacksPasswordFile()) {
            throw new SQLException("postgresql.pgpass: cannot write " + settings.pgpass, NO_LOGIN);
        }
        return attempt(logins.replication(address(server)), server::differenceFrom);
    }

    /// Whether a standby needs the password file, and the agent cannot write it.
    public boolean lacksPasswordFile() {
        return settings.replication.password() != null && !Pgpass.isWritable(settings.pgpass);
    }

    /// Returns the least that a clone of this server copies, as the agent measures it before a base
    /// backup.
    public long cloneBytes(ServerAddress source) throws SQLException {
        try (RemoteSession session =
                logins.open(logins.asRewind(source).withTimeout(SourceDataDirectory.TIMEOUT))) {
            return new SourceDataDirectory(session).tableBytes();
        }
    }

    /// Logs in as `pg_rewind` does.
    ///
    /// @return how the server differs; null if it may be the expected one
    public @Nullable String tryRewindLogin(ExpectedServer server) throws SQLException {
        Optional<Finding> missing = binaries.missing("pg_rewind");
        if (missing.isPresent()) {
            throw new SQLException(missing.get().text(), NO_LOGIN);
        }
        String millis =
                attempt(logins.asRewind(address(server)), session -> session.one(AS_REWIND));
        Instant started = server.started();
        return millis != null
                        && started != null
                        && Math.abs(Long.parseLong(millis) - started.toEpochMilli())
                                > START_TOLERANCE_MILLIS
                ? "was started at another time"
                : null;
    }

    private static ServerAddress address(ExpectedServer server) throws SQLException {
        ServerAddress address = ServerAddress.ofUrl(server.connUrl());
        if (address == null) {
            throw new SQLException("the address is invalid", "08001");
        }
        return address;
    }

    private interface Query {
        @Nullable String run(RemoteSession session) throws SQLException;
    }

    /// Runs the query, and repeats the login with libpq if it was made with the JDBC driver.
    /// PostgreSQL's programs use libpq, which is stricter about key files, revocation lists and
    /// environment variables.
    private @Nullable String attempt(Sql.Target target, Query query) throws SQLException {
        String result;
        try (RemoteSession session = logins.open(target)) {
            result = query.run(session);
            if (!(session instanceof DriverSession) || binaries.missing("psql").isPresent()) {
                return result;
            }
        }
        logins.openWithLibpq(target).close();
        return result;
    }

    /// Whether the login or its query was refused, so that repeating it could lock the account.
    public static boolean isRefusal(SQLException e) {
        return Sql.isLoginRefused(e)
                || e.getCause() instanceof SSLHandshakeException
                || Set.of("42501", "3D000").contains(String.valueOf(e.getSQLState()));
    }

    /// Returns how long to wait after a failed login, because repeated failures lock an account
    /// under LDAP or fail2ban. Other causes, such as a server without TLS, are retried sooner.
    ///
    /// @param last the previous delay; zero after the first failure
    public static Duration delayAfter(SQLException e, Duration last) {
        boolean rejected = String.valueOf(e.getSQLState()).startsWith("28");
        return Duration.ofSeconds(
                Math.clamp(last.toSeconds() * (rejected ? 4 : 2), rejected ? 30 : 5, 600));
    }

    /// Whether the server cannot be reached.
    public static boolean isUnreachable(SQLException e) {
        return Sql.isTimeout(e) || String.valueOf(e.getSQLState()).startsWith("08");
    }
}
