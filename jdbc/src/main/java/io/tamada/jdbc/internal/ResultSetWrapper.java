package io.tamada.jdbc.internal;

import java.sql.ResultSet;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/// The result set that the application gets. Reflection would cost about as much as a getter
/// itself, so the methods that read rows call pgjdbc directly. All others go through [JdbcProxy].
///
/// `GenerateResultSet` in `src/build` writes the subclass with these methods.
abstract class ResultSetWrapper implements ResultSet {

    final ResultSet target;
    final ResultSet proxy;
    private final JdbcProxy handler;

    ResultSetWrapper(ResultSet target, ResultSet proxy, JdbcProxy handler) {
        this.target = target;
        this.proxy = proxy;
        this.handler = handler;
    }

    /// Returns the exception that the application gets for an error in a direct call.
    final SQLException reported(SQLException failure) {
        return handler.reported(failure, false);
    }

    @Override
    public final boolean equals(@Nullable Object other) {
        return other instanceof ResultSetWrapper wrapper && proxy.equals(wrapper.proxy);
    }

    @Override
    public final int hashCode() {
        return proxy.hashCode();
    }

    @Override
    public final String toString() {
        return proxy.toString();
    }
}
