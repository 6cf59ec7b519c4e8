package io.tamada.pg.sql;

import java.net.InetAddress;
import java.net.Socket;
import java.util.Properties;
import javax.net.SocketFactory;
import org.postgresql.Driver;

/// Creates the driver's [TcpSocket]s. The driver loads this class by name.
public final class TcpSocketFactory extends SocketFactory {

    private static final boolean VISIBLE = isVisibleToDriver();

    public TcpSocketFactory() {}

    /// Makes the driver use this factory, unless the login has another.
    static void useFor(Properties login) {
        if (VISIBLE) {
            login.putIfAbsent("socketFactory", TcpSocketFactory.class.getName());
        }
    }

    /// Whether the driver can load this class. It cannot if an application server has loaded the
    /// driver in a parent class loader.
    private static boolean isVisibleToDriver() {
        Class<?> own = TcpSocketFactory.class;
        try {
            return own.equals(Class.forName(own.getName(), false, Driver.class.getClassLoader()));
        } catch (ClassNotFoundException _) {
            return false;
        }
    }

    @Override
    public Socket createSocket() {
        return new TcpSocket();
    }

    @Override
    public Socket createSocket(String host, int port) {
        throw onlyUnconnected();
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress local, int localPort) {
        throw onlyUnconnected();
    }

    @Override
    public Socket createSocket(InetAddress host, int port) {
        throw onlyUnconnected();
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) {
        throw onlyUnconnected();
    }

    private static UnsupportedOperationException onlyUnconnected() {
        return new UnsupportedOperationException("the driver connects its sockets itself");
    }
}
