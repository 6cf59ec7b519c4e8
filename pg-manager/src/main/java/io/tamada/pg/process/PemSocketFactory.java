package io.tamada.pg.process;

import io.tamada.dcs.tls.TlsManagers;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import javax.net.ssl.KeyManager;
import javax.net.ssl.TrustManager;
import org.postgresql.ssl.WrappedFactory;

/// A TLS socket factory for the JDBC driver that accepts a client key in any PEM format that libpq
/// reads. The driver supports only some formats and selects by file name.
public final class PemSocketFactory extends WrappedFactory {

    private static final int HEAD_BYTES = 64 * 1024;

    /// Called by the driver, which then verifies the host name if `sslmode` requires it.
    ///
    /// @throws IOException if a file cannot be used; the message names the file and the reason
    public PemSocketFactory(Properties login) throws IOException {
        KeyManager keys =
                TlsManagers.keyManager(
                        file(login, "sslcert", "postgresql.crt"),
                        key(login),
                        login.getProperty("sslpassword"));
        factory = TlsManagers.context(keys, trust(login)).getSocketFactory();
    }

    /// Makes the driver use this factory if the login has a key in PEM form. DER and PKCS #12 are
    /// left to the driver.
    public static void useFor(Properties login) {
        try (InputStream in = Files.newInputStream(key(login))) {
            if (new String(in.readNBytes(HEAD_BYTES), StandardCharsets.ISO_8859_1)
                    .contains("-----BEGIN ")) {
                login.setProperty("sslfactory", PemSocketFactory.class.getName());
            }
        } catch (IOException e) {
            // Connect without a key. The server reports an error if it requires one.
        }
    }

    private static TrustManager trust(Properties login) throws IOException {
        if ("system".equals(login.getProperty("sslrootcert"))) {
            return TlsManagers.trustManager(null);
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
                ? Path.of(System.getProperty("user.home", ""), ".postgresql", defaultName)
                : Path.of(given);
    }
}
