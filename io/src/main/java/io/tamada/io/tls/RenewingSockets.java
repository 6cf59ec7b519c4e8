package io.tamada.io.tls;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/// Creates each socket from the latest files, for clients that get the socket factory only once.
final class RenewingSockets extends SSLSocketFactory {

    private final Supplier<SSLContext> contexts;
    private final @Nullable String identification;

    /// @param identification the endpoint identification algorithm; null for none
    RenewingSockets(Supplier<SSLContext> contexts, @Nullable String identification) {
        this.contexts = contexts;
        this.identification = identification;
    }

    private SSLSocketFactory latest() {
        return contexts.get().getSocketFactory();
    }

    private Socket prepared(Socket socket) {
        if (identification != null && socket instanceof SSLSocket tls) {
            SSLParameters parameters = tls.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm(identification);
            tls.setSSLParameters(parameters);
        }
        return socket;
    }

    @Override
    public String[] getDefaultCipherSuites() {
        return latest().getDefaultCipherSuites();
    }

    @Override
    public String[] getSupportedCipherSuites() {
        return latest().getSupportedCipherSuites();
    }

    @Override
    public Socket createSocket() throws IOException {
        return prepared(latest().createSocket());
    }

    @Override
    public Socket createSocket(Socket plain, String host, int port, boolean autoClose)
            throws IOException {
        Socket below = "HTTPS".equals(identification) ? new AlertPreservingSocket(plain) : plain;
        return prepared(latest().createSocket(below, host, port, autoClose));
    }

    @Override
    public Socket createSocket(Socket plain, @Nullable InputStream consumed, boolean autoClose)
            throws IOException {
        return prepared(latest().createSocket(plain, consumed, autoClose));
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
        return prepared(latest().createSocket(host, port));
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress local, int localPort)
            throws IOException {
        return prepared(latest().createSocket(host, port, local, localPort));
    }

    @Override
    public Socket createSocket(InetAddress host, int port) throws IOException {
        return prepared(latest().createSocket(host, port));
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort)
            throws IOException {
        return prepared(latest().createSocket(host, port, local, localPort));
    }
}
