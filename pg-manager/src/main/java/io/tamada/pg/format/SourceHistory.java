package io.tamada.pg.format;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.pg.sql.RemoteSession;
import java.sql.SQLException;

/// A server's timeline history, read over a replication connection.
///
/// @param systemId the system identifier of its cluster
/// @param timeline its current timeline
/// @param written the history of that timeline, with the positions of its file
/// @param position its current WAL position
public record SourceHistory(
        String systemId, Timeline timeline, TimelineHistory written, Lsn position) {

    /// The result of `IDENTIFY_SYSTEM`.
    public record Identity(String systemId, Timeline timeline, Lsn position) {

        public static Identity of(RemoteSession session) throws SQLException {
            RemoteSession.Row system = session.row("IDENTIFY_SYSTEM");
            return new Identity(
                    system.text(0),
                    Timeline.of(Integer.parseInt(system.text(1))),
                    Lsn.parse(system.text(2)));
        }
    }

    /// @param session a replication connection
    public static SourceHistory read(RemoteSession session) throws SQLException {
        Identity identity = Identity.of(session);
        int timeline = identity.timeline().value();
        return new SourceHistory(
                identity.systemId(),
                identity.timeline(),
                timeline == 1
                        ? TimelineHistory.EMPTY
                        : DataDirectory.parseHistory(file(session, timeline)),
                identity.position());
    }

    /// Returns the [effective][TimelineHistory#effective] history.
    public TimelineHistory history() {
        return written.effective();
    }

    /// Returns the content of a history file.
    public static String file(RemoteSession session, int timeline) throws SQLException {
        return session.row("TIMELINE_HISTORY " + timeline).text(1);
    }
}
