package io.tamada.jdbc.internal;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Properties;
import javax.net.SocketFactory;
import org.postgresql.Driver;

/// Lets pgjdbc create its sockets through [Sockets]. pgjdbc instantiates this class by name, on the
/// thread that connects.
public final class TrackingSocketFactory extends SocketFactory {

    private static final ThreadLocal<Sockets> CURRENT = new ThreadLocal<>();
    private static final Driver PGJDBC = new Driver();

    /// Whether pgjdbc can load the classes of this driver.
    static final boolean VISIBLE_TO_PGJDBC = isVisibleToPgjdbc();

    private final Sockets sockets = CURRENT.get();

    /// Called by pgjdbc.
    public TrackingSocketFactory() {}

    /// Connects on the calling thread. A socket factory that the user has set is kept.
    static Connection connect(String url, Properties properties, Sockets sockets)
            throws SQLException {
        properties.setProperty("loginTimeout", "0");
        if (VISIBLE_TO_PGJDBC) {
            properties.putIfAbsent("socketFactory", TrackingSocketFactory.class.getName());
        }
        CURRENT.set(sockets);
        try {
            Connection connection = PGJDBC.connect(url, properties);
            if (connection == null) {
                throw new SQLException("pgjdbc does not accept " + url, Failures.CANNOT_CONNECT);
            }
            return connection;
        } finally {
            CURRENT.remove();
        }
    }

    /// Whether pgjdbc can load this class. It cannot if an application server loads pgjdbc in a
    /// parent class loader.
    private static boolean isVisibleToPgjdbc() {
        Class<?> own = TrackingSocketFactory.class;
        try {
            return own.equals(Class.forName(own.getName(), false, Driver.class.getClassLoader()));
        } catch (ClassNotFoundException e) {
            return false;
        }
    }

    @Override
    public Socket createSocket() throws IOException {
        return sockets.create();
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
        throw unsupported();
    }

    @Override
    public Socket createSocket(InetAddress host, int port) throws IOException {
        throw unsupported();
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress local, int localPort)
            throws IOException {
        throw unsupported();
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort)
            throws IOException {
        throw unsupported();
    }

    private static IOException unsupported() {
        return new SocketException("This factory creates only unconnected sockets");
    }
}
