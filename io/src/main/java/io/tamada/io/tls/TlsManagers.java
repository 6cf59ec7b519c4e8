package io.tamada.io.tls;

import io.tamada.ha.model.internal.Errors;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.util.concurrent.Callable;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/// Builds JDK key managers, trust managers and contexts from the current content of PEM files.
public final class TlsManagers {

    private static final int SERVER_SESSIONS_MAX = 256;

    private static final char[] NO_PASSWORD = {};

    private TlsManagers() {}

    /// Creates a key manager that presents a certificate.
    ///
    /// @param certfile the certificate, followed by any intermediate certificates
    /// @param keyfile the private key; may be the same file
    /// @param password null for an unencrypted key
    /// @throws IOException if a file is unusable; the message gives the file and the reason
    public static X509ExtendedKeyManager keyManager(
            Path certfile, Path keyfile, @Nullable String password) throws IOException {
        PrivateKey key = PemFiles.privateKey(keyfile, password);
        Certificate[] chain = PemFiles.certificates(certfile).toArray(Certificate[]::new);
        if (!PemFiles.matchesCertificate(key, chain[0])) {
            throw new IOException(
                    keyfile + ": the private key does not match the certificate in " + certfile);
        }
        try {
            KeyStore store = emptyStore();
            store.setKeyEntry("own", key, NO_PASSWORD, chain);
            KeyManagerFactory factory = KeyManagerFactory.getInstance("PKIX");
            factory.init(store, NO_PASSWORD);
            for (KeyManager manager : factory.getKeyManagers()) {
                if (manager instanceof X509ExtendedKeyManager extended) {
                    return extended;
                }
            }
            throw new IOException(certfile + ": no X.509 key manager is available");
        } catch (GeneralSecurityException e) {
            throw new IOException(
                    certfile + ": cannot use the certificate and key: " + Errors.text(e), e);
        }
    }

    /// Creates a trust manager that verifies the peer's certificate against these CAs, and its host
    /// name.
    ///
    /// @param cafile null to use the Java runtime's trust store
    /// @throws IOException if the file is unusable
    public static X509ExtendedTrustManager trustManager(@Nullable Path cafile) throws IOException {
        String place = cafile == null ? "the Java runtime's trust store" : cafile.toString();
        try {
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(cafile == null ? null : trustStore(cafile));
            for (TrustManager manager : factory.getTrustManagers()) {
                if (manager instanceof X509ExtendedTrustManager extended) {
                    return extended;
                }
            }
            throw new IOException(place + ": no X.509 trust manager is available");
        } catch (GeneralSecurityException e) {
            throw new IOException(place + ": cannot be used: " + Errors.text(e), e);
        }
    }

    private static KeyStore trustStore(Path cafile) throws IOException, GeneralSecurityException {
        KeyStore store = emptyStore();
        for (Certificate certificate : PemFiles.certificates(cafile)) {
            store.setCertificateEntry("ca" + store.size(), certificate);
        }
        return store;
    }

    private static KeyStore emptyStore() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        return store;
    }

    /// Creates a trust manager that does not verify the server's host name.
    ///
    /// @param chain verifies the certificate chain; null to accept any certificate
    public static X509ExtendedTrustManager lenient(@Nullable X509ExtendedTrustManager chain) {
        return new LenientTrust(chain);
    }

    /// Creates a trust manager that accepts a server whose certificate one of these CAs has signed,
    /// whatever its host name and the current date.
    ///
    /// @param cafile null to use the Java runtime's trust store
    /// @throws IOException if the file is unusable
    public static X509ExtendedTrustManager ignoringDates(@Nullable Path cafile) throws IOException {
        return new LenientTrust(new UndatedTrust(trustManager(cafile)));
    }

    /// Creates a context with these managers.
    ///
    /// @param keys null to present no certificate
    /// @param trust null to use the Java runtime's trust store
    /// @throws IOException if the runtime does not support TLS
    public static SSLContext context(@Nullable KeyManager keys, @Nullable TrustManager trust)
            throws IOException {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            // By default, clients can make a server keep 20,480 sessions.
            context.getServerSessionContext().setSessionCacheSize(SERVER_SESSIONS_MAX);
            context.init(
                    keys == null ? null : new KeyManager[] {keys},
                    trust == null ? null : new TrustManager[] {trust},
                    null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IOException("TLS is not available: " + Errors.text(e), e);
        }
    }

    /// Returns a context that is created at its first use. Loading TLS costs a new JVM more than a
    /// whole request, and many clusters use plain HTTP.
    ///
    /// @param source should only combine managers that were loaded before, so that errors in their
    ///   files are reported early
    public static SSLContext deferred(Callable<SSLContext> source) {
        return new RenewingContext(new DeferredContext(source), null, null);
    }

    /// Returns a context that creates each engine and socket from the latest usable files. A server
    /// socket keeps the files with which it was created.
    public static SSLContext renewing(RenewingFiles<SSLContext> contexts) {
        return new RenewingContext(contexts, null);
    }
}
