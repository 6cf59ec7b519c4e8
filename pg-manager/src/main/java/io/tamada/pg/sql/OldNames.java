package io.tamada.pg.sql;

import java.util.regex.Pattern;

/// What functions and columns were called before PostgreSQL 10: WAL was "xlog", a position in it a
/// "location".
public final class OldNames {

    private static final Pattern WAL = Pattern.compile("\\b(pg_(?:[a-z]+_)*)wal([a-z_]*\\()");
    private static final Pattern FUNCTION = Pattern.compile("\\b(pg_[a-z_]+)_lsn\\(");
    private static final Pattern COLUMN = Pattern.compile("\\b(write|flush|replay)_lsn::");

    private OldNames() {}

    /// The same statement as a server of this version understands it.
    public static String in(int version, String sql) {
        if (version >= 100_000) {
            return sql;
        }
        String text = WAL.matcher(sql).replaceAll("$1xlog$2");
        text = FUNCTION.matcher(text).replaceAll("$1_location(");
        text = COLUMN.matcher(text).replaceAll("$1_location::");
        return text.replace(" WHERE NOT temporary", "");
    }
}
