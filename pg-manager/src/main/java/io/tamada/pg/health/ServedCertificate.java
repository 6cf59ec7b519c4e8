package io.tamada.pg.health;

import io.tamada.pg.sql.ServerAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/// Reads the certificate that the server presents. Between a renewal and the next reload, it
/// differs from the one in the file. Nothing is sent over the connection, so any certificate is
/// accepted.
final class ServedCertificate implements X509TrustManager {

    private static final int SSL_REQUEST = 80_877_103;
    private static final int TIMEOUT_MILLIS = 3000;

    private ServedCertificate() {}

    static List<X509Certificate> chain(ServerAddress address)
            throws IOException, GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, new TrustManager[] {new ServedCertificate()}, null);
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(
                    new InetSocketAddress(address.host(), address.firstPort()), TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream()
                    .write(ByteBuffer.allocate(8).putInt(8).putInt(SSL_REQUEST).array());
            if (socket.getInputStream().read() != 'S') {
                throw new IOException("the server does not offer TLS");
            }
            try (SSLSocket tls =
                    (SSLSocket)
                            context.getSocketFactory()
                                    .createSocket(
                                            socket, address.host(), address.firstPort(), true)) {
                tls.startHandshake();
                return Stream.of(tls.getSession().getPeerCertificates())
                        .map(X509Certificate.class::cast)
                        .toList();
            }
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) {}

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) {}

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
