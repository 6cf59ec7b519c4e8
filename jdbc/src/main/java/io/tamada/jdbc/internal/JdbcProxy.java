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
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.PGStatement;
import org.postgresql.copy.CopyIn;
import org.postgresql.copy.CopyManager;
import org.postgresql.copy.CopyOperation;
import org.postgresql.copy.CopyOut;
import org.postgresql.core.BaseConnection;
import org.postgresql.jdbc.PgStatement;

/// Wraps a connection, or an object that belongs to one, to report what a lost connection means for
/// the transaction. pgjdbc reports the same I/O error whether or not a commit was in flight.
///
/// The outcome of a commit is also unknown after one of the [CancelledWaits].
final class JdbcProxy implements InvocationHandler {

    private static final String CONNECTION_FAILURE = "08006";
    private static final String OUTCOME_UNKNOWN = "08007";
    private static final Set<String> CONNECTION_LOST =
            Set.of("08000", "08003", CONNECTION_FAILURE, "57P01", "57P02");

    /// Matches SQL that may commit. A false match is safe: it only reports a known outcome as
    /// unknown.
    private static final Pattern COMMITS =
            Pattern.compile("(?im)\\bcommit\\b|\\bprepare\\s+transaction\\b|(^|;|\\*/)\\s*end\\b");

    private static final Pattern QUERY = Pattern.compile("(?i)\\s*select\\b");
    private static final Pattern MODIFIES =
            Pattern.compile("(?i)\\b(insert|update|delete|merge)\\b");

    private static final List<Class<?>> INTERFACES =
            List.of(
                    Connection.class,
                    PGConnection.class,
                    Statement.class,
                    PreparedStatement.class,
                    CallableStatement.class,
                    PGStatement.class,
                    ResultSet.class,
                    CopyIn.class,
                    CopyOut.class,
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

    /// What the application gets in place of the target.
    private final Object wrapper;

    /// The SQL of a prepared statement, or that in a batch which may commit.
    private String sql;

    /// Whether the application has asked to cancel the current call of this statement.
    private volatile boolean cancelled;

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
        Object proxy =
                Proxy.newProxyInstance(
                        JdbcProxy.class.getClassLoader(), IMPLEMENTED.get(target.getClass()), this);
        wrapper =
                target instanceof ResultSet rows
                        ? new DirectResultSet(rows, (ResultSet) proxy, this)
                        : proxy;
    }

    /// Wraps the connection of a session.
    ///
    /// @param retired whether pools should replace the connection although it works
    static Connection of(Session session, BooleanSupplier retired) {
        return (Connection) new JdbcProxy(session, retired, session.connection(), null, "").wrapper;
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
                if (first instanceof Class<?> type && type.isInstance(wrapper)) {
                    return name.equals("unwrap") ? wrapper : true;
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
            case "getCopyAPI" -> {
                return copyManager();
            }
            case "cancel" -> cancelled = true;
            case "cancelQuery" -> session.cancelRequested(true);
            default -> {}
        }
        if (isWrite(name, first)) {
            return wrap(write(method, args, first), method, first);
        }
        try {
            return wrap(method.invoke(target, args), method, first);
        } catch (InvocationTargetException e) {
            throw reported(e, false);
        }
    }

    @SuppressWarnings("ReferenceEquality") // Only a warning of this call is relevant.
    private @Nullable Object write(
            Method method, @Nullable Object @Nullable [] args, @Nullable Object first)
            throws Throwable {
        if (session.successor() != null) {
            throw aborted(null);
        }
        boolean sent = session.isOnPrimary() && !session.isClosed();
        boolean autoCommit = sent && isAutoCommit();
        String text = first instanceof String given ? given : sql;
        Object warned = target instanceof CopyOperation ? session.connection() : target;
        SQLWarning earlier = CancelledWaits.latestWarning(warned);
        cancelled = false;
        session.cancelRequested(false);
        long begun = System.nanoTime();

        Object result = null;
        InvocationTargetException failure = null;
        try {
            result = method.invoke(target, args);
        } catch (InvocationTargetException e) {
            failure = e;
        }

        if (failure == null && target instanceof CopyOperation copy && copy.isActive()) {
            // Only the last call commits, and the connection takes no other statement before it.
            return result;
        }

        // Check for the warning even after a failure, because a batch or a procedure can fail after
        // a commit. A function can hide the warning, so a cancel request that has caused no error
        // is suspect too. A SELECT is exempt, because it may simply have finished first.
        SQLWarning warning = CancelledWaits.latestWarning(warned);
        boolean suspect =
                (warning != null && warning != earlier)
                        || (failure == null
                                && wasCancelled(begun)
                                && sent
                                && (autoCommit || isCommit(text))
                                && !QUERY.matcher(text).lookingAt());
        if (suspect && CancelledWaits.mayNeedStandby(session.connection())) {
            throw unconfirmed(method, failure == null ? warning : failure.getCause());
        }
        if (failure != null) {
            throw reported(failure, sent && (autoCommit || isCommit(text)));
        }
        if (CancelledWaits.mayHideWarnings(text)) {
            CancelledWaits.revealWarnings(session.connection());
        }
        return result;
    }

    /// Returns a `CopyManager` that wraps its operations. It is a class and cannot be proxied. Its
    /// other `copyIn` and `copyOut` methods call the two that are overridden here.
    private CopyManager copyManager() throws SQLException {
        return new CopyManager(session.connection().unwrap(BaseConnection.class)) {
            @Override
            public CopyIn copyIn(String command) throws SQLException {
                return (CopyIn) wrapCopy(super.copyIn(command), command);
            }

            @Override
            public CopyOut copyOut(String command) throws SQLException {
                CopyOut copy = super.copyOut(command);
                return MODIFIES.matcher(command).find() ? (CopyOut) wrapCopy(copy, command) : copy;
            }
        };
    }

    private Object wrapCopy(CopyOperation copy, String command) {
        return new JdbcProxy(session, retired, copy, this, command).wrapper;
    }

    private boolean wasCancelled(long begunNanos) throws SQLException {
        long timeout = target instanceof PgStatement statement ? statement.getQueryTimeoutMs() : 0;
        return cancelled
                || session.isCancelRequested()
                || (timeout > 0
                        && System.nanoTime() - begunNanos
                                >= TimeUnit.MILLISECONDS.toNanos(timeout));
    }

    private Throwable reported(InvocationTargetException e, boolean mayHaveCommitted) {
        if (e.getCause() instanceof SQLException failure) {
            return reported(failure, mayHaveCommitted);
        }
        return e.getCause() == null ? e : e.getCause();
    }

    /// Returns the exception that the application gets for an error of pgjdbc.
    SQLException reported(SQLException failure, boolean mayHaveCommitted) {
        if (!isConnectionLoss(failure)) {
            return failure;
        }
        return mayHaveCommitted
                ? outcomeUnknown(failure)
                : session.successor() == null ? failure : aborted(failure);
    }

    /// Whether the call sends something that can end in a commit.
    private static boolean isWrite(String method, @Nullable Object first) {
        return switch (method) {
            case "commit", "endCopy", "readFromCopy", "insertRow", "updateRow", "deleteRow" -> true;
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

    /// Whether a call may commit although auto-commit is off. This is true for the calls on the
    /// connection itself, `commit` and `setAutoCommit`, and for SQL that commits.
    private boolean isCommit(String text) {
        return parent == null || COMMITS.matcher(text).find();
    }

    /// Whether the error means that the connection is lost. An error of `setClientInfo` is
    /// excluded, because that method can throw only `SQLClientInfoException`.
    private static boolean isConnectionLoss(SQLException e) {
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
                return owner.wrapper;
            }
        }
        return new JdbcProxy(
                        session, retired, result, this, first instanceof String text ? text : "")
                .wrapper;
    }

    private SQLException outcomeUnknown(SQLException cause) {
        String message =
                describeLoss()
                        + ". A commit may have been in progress, so the outcome of the transaction"
                        + " is unknown; check it before you repeat the transaction";
        return cause instanceof BatchUpdateException batch
                ? new BatchUpdateException(
                        message, OUTCOME_UNKNOWN, 0, batch.getLargeUpdateCounts(), cause)
                : new SQLNonTransientConnectionException(message, OUTCOME_UNKNOWN, cause);
    }

    private SQLException unconfirmed(Method method, @Nullable Throwable cause) {
        String message =
                "The call was cancelled before a synchronous standby was known to have its commit"
                        + " on "
                        + session.server().address()
                        + ". A failover can lose the transaction, so its outcome is unknown; check"
                        + " it before you repeat the transaction";
        return method.getName().endsWith("Batch")
                ? new BatchUpdateException(message, OUTCOME_UNKNOWN, 0, new long[0], cause)
                : new SQLNonTransientConnectionException(message, OUTCOME_UNKNOWN, cause);
    }

    private SQLException aborted(@Nullable SQLException cause) {
        String message = describeLoss() + ". Open a new connection";
        return cause instanceof BatchUpdateException batch
                ? new BatchUpdateException(
                        message, CONNECTION_FAILURE, 0, batch.getLargeUpdateCounts(), cause)
                : new SQLRecoverableException(message, CONNECTION_FAILURE, cause);
    }

    private String describeLoss() {
        String successor = session.successor();
        return "The connection to "
                + session.server().address()
                + (successor == null
                        ? " was lost"
                        : " was aborted, because " + successor + " is now the primary");
    }
}
