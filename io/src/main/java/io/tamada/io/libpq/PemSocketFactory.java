package io.tamada.io.libpq;

import io.tamada.io.tls.TlsFailures;
import io.tamada.io.tls.TlsManagers;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509TrustManager;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.callback.PasswordCallback;
import org.postgresql.ssl.LazyKeyManager;
import org.postgresql.ssl.PKCS12KeyManager;
import org.postgresql.ssl.WrappedFactory;

/// A TLS socket factory for the JDBC driver that accepts a client key in any PEM format that libpq
/// reads, and applies libpq's revocation lists and limits of the protocol version. The driver
/// supports only some formats and selects by file name.
public final class PemSocketFactory extends WrappedFactory {
    /// The property with the file for `sslrootcert=system`; empty for Java's trust store.
    static final String SYSTEM_ROOTS = "sslsystemroots";

    private static final String OLDEST = "ssl_min_protocol_version";
    private static final String NEWEST = "ssl_max_protocol_version";
    private static final int HEAD_BYTES = 64 * 1024;

    private final String oldest;
    private final String newest;

    /// Called by the driver, which then verifies the host name if `sslmode` requires it.
    ///
    /// @throws IOException if a file cannot be used; the message names the file and the reason
    public PemSocketFactory(Properties login) throws IOException, SQLException {
        oldest = login.getProperty(OLDEST, "");
        newest = login.getProperty(NEWEST, "");
        boolean hasKey =
                Files.isRegularFile(file(login, "sslkey"))
                        && !"disable".equals(login.getProperty("sslcertmode"));
        factory = TlsManagers.context(hasKey ? keys(login) : null, trust(login)).getSocketFactory();
    }

    private static KeyManager keys(Properties login) throws IOException, SQLException {
        Path certificate = file(login, "sslcert", "postgresql.crt");
        Path key = file(login, "sslkey");
        String password = login.getProperty("sslpassword");
        if (hasPemKey(login)) {
            return TlsManagers.keyManager(certificate, key, password);
        }

        // The driver reads the binary formats.
        CallbackHandler answer =
                questions -> {
                    for (Callback question : questions) {
                        if (question instanceof PasswordCallback asked && password != null) {
                            asked.setPassword(password.toCharArray());
                        }
                    }
                };
        return key.toString().matches("(?is).*\\.(p12|pfx)")
                ? new PKCS12KeyManager(key.toString(), answer)
                : new LazyKeyManager(certificate.toString(), key.toString(), answer, false);
    }

    @Override
    public Socket createSocket(Socket socket, String host, int port, boolean autoClose)
            throws IOException {
        SSLSocket secure =
                (SSLSocket)
                        super.createSocket(
                                TlsFailures.keepingAlerts(socket), host, port, autoClose);
        secure.setEnabledProtocols(
                Stream.of(secure.getEnabledProtocols())
                        .filter(this::allows)
                        .toArray(String[]::new));
        return secure;
    }

    /// The names from `TLSv1` to `TLSv1.3` sort by age.
    private boolean allows(String protocol) {
        return protocol.compareToIgnoreCase(oldest) >= 0
                && (newest.isEmpty() || protocol.compareToIgnoreCase(newest) <= 0);
    }

    /// Whether the login has a key, or a setting that the driver's own factory ignores.
    static boolean isNeeded(Properties login) {
        return (login.containsKey("sslkey") && Files.isReadable(file(login, "sslkey")))
                || trustsSystem(login)
                || Stream.of("sslcrl", "sslcrldir", OLDEST, NEWEST).anyMatch(login::containsKey);
    }

    private static boolean hasPemKey(Properties login) {
        try (InputStream in = Files.newInputStream(file(login, "sslkey"))) {
            return new String(in.readNBytes(HEAD_BYTES), StandardCharsets.ISO_8859_1)
                    .contains("-----BEGIN ");
        } catch (IOException e) {
            // The key is only needed if the server asks for a certificate.
            return false;
        }
    }

    private static boolean trustsSystem(Properties login) {
        return "system".equals(login.getProperty("sslrootcert"));
    }

    private static X509TrustManager trust(Properties login) throws IOException {
        if (trustsSystem(login)) {
            String bundle = login.getProperty(SYSTEM_ROOTS, "");
            return TlsManagers.trustManager(bundle.isEmpty() ? null : Path.of(bundle));
        }
        if (!login.getProperty("sslmode", "").startsWith("verify-")) {
            return TlsManagers.lenient(null);
        }
        X509TrustManager roots = TlsManagers.trustManager(file(login, "sslrootcert", "root.crt"));
        List<Path> revoked =
                RevocationCheck.find(
                        login.getProperty("sslcrl", ""), login.getProperty("sslcrldir", ""));
        return revoked.isEmpty() ? roots : new RevocationCheck(roots, revoked);
    }

    private static Path file(Properties login, String option) {
        return Path.of(login.getProperty(option, ""));
    }

    /// Returns the configured file, or else libpq's default, so that an error names that path.
    private static Path file(Properties login, String option, String defaultName) {
        return login.getProperty(option, "").isEmpty()
                ? LibpqEnvironment.ofProcess().inHome(".postgresql/" + defaultName)
                : file(login, option);
    }
}
