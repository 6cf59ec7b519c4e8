package io.tamada.pg.config;

import io.tamada.ha.model.Finding;
import io.tamada.pg.server.ServerAlarms;
import io.tamada.pg.sql.PersistentSession;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// Checks that the libraries in `shared_preload_libraries` exist. The server cannot start without
/// them.
final class PreloadedLibraries {

    /// Lists the libraries in the current configuration files, each with the paths that the server
    /// searches. The agent checks the paths itself, because before version 11 the server cannot
    /// access files outside its data directory. No library is loaded, since loading runs its code.
    private static final String LIBRARY_PATHS =
            """
            WITH wanted AS (
                SELECT setting FROM pg_file_settings
                WHERE lower(name) = 'shared_preload_libraries' ORDER BY seqno DESC LIMIT 1
            ), library AS (
                SELECT btrim(part, E' \\t\\n"') AS name
                FROM wanted, unnest(string_to_array(setting, ',')) part
            ), place AS (
                SELECT name, name AS file FROM library
                UNION ALL
                SELECT name, folder || '/' || name
                FROM library, unnest(string_to_array(current_setting('dynamic_library_path'), ':')) folder
                WHERE name NOT LIKE '%/%'
            )
            SELECT place.name, replace(file, '$libdir', setting) || ending
            FROM place, pg_config, unnest(ARRAY['', '.so']) ending
            WHERE pg_config.name = 'PKGLIBDIR' AND place.name <> ''
            """;

    private PreloadedLibraries() {}

    /// Checks whether the running server would restart with its current files.
    ///
    /// @return nothing if no library is known to be missing, otherwise the problem and its remedy
    static Optional<Finding> missing(PersistentSession sql, Path dataDir) {
        Map<String, Boolean> found;
        try {
            found = sql.call(connection -> found(dataDir, connection));
        } catch (SQLException e) {
            // A failed query is no evidence of a missing library.
            return Optional.empty();
        }
        String missing =
                found.entrySet().stream()
                        .filter(library -> !library.getValue())
                        .map(Map.Entry::getKey)
                        .collect(Collectors.joining(", "));
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        ServerAlarms.restartWouldFail(
                                "postgresql.parameters.shared_preload_libraries: library "
                                        + missing
                                        + " not found on this host, so PostgreSQL would fail to restart: "
                                        + "install it or remove it from the list"));
    }

    /// Returns, for each library, whether it exists at one of its paths.
    private static Map<String, Boolean> found(Path dataDir, Connection connection)
            throws SQLException {
        Map<String, Boolean> found = new LinkedHashMap<>();
        try (Statement statement = connection.createStatement();
                ResultSet paths = statement.executeQuery(LIBRARY_PATHS)) {
            while (paths.next()) {
                boolean exists = Files.isRegularFile(dataDir.resolve(paths.getString(2)));
                found.merge(paths.getString(1), exists, Boolean::logicalOr);
            }
        }
        return found;
    }
}
