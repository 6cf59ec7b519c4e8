package io.tamada.pg.health;

import io.tamada.dcs.peer.MemberObservations;
import io.tamada.ha.model.Finding;
import io.tamada.pg.sql.Sql;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads a text that changes when a role of the members is altered, or an edited file of access
/// rules is loaded. Logins are tried again when it changes.
final class AccessVersion implements ServerCheck {

    private volatile @Nullable String version;

    @Override
    public String id() {
        return "access_version";
    }

    /// Before PostgreSQL 11, a file outside the data directory cannot be examined.
    @Override
    public List<Finding> run(CheckedServer server) throws SQLException {
        version =
                server.sql()
                        .one(
                                """
                                SELECT concat((SELECT sum(xmin::text::bigint) FROM pg_authid WHERE rolname IN (%s, %s)), '-',
                                              sum(extract(epoch FROM modification)::bigint) FILTER (WHERE modification <= pg_conf_load_time()),
                                              '-', current_setting('ssl'))
                                  FROM unnest(ARRAY['hba_file', 'ident_file']) file,
                                       pg_stat_file(CASE WHEN current_setting('server_version_num')::int >= 110000 THEN current_setting(file) END, true)\
                                """
                                        .formatted(
                                                Sql.literal(
                                                        server.settings()
                                                                .replication
                                                                .usernameOrSystemUser()),
                                                Sql.literal(
                                                        server.logins()
                                                                .rewindRole()
                                                                .usernameOrSystemUser())));
        return List.of();
    }

    @Override
    public void addTo(MemberObservations.Builder observations) {
        observations.accessVersion(version);
    }
}
