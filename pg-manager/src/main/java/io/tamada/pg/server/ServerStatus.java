package io.tamada.pg.server;

import io.tamada.pg.format.PostmasterFile;
import io.tamada.pg.sql.PersistentSession;
import io.tamada.pg.sql.PgVersion;
import io.tamada.pg.sql.Sql;
import java.sql.SQLException;

/// Determines whether the server is starting, ready or stopping.
public final class ServerStatus {

    private ServerStatus() {}

    /// Returns the status in the PID file: `starting`, `stopping`, `ready` or `standby`. Before
    /// PostgreSQL 10 the file has no status, so the server is queried.
    public static String of(PostmasterFile file, PgVersion version, PersistentSession sql) {
        if (!file.status().isEmpty() || !version.isKnown() || version.atLeast(100_000)) {
            return file.status();
        }
        try {
            sql.execute("SELECT 1");
            return "ready";
        } catch (SQLException e) {
            return Sql.isStarting(e) || file.port() == 0 ? "starting" : "";
        }
    }
}
