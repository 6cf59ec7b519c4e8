package io.tamada.pg.process;

import io.tamada.dcs.tls.TlsFailures;
import io.tamada.dcs.tls.TlsManagers;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Properties;
import javax.net.ssl.KeyManager;
import javax.net.ssl.TrustManager;
import org.postgresql.ssl.LibPQFactory;
import org.postgresql.ssl.WrappedFactory;

/// A TLS socket factory for the JDBC driver that accepts a client key in any PEM format that libpq
/// reads. The driver supports only some formats and selects by file name.
public final class PemSocketFactory extends WrappedFactory {

    private static final int HEAD_BYTES = 64 * 1024;

    /// Called by the driver, which then verifies the host name if `sslmode` requires it.
    ///
    /// @throws IOException if a file cannot be used; the message names the file and the reason
    public PemSocketFactory(Properties login) throws IOException, SQLException {
        if (!hasPemKey(login) && Files.exists(key(login))) {
            // DER or PKCS #12.
            factory = new LibPQFactory(login);
            return;
        }
        KeyManager keys =
                !hasPemKey(login)
                        ? null
                        : TlsManagers.keyManager(
                                file(login, "sslcert", "postgresql.crt"),
                                key(login),
                                login.getProperty("sslpassword"));
        factory = TlsManagers.context(keys, trust(login)).getSocketFactory();
    }

    @Override
    public Socket createSocket(Socket socket, String host, int port, boolean autoClose)
            throws IOException {
        return super.createSocket(TlsFailures.keepingAlerts(socket), host, port, autoClose);
    }

    /// Makes the driver use this factory if the login has a key, or trusts the system's
    /// authorities.
    static void useFor(Properties login) {
        if (Files.isReadable(key(login)) || trustsSystem(login)) {
            login.setProperty("sslfactory", PemSocketFactory.class.getName());
        }
    }

    private static boolean hasPemKey(Properties login) {
        try (InputStream in = Files.newInputStream(key(login))) {
            return new String(in.readNBytes(HEAD_BYTES), StandardCharsets.ISO_8859_1)
                    .contains("-----BEGIN ");
        } catch (IOException e) {
            // Connect without a key. The server reports an error if it requires one.
            return false;
        }
    }

    private static boolean trustsSystem(Properties login) {
        return "system".equals(login.getProperty("sslrootcert"));
    }

    private static TrustManager trust(Properties login) throws IOException {
        if (trustsSystem(login)) {
            String bundle = System.getenv().getOrDefault("SSL_CERT_FILE", "");
            return TlsManagers.trustManager(bundle.isEmpty() ? null : Path.of(bundle));
        }
        return login.getProperty("sslmode", "").startsWith("verify-")
                ? TlsManagers.trustManager(file(login, "sslrootcert", "root.crt"))
                : TlsManagers.lenient(null);
    }

    private static Path key(Properties login) {
        return file(login, "sslkey", "postgresql.key");
    }

    /// Returns the configured file, otherwise libpq's default.
    private static Path file(Properties login, String option, String defaultName) {
        String given = login.getProperty(option, "");
        return given.isEmpty()
                ? LibpqDefaults.inHome(".postgresql/" + defaultName)
                : Path.of(given);
    }
}
