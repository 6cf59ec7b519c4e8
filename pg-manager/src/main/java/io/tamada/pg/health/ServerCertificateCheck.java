package io.tamada.pg.health;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.io.file.InputReader;
import io.tamada.io.libpq.LibpqEnvironment;
import io.tamada.io.tls.CertificateExpiry;
import io.tamada.io.tls.TlsManagers;
import io.tamada.pg.internal.Credentials;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.sql.PersistentSession;
import io.tamada.pg.sql.ServerAddress;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;

/// Reports the certificates of the server and of the members' logins, and their CAs, before they
/// expire.
final class ServerCertificateCheck implements Check<CheckedServer> {

    private static final int SSL_REQUEST = 80_877_103;
    private static final int TIMEOUT_MILLIS = 3000;

    private String loaded = "";
    private List<X509Certificate> served = List.of();

    @Override
    public String id() {
        return AlarmCode.CERTIFICATE_EXPIRED.id();
    }

    /// Connects to read the server's certificate only after a start or a reload.
    @Override
    public List<Finding> run(CheckedServer server) throws SQLException, IOException {
        ServerSettings settings = server.settings();
        PersistentSession sql = server.sql();
        CertificateExpiry all = new CertificateExpiry();
        String loadTime =
                sql.one("SELECT pg_conf_load_time()::text WHERE current_setting('ssl') = 'on'");
        boolean usesTls = loadTime != null;
        ServerAddress address = server.logins().localAddress(false);
        if (loadTime != null && !address.host().startsWith("/")) {
            if (!loadTime.equals(loaded)) {
                served = servedChain(address.host(), address.firstPort());
                loaded = loadTime;
            }
            all.addChain("the certificate that PostgreSQL presents", served);
        }
        for (Path file : ofLogins(settings, "sslcert", "postgresql.crt", usesTls)) {
            all.addChain("the client certificate in " + file, read(file));
        }
        List<Path> authorities =
                new ArrayList<>(ofLogins(settings, "sslrootcert", "root.crt", usesTls));
        String ofClients =
                usesTls ? sql.one("SELECT nullif(current_setting('ssl_ca_file'), '')") : null;
        if (ofClients != null) {
            authorities.add(settings.dataDir.resolve(ofClients));
        }
        authorities.forEach(file -> all.addAuthorities(file.toString(), read(file)));
        return all.findings(server.now());
    }

    /// Reads the certificate that the server presents. Between a renewal and the next reload, it
    /// differs from the one in the file. Nothing is sent over the connection, so any certificate is
    /// accepted.
    private static List<X509Certificate> servedChain(String host, int port) throws IOException {
        var sockets = TlsManagers.context(null, TlsManagers.lenient(null)).getSocketFactory();
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(new InetSocketAddress(host, port), TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream()
                    .write(ByteBuffer.allocate(8).putInt(8).putInt(SSL_REQUEST).array());
            if (socket.getInputStream().read() != 'S') {
                throw new IOException("the server does not offer TLS");
            }
            try (SSLSocket tls = (SSLSocket) sockets.createSocket(socket, host, port, true)) {
                tls.startHandshake();
                return Stream.of(tls.getSession().getPeerCertificates())
                        .map(X509Certificate.class::cast)
                        .toList();
            }
        }
    }

    /// Returns the files that a libpq setting names for the members' logins.
    ///
    /// @param byDefault the file in `~/.postgresql`, which matters only if the server uses TLS
    private static List<Path> ofLogins(
            ServerSettings settings, String setting, String byDefault, boolean usesTls) {
        LibpqEnvironment environment = LibpqEnvironment.ofProcess();
        Path inHome = usesTls ? environment.inHome(".postgresql/" + byDefault) : null;
        return Stream.of(settings.superuser, settings.replication, settings.rewind)
                .map(Credentials::tls)
                .map(given -> environment.complete(given).get(setting))
                .map(file -> file == null ? inHome : Path.of(file))
                .filter(Objects::nonNull)
                .distinct()
                .toList();
    }

    /// Returns no certificates for an unusable file. The login that needs the file reports that.
    private static List<X509Certificate> read(Path file) {
        try (InputStream in = new ByteArrayInputStream(InputReader.bytes(file))) {
            return CertificateFactory.getInstance("X.509").generateCertificates(in).stream()
                    .map(X509Certificate.class::cast)
                    .toList();
        } catch (IOException | GeneralSecurityException _) {
            return List.of();
        }
    }
}
