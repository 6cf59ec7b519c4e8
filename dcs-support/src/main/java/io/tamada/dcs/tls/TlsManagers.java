package io.tamada.dcs.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/// What the JDK's TLS needs, from PEM files as they are now.
public final class TlsManagers {

    private static final char[] NO_PASSWORD = {};

    private TlsManagers() {}

    /// Shows a certificate.
    ///
    /// @param certfile the certificate, and those between it and the authority
    /// @param keyfile its key; may be the same file
    /// @param password null for a key that isn't encrypted
    /// @throws IOException when a file can't be used: which one, and why
    public static X509ExtendedKeyManager keyManager(
            Path certfile, Path keyfile, @Nullable String password) throws IOException {
        PrivateKey key = PemFiles.privateKey(keyfile, password);
        Certificate[] chain = PemFiles.certificates(certfile).toArray(Certificate[]::new);
        if (!PemFiles.belongTogether(key, chain[0])) {
            throw new IOException(
                    keyfile + ": holds another key than the one of the certificate in " + certfile);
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
            throw new IOException(certfile + ": no key manager for it");
        } catch (GeneralSecurityException e) {
            throw new IOException(
                    certfile + ": certificate and key can't be used: " + e.getMessage(), e);
        }
    }

    /// Trusts who was signed by one of these authorities and bears the name that was called.
    ///
    /// @param cafile null for the authorities that the Java runtime trusts
    /// @throws IOException when the file can't be used, and why
    public static X509ExtendedTrustManager trustManager(@Nullable Path cafile) throws IOException {
        String place = cafile == null ? "the Java runtime's authorities" : cafile.toString();
        try {
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(cafile == null ? null : authorities(cafile));
            for (TrustManager manager : factory.getTrustManagers()) {
                if (manager instanceof X509ExtendedTrustManager extended) {
                    return extended;
                }
            }
            throw new IOException(place + ": no trust manager for them");
        } catch (GeneralSecurityException e) {
            throw new IOException(place + ": can't be used: " + e.getMessage(), e);
        }
    }

    private static KeyStore authorities(Path cafile) throws IOException, GeneralSecurityException {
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

    /// Trusts a server whatever name its certificate bears.
    ///
    /// @param chain looks at who signed it; null to trust everybody
    public static X509ExtendedTrustManager lenient(@Nullable X509ExtendedTrustManager chain) {
        return new LenientTrust(chain);
    }

    /// A context with these managers.
    ///
    /// @param keys null to present no certificate
    /// @param trust null for the authorities that the Java runtime trusts
    /// @throws IOException when the runtime has no TLS
    public static SSLContext context(@Nullable KeyManager keys, @Nullable TrustManager trust)
            throws IOException {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(
                    keys == null ? null : new KeyManager[] {keys},
                    trust == null ? null : new TrustManager[] {trust},
                    null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IOException("TLS is not available: " + e.getMessage(), e);
        }
    }

    /// A context that makes each engine and socket from the latest usable files. A server socket
    /// keeps the files that it was made from.
    public static SSLContext renewing(RenewingFiles<SSLContext> contexts) {
        return new RenewingContext(contexts, null);
    }
}
