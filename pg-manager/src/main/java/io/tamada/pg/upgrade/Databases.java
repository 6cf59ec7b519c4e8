package io.tamada.pg.upgrade;

import io.tamada.pg.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// What the upgrade check needs to know about all databases. It is read with a single login to
/// each, because the logins take longer than the queries.
///
/// @param catalogBytes the total size of the system catalogs
/// @param extensions for each extension, the databases that have it
record Databases(long catalogBytes, Map<String, List<String>> extensions) {

    private static final String CATALOG_BYTES =
            "SELECT sum(pg_total_relation_size(oid)) FROM pg_class WHERE relnamespace = 'pg_catalog'::regnamespace AND relkind = 'r' AND relname <> 'pg_largeobject'";

    static Databases read(Sql.Target server) throws SQLException {
        long bytes = 0;
        Map<String, List<String>> extensions = new TreeMap<>();
        for (String database : Queries.databases(server)) {
            try (Connection connection = Sql.open(server.withDatabase(database))) {
                bytes += Long.parseLong(Queries.text(connection, CATALOG_BYTES));
                for (String name : Queries.column(connection, "SELECT extname FROM pg_extension")) {
                    extensions.computeIfAbsent(name, _ -> new ArrayList<>()).add(database);
                }
            }
        }
        return new Databases(bytes, extensions);
    }
}
