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

    private CommitDurability() {}

    /// The result is published, so it has the kinds of these defaults and no names.
    static List<String> exceptions(Connection server) throws SQLException {
        return ServerCondition.sentences(server, QUERY);
    }
}
