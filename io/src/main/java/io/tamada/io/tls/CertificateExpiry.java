package io.tamada.io.tls;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Collects certificates, and raises the alarms for those that expire. Open connections outlive a
/// certificate, so nothing else shows an expiry until a failover needs new ones.
public final class CertificateExpiry {

    private static final AlarmCode EXPIRING =
            AlarmCode.warning("certificate_expiring", "Certificate expires");
    private static final Duration NOTICE = Duration.ofDays(14);

    /// Short-lived certificates are renewed close to their expiry, so the notice is at most this
    /// fraction of the lifetime.
    private static final int LIFETIME_DIVISOR = 10;

    private final Map<X509Certificate, String> descriptions = new LinkedHashMap<>();

    /// Adds a certificate and the intermediate ones that follow it.
    ///
    /// @param what describes the first, as in `the certificate in FILE`
    public void addChain(String what, List<X509Certificate> chain) {
        for (int i = 0; i < chain.size(); i++) {
            descriptions.putIfAbsent(chain.get(i), i == 0 ? what : "a CA in the chain of " + what);
        }
    }

    /// Adds the CAs of a file that the certificates added so far depend on, because a file may keep
    /// CAs that are no longer used. If it has none of those, adds the CA that expires last.
    public void addAuthorities(String file, List<X509Certificate> bundle) {
        List<X509Certificate> used = new ArrayList<>();
        List<X509Certificate> signed = new ArrayList<>(descriptions.keySet());
        while (!signed.isEmpty()) {
            X509Certificate next = signed.removeLast();
            newest(bundle.stream().filter(ca -> PemFiles.hasSigned(ca, next)).toList())
                    .filter(ca -> !used.contains(ca))
                    .ifPresent(ca -> {
                        used.add(ca);
                        signed.add(ca);
                    });
        }
        if (used.isEmpty()) {
            newest(bundle).ifPresent(used::add);
        }
        used.forEach(ca -> descriptions.putIfAbsent(ca, "a CA certificate in " + file));
    }

    private static Optional<X509Certificate> newest(List<X509Certificate> certificates) {
        return certificates.stream().max(Comparator.comparing(CertificateExpiry::end));
    }

    /// Returns the end of a certificate's validity.
    public static Instant end(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant();
    }

    /// Returns an alarm for each certificate that has expired, or expires soon.
    public List<Finding> findings(Instant now) {
        List<Finding> found = new ArrayList<>();
        String remedy = "renew it, then run tamadactl reload";
        descriptions.forEach((certificate, what) -> {
            Instant end = end(certificate);
            Duration lifetime = Duration.between(certificate.getNotBefore().toInstant(), end);
            Duration part = lifetime.dividedBy(LIFETIME_DIVISOR);
            if (now.isAfter(end)) {
                String message =
                        what + " expired at " + end + ", so new connections that verify it fail";
                found.add(AlarmCode.CERTIFICATE_EXPIRED.finding(message, remedy));
            } else if (now.plus(NOTICE).isAfter(end) && now.plus(part).isAfter(end)) {
                found.add(EXPIRING.finding(what + " expires at " + end, remedy));
            }
        });
        return found;
    }
}
