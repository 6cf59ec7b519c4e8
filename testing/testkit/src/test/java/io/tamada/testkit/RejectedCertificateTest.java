package io.tamada.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tamada.io.tls.PemTls;
import io.tamada.io.tls.TlsFailures;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RejectedCertificateTest {

    private static final String HOST = "127.0.0.1";

    @Test
    void the_rejection_is_reported_even_if_the_server_closes_before_the_request(
            @TempDir Path directory) throws Exception {
        Certificates authority = Certificates.authority(directory);
        PemTls server = tls(authority, authority.sign("server", HOST));
        PemTls client = tls(authority, authority.signExpired("client"));
        try (SSLServerSocket listener =
                        (SSLServerSocket)
                                server.context()
                                        .getServerSocketFactory()
                                        .createServerSocket(0, 1, InetAddress.ofLiteral(HOST));
                Socket plain = new Socket(listener.getInetAddress(), listener.getLocalPort());
                SSLSocket socket =
                        (SSLSocket)
                                client.httpsContext()
                                        .getSocketFactory()
                                        .createSocket(plain, HOST, plain.getPort(), true)) {
            listener.setNeedClientAuth(true);
            FutureTask<Boolean> rejection = new FutureTask<>(() -> reject(listener));
            Thread.ofVirtual().start(rejection);

            Throwable failure =
                    catchThrowable(() -> {
                        socket.startHandshake();
                        assertThat(rejection.get()).isTrue();
                        // The first write to a closed connection succeeds and causes a reset.
                        for (int i = 0; i < 10; i++) {
                            socket.getOutputStream().write(i);
                        }
                        var _ = socket.getInputStream().read();
                    });

            assertThat(TlsFailures.describe(failure).orElse(String.valueOf(failure)))
                    .startsWith("TLS failure: the peer rejects our certificate");
        }
    }

    private static boolean reject(SSLServerSocket listener) throws IOException {
        try (SSLSocket accepted = (SSLSocket) listener.accept()) {
            accepted.setTcpNoDelay(true);
            assertThatThrownBy(accepted::startHandshake).isInstanceOf(SSLException.class);
        }
        return true;
    }

    private static PemTls tls(Certificates authority, Certificates.Signed own) {
        return new PemTls("test", authority.ca(), own.certificate(), own.key(), true);
    }
}
