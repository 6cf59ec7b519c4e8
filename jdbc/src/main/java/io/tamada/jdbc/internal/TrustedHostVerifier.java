package io.tamada.jdbc.internal;

import java.sql.SQLException;
import java.util.List;
import java.util.Properties;
import java.util.logging.Logger;
import javax.net.ssl.HostnameVerifier;
import javax.net.ssl.SSLSession;
import org.postgresql.jdbc.SslMode;
import org.postgresql.ssl.PGjdbcHostnameVerifier;
import org.postgresql.util.ObjectFactory;

/// Checks a server's certificate against its [TrustedHosts] instead of the address that was dialed.
/// pgjdbc instantiates this class by name, for `sslmode=verify-full`.
public final class TrustedHostVerifier implements HostnameVerifier {

    private static final String VERIFIER = "sslhostnameverifier";
    private static final String HOSTS = "tamada.trustedHosts";
    private static final String DELEGATE = "tamada.hostnameVerifier";
    private static final Logger LOG = Logger.getLogger(TrustedHostVerifier.class.getName());

    private final List<String> hosts;
    private final HostnameVerifier delegate;

    /// Called by pgjdbc.
    public TrustedHostVerifier(Properties properties)
            throws ReflectiveOperationException, SQLException {
        hosts = List.of(properties.getProperty(HOSTS, "").split(",", -1));
        String own = properties.getProperty(DELEGATE);
        delegate =
                own == null
                        ? PGjdbcHostnameVerifier.INSTANCE
                        : ObjectFactory.instantiate(
                                HostnameVerifier.class, own, properties, false, null);
    }

    /// Makes pgjdbc use this class. A verifier that the user has set is given the trusted names.
    static void install(Properties properties, Address server, List<String> hosts)
            throws SQLException {
        if (!SslMode.of(properties).verifyPeerName()) {
            return;
        }
        if (TrackingSocketFactory.VISIBLE_TO_PGJDBC && !hosts.isEmpty()) {
            Object own = properties.setProperty(VERIFIER, TrustedHostVerifier.class.getName());
            properties.compute(DELEGATE, (name, former) -> own);
            properties.setProperty(HOSTS, String.join(",", hosts));
        } else if (!hosts.contains(server.host())) {
            throw new SQLException(
                    "The host "
                            + server.host()
                            + " comes from an unauthenticated source; add it to fallbackHosts",
                    Failures.CANNOT_CONNECT);
        }
    }

    @Override
    public boolean verify(String dialed, SSLSession session) {
        boolean valid = hosts.stream().anyMatch(host -> delegate.verify(host, session));
        if (!valid) {
            LOG.warning(
                    "The certificate of %s is valid for none of %s; if it is a member, add its name to the URL"
                            .formatted(dialed, hosts));
        }
        return valid;
    }
}
