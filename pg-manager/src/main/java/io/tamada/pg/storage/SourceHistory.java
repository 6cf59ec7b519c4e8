package io.tamada.pg.storage;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.pg.sql.SqlProbe;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/// A server's timeline history, read over a replication connection.
///
/// @param systemId the system identifier of its cluster
/// @param timeline its current timeline
/// @param history the history of that timeline
/// @param position its current WAL position
public record SourceHistory(
        String systemId, Timeline timeline, TimelineHistory history, Lsn position) {

    /// The result of `IDENTIFY_SYSTEM`.
    public record Identity(String systemId, Timeline timeline, Lsn position) {

        public static Identity of(Connection connection) throws SQLException {
            try (Statement statement = connection.createStatement();
                    ResultSet system = statement.executeQuery("IDENTIFY_SYSTEM")) {
                if (!system.next()) {
                    throw new SQLException("IDENTIFY_SYSTEM returned no rows");
                }
                return new Identity(
                        String.valueOf(system.getString("systemid")),
                        Timeline.of(system.getInt("timeline")),
                        Lsn.parse(SqlProbe.text(system, "xlogpos")));
            }
        }
    }

    /// @param connection a replication connection
    public static SourceHistory read(Connection connection) throws SQLException {
        Identity identity = Identity.of(connection);
        try (Statement statement = connection.createStatement()) {
            return new SourceHistory(
                    identity.systemId(),
                    identity.timeline(),
                    history(statement, identity.timeline()),
                    identity.position());
        }
    }

    private static TimelineHistory history(Statement statement, Timeline timeline)
            throws SQLException {
        if (timeline.value() == 1) {
            return TimelineHistory.EMPTY;
        }
        try (ResultSet rows = statement.executeQuery("TIMELINE_HISTORY " + timeline)) {
            String content = rows.next() ? rows.getString(2) : null;
            return content == null ? TimelineHistory.EMPTY : DataDirectory.parseHistory(content);
        }
    }
}
