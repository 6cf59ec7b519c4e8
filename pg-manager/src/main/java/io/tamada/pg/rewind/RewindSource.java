package io.tamada.pg.rewind;

import io.tamada.ha.model.Upstream;
import io.tamada.pg.format.SourceHistory;
import io.tamada.pg.login.Logins;
import io.tamada.pg.login.ToolLogin;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.source.SourceCheck;
import io.tamada.pg.sql.RemoteSession;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The server with which the local data is compared, and from which it is rewound.
final class RewindSource {

    private static final System.Logger LOG = System.getLogger(RewindSource.class.getName());

    private final Supplier<ServerSettings> settings;
    private final Logins logins;
    private final SourceCheck sources;

    RewindSource(Supplier<ServerSettings> settings, Logins logins, SourceCheck sources) {
        this.settings = settings;
        this.logins = logins;
        this.sources = sources;
    }

    /// Returns null if the upstream is not a server. The address of a remote site can have several
    /// hosts.
    @Nullable ServerAddress address(Upstream upstream) {
        return RecoverySettings.address(upstream, settings.get());
    }

    /// Returns the checks of whether a server is suitable as a source.
    SourceCheck checks() {
        return sources;
    }

    RemoteSession asReplication(ServerAddress source) throws SQLException {
        return logins.openForRepair(logins.replication(source));
    }

    /// Logs in with the usual short timeout, for a caller that the HA cycle waits for.
    RemoteSession quicklyAsReplication(ServerAddress source) throws SQLException {
        return logins.open(logins.replication(source));
    }

    /// Whether the server answers a login within the usual short timeout, even with a refusal.
    boolean responds(ServerAddress source) {
        try (RemoteSession _ = logins.open(logins.asRewind(source))) {
            return true;
        } catch (SQLException e) {
            return !Sql.isUnanswered(e);
        }
    }

    RemoteSession asRewind(ServerAddress source) throws SQLException {
        return logins.openForRepair(logins.asRewind(source));
    }

    RemoteSession asRewind(ServerAddress source, Duration timeout) throws SQLException {
        return logins.openForRepair(logins.asRewind(source).withTimeout(timeout));
    }

    /// Returns the login for `pg_rewind`.
    ToolLogin forTool(ServerAddress source) throws IOException, InterruptedException {
        return logins.forTool(source, logins.rewindRole(), settings.get().database);
    }

    SourceHistory history(ServerAddress source) throws SQLException {
        try (RemoteSession connection = asReplication(source)) {
            return SourceHistory.read(connection);
        }
    }

    /// Commits an empty transaction on the source. The rewound data is consistent only at the
    /// source's WAL insert position. An idle source may not have flushed that far, and no record
    /// ends there if the position follows a page header. A commit moves past that position, and
    /// needs no privilege.
    void writeWal(ServerAddress source) {
        try (RemoteSession connection = asRewind(source)) {
            connection.rows(
                    "SELECT set_config('synchronous_commit', 'local', false), txid_current()");
        } catch (SQLException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "Could not make the source write WAL, so this standby accepts connections only after the next write there: {0}",
                    Sql.problem(e));
        }
    }
}
