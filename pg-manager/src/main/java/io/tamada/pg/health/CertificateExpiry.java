package io.tamada.pg.health;

import io.tamada.ha.limits.Input;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Problem;
import io.tamada.pg.internal.Credentials;
import io.tamada.pg.login.Logins;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.sql.KeptSession;
import io.tamada.pg.sql.ServerAddress;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reports the certificates of the server and of the members' logins before they expire. Open
/// connections outlive a certificate, so nothing else shows it until the next connection is needed.
final class CertificateExpiry {

    private static final AlarmCode EXPIRING = AlarmCode.warning("certificate_expiring");
    private static final Duration NOTICE = Duration.ofDays(14);

    /// Short-lived certificates are renewed close to their expiry, so the notice is at most this
    /// fraction of the lifetime.
    private static final int LIFETIME_DIVISOR = 10;

    private String loaded = "";
    private @Nullable X509Certificate served;

    /// Called by one thread at a time. It connects only after the server has loaded its files.
    List<Problem> check(ServerSettings settings, KeptSession sql, Logins logins, Instant now)
            throws SQLException, IOException, GeneralSecurityException {
        Map<String, X509Certificate> all = new TreeMap<>();
        String loadTime =
                sql.one("SELECT pg_conf_load_time()::text WHERE current_setting('ssl') = 'on'");
        ServerAddress address = logins.localAddress(false);
        if (loadTime != null && !address.host().startsWith("/")) {
            if (served == null || !loadTime.equals(loaded)) {
                served = ServedCertificate.of(address);
                loaded = loadTime;
            }
            all.put("the certificate that PostgreSQL presents", served);
        }
        for (Credentials role :
                List.of(settings.superuser, settings.replication, settings.rewind)) {
            String own = role.tls().get("sslcert");
            read(own)
                    .findFirst()
                    .ifPresent(found -> all.put("the client certificate in " + own, found));
            // A bundle may keep authorities that are no longer used.
            String roots = role.tls().get("sslrootcert");
            read(roots)
                    .max(Comparator.comparing(CertificateExpiry::end))
                    .ifPresent(found -> all.put("the newest root certificate in " + roots, found));
        }
        return all.entrySet().stream()
                .flatMap(entry -> problem(entry.getKey(), entry.getValue(), now).stream())
                .toList();
    }

    /// A file that cannot be used shows in the login that needs it.
    private static Stream<X509Certificate> read(@Nullable String file) {
        if (file == null) {
            return Stream.empty();
        }
        try (InputStream in = new ByteArrayInputStream(Input.bytes(Path.of(file)))) {
            return CertificateFactory.getInstance("X.509").generateCertificates(in).stream()
                    .map(X509Certificate.class::cast);
        } catch (IOException | GeneralSecurityException e) {
            return Stream.empty();
        }
    }

    private static Instant end(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant();
    }

    private static Optional<Problem> problem(
            String what, X509Certificate certificate, Instant now) {
        Instant end = end(certificate);
        String remedy = "renew it, then run tamadactl reload";
        if (now.isAfter(end)) {
            return Optional.of(
                    AlarmCode.CERTIFICATE_EXPIRED.problem(
                            what
                                    + " expired at "
                                    + end
                                    + ", so new connections that verify it fail",
                            remedy));
        }
        Duration part =
                Duration.between(certificate.getNotBefore().toInstant(), end)
                        .dividedBy(LIFETIME_DIVISOR);
        return now.plus(NOTICE).isAfter(end) && now.plus(part).isAfter(end)
                ? Optional.of(EXPIRING.problem(what + " expires at " + end, remedy))
                : Optional.empty();
    }
}
