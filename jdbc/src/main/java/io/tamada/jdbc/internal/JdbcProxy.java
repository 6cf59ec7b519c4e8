package io.tamada.jdbc.internal;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.BatchUpdateException;
import java.sql.CallableStatement;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLClientInfoException;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.SQLRecoverableException;
import java.sql.Statement;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.PGStatement;

/// Wraps a connection, or an object that belongs to one, to report what a lost connection means for
/// the transaction. pgjdbc reports the same I/O error whether or not a commit was in flight.
final class JdbcProxy implements InvocationHandler {

    private static final String CONNECTION_FAILURE = "08006";
    private static final String OUTCOME_UNKNOWN = "08007";
    private static final Set<String> CONNECTION_LOST =
            Set.of("08000", "08003", CONNECTION_FAILURE, "57P01", "57P02");

    /// Errs on the safe side: a false match only reports a known outcome as unknown.
    private static final Pattern COMMITS =
            Pattern.compile("(?im)\\bcommit\\b|\\bprepare\\s+transaction\\b|(^|;|\\*/)\\s*end\\b");

    private static final List<Class<?>> INTERFACES =
            List.of(
                    Connection.class,
                    PGConnection.class,
                    Statement.class,
                    PreparedStatement.class,
                    CallableStatement.class,
                    PGStatement.class,
                    ResultSet.class,
                    DatabaseMetaData.class);

    private static final ClassValue<Class<?>[]> IMPLEMENTED =
            new ClassValue<>() {
                @Override
                protected Class<?>[] computeValue(Class<?> type) {
                    return INTERFACES.stream()
                            .filter(each -> each.isAssignableFrom(type))
                            .toArray(Class<?>[]::new);
                }
            };

    private final Session session;
    private final BooleanSupplier retired;
    private final Object target;
    private final @Nullable JdbcProxy parent;
    private final Object proxy;

    /// The SQL of a prepared statement, or that in a batch which may commit.
    private String sql;

    private JdbcProxy(
            Session session,
            BooleanSupplier retired,
            Object target,
            @Nullable JdbcProxy parent,
            String sql) {
        this.session = session;
        this.retired = retired;
        this.target = target;
        this.parent = parent;
        this.sql = sql;
        proxy =
                Proxy.newProxyInstance(
                        JdbcProxy.class.getClassLoader(), IMPLEMENTED.get(target.getClass()), this);
    }

    /// @param retired whether pools should replace the connection although it works
    static Connection of(Session session, BooleanSupplier retired) {
        return (Connection) new JdbcProxy(session, retired, session.connection(), null, "").proxy;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // JDBC objects are equal only to themselves.
    public @Nullable Object invoke(Object self, Method method, @Nullable Object @Nullable [] args)
            throws Throwable {
        Object first = args == null ? null : args[0];
        String name = method.getName();
        switch (name) {
            case "equals" -> {
                return first != null
                        && Proxy.isProxyClass(first.getClass())
                        && Proxy.getInvocationHandler(first) instanceof JdbcProxy other
                        && other.target == target;
            }
            case "unwrap", "isWrapperFor" -> {
                if (first instanceof Class<?> type && type.isInstance(self)) {
                    return name.equals("unwrap") ? self : true;
                }
            }
            case "isValid" -> {
                if (retired.getAsBoolean()) {
                    return false;
                }
            }
            case "isClosed" -> {
                if (session.successor() != null) {
                    return true;
                }
            }
            case "addBatch" -> {
                if (first instanceof String text && COMMITS.matcher(text).find()) {
                    sql = text;
                }
            }
            default -> {}
        }
        boolean writes = isWrite(name, first);
        if (writes && session.successor() != null) {
            throw aborted(null);
        }
        boolean sent = writes && session.isOnPrimary() && !session.isClosed();
        boolean autoCommit = sent && isAutoCommit();
        try {
            return wrap(method.invoke(target, args), method, first);
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof SQLException failure && isLoss(failure)) {
                throw sent && (autoCommit || isCommit(first))
                        ? unknown(failure)
                        : session.successor() == null ? failure : aborted(failure);
            }
            throw e.getCause() == null ? e : e.getCause();
        }
    }

    /// Whether the call sends something that can end in a commit.
    private static boolean isWrite(String method, @Nullable Object first) {
        return switch (method) {
            case "commit", "insertRow", "updateRow", "deleteRow" -> true;
            case "setAutoCommit" -> Boolean.TRUE.equals(first);
            default -> method.startsWith("execute");
        };
    }

    private boolean isAutoCommit() {
        try {
            return session.connection().getAutoCommit();
        } catch (SQLException closed) {
            return false;
        }
    }

    /// Whether a write commits although auto-commit is off. All writes of a connection do.
    private boolean isCommit(@Nullable Object first) {
        return parent == null || COMMITS.matcher(first instanceof String text ? text : sql).find();
    }

    /// `setClientInfo` can throw only its own type of exception.
    private static boolean isLoss(SQLException e) {
        return CONNECTION_LOST.contains(String.valueOf(e.getSQLState()))
                && !(e instanceof SQLClientInfoException);
    }

    @SuppressWarnings("ReferenceEquality") // As in #invoke.
    private @Nullable Object wrap(@Nullable Object result, Method method, @Nullable Object first) {
        if (result == null || !INTERFACES.contains(method.getReturnType())) {
            return result;
        }
        for (JdbcProxy owner = this; owner != null; owner = owner.parent) {
            if (owner.target == result) {
                return owner.proxy;
            }
        }
        return new JdbcProxy(
                        session, retired, result, this, first instanceof String text ? text : "")
                .proxy;
    }

    private SQLException unknown(SQLException cause) {
        String message =
                what()
                        + ". A commit may have been in progress, so the outcome of the transaction"
                        + " is unknown; check it before you repeat the transaction";
        return cause instanceof BatchUpdateException batch
                ? new BatchUpdateException(
                        message, OUTCOME_UNKNOWN, 0, batch.getLargeUpdateCounts(), cause)
                : new SQLNonTransientConnectionException(message, OUTCOME_UNKNOWN, cause);
    }

    private SQLException aborted(@Nullable SQLException cause) {
        String message = what() + ". Open a new connection";
        return cause instanceof BatchUpdateException batch
                ? new BatchUpdateException(
                        message, CONNECTION_FAILURE, 0, batch.getLargeUpdateCounts(), cause)
                : new SQLRecoverableException(message, CONNECTION_FAILURE, cause);
    }

    private String what() {
        String successor = session.successor();
        return "The connection to "
                + session.server().address()
                + (successor == null
                        ? " was lost"
                        : " was aborted, because " + successor + " is now the primary");
    }
}
