package io.tamada.pg.sql;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A [RemoteSession] on a JDBC connection.
public record DriverSession(Connection connection) implements RemoteSession {
    @Override
    public int major() throws SQLException {
        return connection.getMetaData().getDatabaseMajorVersion();
    }

    @Override
    public List<Row> rows(String sql) throws SQLException {
        List<Row> rows = new ArrayList<>();
        try (Statement statement = connection.createStatement();
                ResultSet result =
                        statement.executeQuery(XlogNames.translate(major() * 10_000, sql))) {
            while (result.next()) {
                List<@Nullable String> values = new ArrayList<>();
                for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                    values.add(result.getString(i));
                }
                rows.add(new Row(values));
            }
        }
        return rows;
    }

    @Override
    public <E extends Exception> boolean copyWal(
            Timeline timeline, Lsn start, long length, long segmentSize, WalStream.Sink<E> sink)
            throws SQLException, InterruptedException, E {
        return WalStream.copy(connection, timeline, start, length, sink);
    }

    @Override
    public void close() {
        Sql.closeQuietly(connection);
    }
}
