package io.tamada.jdbc.internal;

import java.io.EOFException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.sql.SQLException;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/// Distinguishes outages, which are worth waiting for, from errors that another attempt would
/// repeat.
final class Failures {

    /// The SQLSTATE of a connection that could not be established.
    static final String CANNOT_CONNECT = "08001";

    /// The SQLSTATE of a server that cannot accept this connection now.
    static final String CANNOT_CONNECT_NOW = "57P03";

    private static final int CAUSES_MAX = 10;

    private Failures() {}

    /// pgjdbc reports an invalid setting and an unreachable server with the same SQLSTATE, so the
    /// cause decides.
    static boolean isOutage(SQLException e) {
        return String.valueOf(e.getSQLState()).startsWith("57P") || isNetwork(e);
    }

    static boolean isNetwork(Throwable e) {
        return Stream.iterate(e, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .anyMatch(cause ->
                        cause instanceof SocketException
                                || cause instanceof SocketTimeoutException
                                || cause instanceof EOFException
                                || cause instanceof UnknownHostException);
    }

    /// Whether one side rejected the other's certificate or protocol.
    static boolean isTlsRejection(Throwable e) {
        return e instanceof SSLException && !isNetwork(e);
    }
}
