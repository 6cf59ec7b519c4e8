package io.tamada.client.internal;

import io.tamada.client.ClientException;
import io.tamada.ha.model.internal.Errors;
import io.tamada.io.tls.TlsManagers;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/// Builds the TLS context for a [RestAccess].
final class Tls {

    private Tls() {}

    static SSLContext context(RestAccess access) {
        return context(access, true);
    }

    /// Returns the context for a server on this host. Its certificate is verified as configured,
    /// except for the host name.
    static SSLContext withoutHostName(RestAccess access) {
        return context(access, false);
    }

    private static SSLContext context(RestAccess access, boolean hostName) {
        try {
            KeyManager keys = keys(access);
            return TlsManagers.deferred(() -> TlsManagers.context(keys, trust(access, hostName)));
        } catch (FileSystemException e) {
            throw problem("cannot read " + Errors.text(e), e);
        } catch (IOException e) {
            throw problem(Errors.text(e), e);
        }
    }

    private static ClientException problem(String what, IOException cause) {
        return new ClientException.InvalidConfiguration(
                "Could not set up TLS (%s); check ctl.cacert, ctl.certfile, ctl.keyfile and ctl.keyfile_password"
                        .formatted(what),
                cause);
    }

    private static @Nullable KeyManager keys(RestAccess access) throws IOException {
        String certfile = access.certfile();
        if (certfile == null) {
            return null;
        }
        String keyfile = access.keyfile() == null ? certfile : access.keyfile();
        return TlsManagers.keyManager(
                Path.of(certfile), Path.of(keyfile), access.keyfilePassword());
    }

    /// The CA certificates are loaded at the first handshake: loading the platform's takes about
    /// 100 ms, and most clusters use plain HTTP.
    private static TrustManager trust(RestAccess access, boolean hostName) {
        X509ExtendedTrustManager full = new LazyTrustManager(access.cacert());
        if (access.insecure()) {
            return TlsManagers.lenient(access.certfile() == null ? null : full);
        }
        return hostName ? full : TlsManagers.lenient(full);
    }

    /// Full verification, with CA certificates that are loaded at the first handshake.
    private static final class LazyTrustManager extends X509ExtendedTrustManager {
        private final @Nullable String cacert;
        private volatile @Nullable X509ExtendedTrustManager real;

        LazyTrustManager(@Nullable String cacert) {
            this.cacert = cacert;
        }

        private X509ExtendedTrustManager real() throws CertificateException {
            X509ExtendedTrustManager found = real;
            if (found == null) {
                try {
                    found = TlsManagers.trustManager(cacert == null ? null : Path.of(cacert));
                } catch (IOException e) {
                    throw new CertificateException(Errors.text(e), e);
                }
                real = found;
            }
            return found;
        }

        @Override
        public void checkServerTrusted(X509Certificate[] certificates, String type)
                throws CertificateException {
            real().checkServerTrusted(certificates, type);
        }

        @Override
        public void checkServerTrusted(
                X509Certificate[] certificates, String type, SSLEngine engine)
                throws CertificateException {
            real().checkServerTrusted(certificates, type, engine);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] certificates, String type, Socket socket)
                throws CertificateException {
            real().checkServerTrusted(certificates, type, socket);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] certificates, String type)
                throws CertificateException {
            real().checkClientTrusted(certificates, type);
        }

        @Override
        public void checkClientTrusted(
                X509Certificate[] certificates, String type, SSLEngine engine)
                throws CertificateException {
            real().checkClientTrusted(certificates, type, engine);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] certificates, String type, Socket socket)
                throws CertificateException {
            real().checkClientTrusted(certificates, type, socket);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
