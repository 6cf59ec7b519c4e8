package io.tamada.pg.health;

import io.tamada.pg.archive.Archive;
import io.tamada.pg.config.file.ConfigFiles;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.login.Logins;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.sql.DriverSession;
import io.tamada.pg.sql.PersistentSession;
import io.tamada.pg.sql.RemoteSession.Row;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;

/// The running server that a [Check] examines.
///
/// @param sql the agent's session
/// @param waitsForStandbys whether it is a primary whose commits wait for a standby
/// @param isStreaming whether it is a standby that is known to stream
/// @param reloads how often the agent has seen it reload its files
record CheckedServer(
        ServerSettings settings,
        ConfigFiles files,
        Logins logins,
        PersistentSession sql,
        int version,
        boolean isPrimary,
        boolean waitsForStandbys,
        boolean isStreaming,
        int reloads,
        Instant now) {

    DataDirectory data() {
        return new DataDirectory(settings.dataDir);
    }

    /// Runs a `restore_command` for one file, and discards the file.
    CommandResult tryRestore(String command, String name) throws IOException, InterruptedException {
        return Archive.tryRestore(data(), command, name, settings.startTimeout);
    }

    boolean canRestore(String command, String name) throws IOException, InterruptedException {
        return tryRestore(command, name).succeeded();
    }

    /// Runs a query on the agent's session.
    List<Row> rows(String query) throws SQLException {
        return sql.call(session -> new DriverSession(session).rows(query));
    }

    /// Returns the first column of a query's rows.
    List<String> column(String query) throws SQLException {
        return rows(query).stream().map(row -> row.text(0)).toList();
    }
}
