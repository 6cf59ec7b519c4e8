package io.tamada.pg.sql;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.postgresql.util.PGbytea;

/// A session on another server, through the JDBC driver or libpq. No session state carries over
/// from one call to the next.
public interface RemoteSession extends AutoCloseable {
    /// A row in PostgreSQL's text format. Columns count from 0.
    record Row(List<@Nullable String> values) {
        public @Nullable String get(int column) {
            return values.get(column);
        }

        /// Returns an empty text for NULL.
        public String text(int column) {
            return Objects.requireNonNullElse(get(column), "");
        }

        /// Decodes a `bytea` that is not NULL. The driver's decoder is four times as fast as
        /// `HexFormat`, which matters in a major upgrade, where commits wait while 25 MB are
        /// decoded.
        public byte[] bytes(int column) throws SQLException {
            String hex = Objects.requireNonNull(get(column));
            return PGbytea.toBytes(hex.getBytes(StandardCharsets.ISO_8859_1));
        }
    }

    /// Returns the first number of the server's version.
    int major() throws SQLException;

    /// Runs one statement, which must not contain a secret.
    List<Row> rows(String sql) throws SQLException;

    /// Runs a statement that returns one row.
    default Row row(String sql) throws SQLException {
        List<Row> rows = rows(sql);
        if (rows.isEmpty()) {
            throw new SQLException(sql + " returned no rows");
        }
        return rows.getFirst();
    }

    /// The first column of the first row; null when there is none.
    default @Nullable String one(String sql) throws SQLException {
        List<Row> rows = rows(sql);
        return rows.isEmpty() ? null : rows.getFirst().get(0);
    }

    /// Reads WAL within one segment over a replication connection, which is unusable afterwards.
    ///
    /// @return false if the server does not have these bytes yet
    <E extends Exception> boolean copyWal(
            Timeline timeline, Lsn start, long length, long segmentSize, WalStream.Sink<E> sink)
            throws SQLException, InterruptedException, E;

    @Override
    void close();
}
