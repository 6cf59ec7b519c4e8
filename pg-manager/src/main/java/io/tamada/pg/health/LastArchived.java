package io.tamada.pg.health;

import io.tamada.dcs.peer.MemberObservations;
import io.tamada.ha.model.Finding;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the name of the last segment that a primary has archived, which its standbys try to fetch.
final class LastArchived implements ServerCheck {

    /// The statistics outlive a restart, after which that segment may have expired. A backup
    /// history file is archived after the segment whose name it begins with.
    private static final String QUERY =
            """
            SELECT left(last_archived_wal, 24) FROM pg_stat_archiver
             WHERE last_archived_wal ~ '^[0-9A-F]{24}($|.*backup)' AND last_archived_time > pg_postmaster_start_time()\
            """;

    private volatile @Nullable String segment;

    @Override
    public String id() {
        return "last_archived_wal";
    }

    @Override
    public List<Finding> run(CheckedServer server) throws SQLException {
        segment = server.isPrimary() ? server.sql().one(QUERY) : null;
        return List.of();
    }

    @Override
    public void addTo(MemberObservations.Builder observations) {
        observations.lastArchivedWal(segment);
    }
}
