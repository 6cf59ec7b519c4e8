package io.tamada.pg.health;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/// Finds the defaults under which a commit does not wait for a standby. What a session sets for
/// itself cannot be seen.
final class CommitDurability {

    /// A default of the agent's own role hides that of the server, so the files are read too.
    private static final String QUERY =
            """
            SELECT DISTINCT scope FROM (
              SELECT 'the server' AS scope, setting FROM pg_settings
               WHERE name = 'synchronous_commit' AND source NOT IN ('user', 'database', 'database user')
              UNION ALL
              SELECT 'the server', setting FROM pg_file_settings WHERE lower(name) = 'synchronous_commit' AND applied
              UNION ALL
              SELECT CASE WHEN setrole = 0 THEN 'a database' ELSE 'a role' END, split_part(entry, '=', 2)
                FROM pg_db_role_setting, unnest(setconfig) entry WHERE entry LIKE 'synchronous_commit=%') defaults
             WHERE lower(setting) IN ('local', 'off', 'false', 'no', '0') ORDER BY 1\
            """;

    /// A condition that is cheap enough for every probe. It is true for a default that may weaken
    /// `synchronous_commit`, and for one that hides the server's value from the agent.
    static final String HAS_DEFAULTS =
"""
EXISTS (SELECT FROM pg_db_role_setting, unnest(setconfig) entry WHERE entry LIKE 'synchronous_commit=%'
    AND (lower(split_part(entry, '=', 2)) IN ('local', 'off', 'false', 'no', '0')
        OR (setrole IN (0, (SELECT oid FROM pg_roles WHERE rolname = session_user))
            AND setdatabase IN (0, (SELECT oid FROM pg_database WHERE datname = current_database())))))\
""";

    private CommitDurability() {}

    /// The result is published, so it has the kinds of these defaults and no names.
    static List<String> exceptions(Connection server) throws SQLException {
        return ServerCondition.sentences(server, QUERY);
    }
}
