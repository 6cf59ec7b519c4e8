package io.tamada.pg.config;

import io.tamada.pg.server.PostgresInstance;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// What a server loads at its start, and can't start without.
final class PreloadedLibraries {

    /// Those of `shared_preload_libraries`, as the files have it now, each with the places where
    /// the server looks. Whether it is there is for us to see: before version 11 the server doesn't
    /// tell of files outside its data. Nothing is loaded for that: a library may do anything.
    private static final String PLACES =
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

    /// Whether the running server, by its files as they are now, would start again.
    ///
    /// @return null when nothing is known to be missing, else what to do about it
    static @Nullable String missing(PostgresInstance site) {
        Map<String, Boolean> found;
        try {
            found = site.sql.call(connection -> found(site, connection));
        } catch (SQLException e) {
            // Who can't be asked hasn't said that one is missing.
            return null;
        }
        String missing =
                found.entrySet().stream()
                        .filter(library -> !library.getValue())
                        .map(Map.Entry::getKey)
                        .collect(Collectors.joining(", "));
        return missing.isEmpty()
                ? null
                : "postgresql.parameters.shared_preload_libraries: there is no library "
                        + missing
                        + " on this machine, and PostgreSQL would not start again: install it or take it out";
    }

    /// Each library, and whether it is in one of its places.
    private static Map<String, Boolean> found(PostgresInstance site, Connection connection)
            throws SQLException {
        Map<String, Boolean> found = new LinkedHashMap<>();
        try (Statement statement = connection.createStatement();
                ResultSet places = statement.executeQuery(PLACES)) {
            while (places.next()) {
                boolean there =
                        Files.isRegularFile(site.settings.dataDir.resolve(places.getString(2)));
                found.merge(places.getString(1), there, Boolean::logicalOr);
            }
        }
        return found;
    }
}
