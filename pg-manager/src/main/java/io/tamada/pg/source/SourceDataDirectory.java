package io.tamada.pg.source;

import io.tamada.ha.model.Finding;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.server.ServerAlarms;
import io.tamada.pg.sql.RemoteSession;
import io.tamada.pg.sql.Sql;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Reads the source server's data directory through the SQL functions that `pg_rewind` uses. These
/// functions follow symbolic links, and do not distinguish a special file from an empty one.
public record SourceDataDirectory(RemoteSession session) {

    /// The timeout that the session needs for [#unreadable] and [#tableBytes].
    public static final Duration TIMEOUT = Duration.ofSeconds(15);

    private static final String ACCESS_DENIED = "42501";

    private static final String OPEN_FILES =
            """
            WITH RECURSIVE files (path, size, isdir) AS (
                SELECT name, size, isdir FROM pg_ls_dir('.', true, false) name,
                    pg_stat_file(CASE WHEN name !~ %1$s THEN name END, true)
                UNION ALL
                SELECT path || '/' || name, file.size, file.isdir
                FROM files, pg_ls_dir(CASE WHEN files.isdir AND path !~ %2$s THEN path END, true, false) name,
                    pg_stat_file(CASE WHEN name !~ %1$s THEN path || '/' || name END, true) file)
            SELECT count(pg_read_binary_file(CASE WHEN size > 0 AND NOT isdir THEN path END, 0, 0, true))
            FROM files\
            """
                    .formatted(
                            Sql.literal("^(" + DataDirectory.NEVER_COPIED + ")$"),
                            Sql.literal(
                                    "^(base|pg_tblspc|pg_replslot|pg_stat_tmp|pg_dynshmem|pg_notify|pg_serial|pg_snapshots|pg_subtrans)$|/"
                                            + DataDirectory.VERSION_DIRECTORY
                                            + "$"));

    /// Returns the tablespace locations by OID.
    public Map<String, String> tablespaces() throws SQLException {
        Map<String, String> locations = new TreeMap<>();
        session.rows(
                        "SELECT oid::text, pg_tablespace_location(oid) FROM pg_tablespace WHERE pg_tablespace_location(oid) LIKE '/%'")
                .forEach(row -> locations.put(row.text(0), row.text(1)));
        return locations;
    }

    /// @param name a path within the data directory
    public boolean has(String name) throws SQLException {
        return firstMissing(List.of(name)) == null;
    }

    /// Returns null if the source has all these paths.
    public @Nullable String firstMissing(Collection<String> names) throws SQLException {
        String literals = names.stream().map(Sql::literal).collect(Collectors.joining(", "));
        return session.one(
                "SELECT min(name) FROM unnest(ARRAY[%s]::text[]) name, pg_stat_file(name, true) WHERE size IS NULL"
                        .formatted(literals));
    }

    /// Returns the entries of a directory; none if it is missing.
    public List<String> entries(String directory) throws SQLException {
        String query = "SELECT pg_ls_dir(%s, true, false)".formatted(Sql.literal(directory));
        return session.rows(query).stream().map(row -> row.text(0)).toList();
    }

    /// Opens each file that is not empty, except for the tables. Opening a named pipe would block.
    ///
    /// @return the obstacle to a rewind if the server cannot read a file or directory
    public Optional<Finding> unreadable() throws SQLException {
        // Fail here if the role lacks a privilege. That error has the same SQLSTATE as an
        // unreadable file, and must not be mistaken for one.
        session.rows(
                "SELECT pg_read_binary_file('PG_VERSION', 0, 0, true), pg_stat_file('PG_VERSION', true), pg_ls_dir('pg_tblspc', true, false)");
        // The planner expects millions of rows, and compiling the query takes far longer than
        // running it. The setting exists since PostgreSQL 11.
        session.rows("SELECT set_config(name, 'off', false) FROM pg_settings WHERE name = 'jit'");
        try {
            session.rows(OPEN_FILES);
            return Optional.empty();
        } catch (SQLException e) {
            if (ACCESS_DENIED.equals(e.getSQLState())) {
                return Optional.of(
                        ServerAlarms.REWIND_FAILED.finding(
                                "the source cannot read all of its data directory (%s)"
                                        .formatted(Sql.problem(e)),
                                "remove that file there, or change its owner"));
            }
            throw e;
        }
    }

    /// Returns the bytes that a base backup copies from the default tablespace, which excludes
    /// unlogged and temporary tables.
    public long tableBytes() throws SQLException {
        String bytes =
                session.one(
                        """
                        SELECT sum(size)::bigint FROM (
                            SELECT size, bool_or(name ~ '_init$') OVER (PARTITION BY db, substring(name FROM '^[0-9]+')) AS unlogged
                              FROM pg_ls_dir('base', true, false) db,
                                   pg_ls_dir(CASE WHEN db ~ '^[0-9]+$' THEN 'base/' || db END, true, false) name,
                                   pg_stat_file('base/' || db || '/' || name, true)
                             WHERE name ~ '^[0-9]') files
                         WHERE NOT unlogged\
                        """);
        return bytes == null ? 0 : Long.parseLong(bytes);
    }
}
