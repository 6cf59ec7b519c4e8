package io.tamada.pg.sql;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.channels.spi.AbstractInterruptibleChannel;

/// A connection to PostgreSQL that ignores the JVM's SOCKS proxy. An interrupt closes it during a
/// read, so a cancelled task does not wait for a server.
final class TcpSocket extends Socket {

    private final Reads reads = new Reads();

    TcpSocket() {
        super(Proxy.NO_PROXY);
    }

    /// Resolves the host name if necessary. If the JVM has a SOCKS proxy, the driver leaves the
    /// name unresolved for the proxy.
    @Override
    public void connect(SocketAddress server, int timeoutMillis) throws IOException {
        super.connect(
                server instanceof InetSocketAddress named && named.isUnresolved()
                        ? new InetSocketAddress(named.getHostString(), named.getPort())
                        : server,
                timeoutMillis);
    }

    @Override
    public InputStream getInputStream() throws IOException {
        return new FilterInputStream(super.getInputStream()) {
            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
            }

            @Override
            public int read(byte[] to, int offset, int length) throws IOException {
                return reads.read(in, to, offset, length);
            }
        };
    }

    private final class Reads extends AbstractInterruptibleChannel {

        int read(InputStream from, byte[] to, int offset, int length) throws IOException {
            try {
                begin();
                return from.read(to, offset, length);
            } finally {
                end(true);
            }
        }

        @Override
        protected void implCloseChannel() throws IOException {
            TcpSocket.this.close();
        }
    }
}
