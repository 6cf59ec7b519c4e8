package io.tamada.pg.sql;

import java.util.regex.Pattern;

/// Translates function and column names for versions before PostgreSQL 10, which use "xlog" for WAL
/// and "location" for LSN.
public final class XlogNames {

    private static final Pattern WAL = Pattern.compile("\\b(pg_(?:[a-z]+_)*)wal([a-z_]*\\()");
    private static final Pattern FUNCTION = Pattern.compile("\\b(pg_[a-z_]+)_lsn\\(");
    private static final Pattern COLUMN = Pattern.compile("\\b(write|flush|replay|redo)_lsn::");

    private XlogNames() {}

    /// Returns the statement with the names that this server version uses.
    public static String translate(int version, String sql) {
        if (version >= 100_000) {
            return sql;
        }
        String text = WAL.matcher(sql).replaceAll("$1xlog$2");
        text = FUNCTION.matcher(text).replaceAll("$1_location(");
        text = COLUMN.matcher(text).replaceAll("$1_location::");
        return text.replace(" WHERE NOT temporary", "");
    }
}
