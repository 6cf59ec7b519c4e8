package io.tamada.io.host;

import java.net.InetAddress;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The purposes and the hosts that a certificate is valid for.
public record CertificateScope(X509Certificate certificate) {

    private static final String ANY_PURPOSE = "2.5.29.37.0";
    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;
    private static final Pattern COMMON_NAME = Pattern.compile("(?:^|,)CN=([^,]+)");

    /// An extended key usage. Its text is OpenSSL's name for it.
    public enum Purpose {
        SERVER("serverAuth", "1.3.6.1.5.5.7.3.1"),
        CLIENT("clientAuth", "1.3.6.1.5.5.7.3.2");

        private final String text;
        private final String identifier;

        Purpose(String text, String identifier) {
            this.text = text;
            this.identifier = identifier;
        }

        @Override
        public String toString() {
            return text;
        }
    }

    /// A certificate that lists no purposes is valid for all.
    public boolean allows(Purpose purpose) {
        try {
            List<String> listed = certificate.getExtendedKeyUsage();
            return listed == null
                    || listed.contains(purpose.identifier)
                    || listed.contains(ANY_PURPOSE);
        } catch (CertificateParsingException _) {
            return false;
        }
    }

    /// Returns the DNS names and IP addresses among the subject alternative names.
    public List<String> hosts() {
        return Stream.concat(alternatives(DNS_NAME).stream(), alternatives(IP_ADDRESS).stream())
                .toList();
    }

    /// Whether an HTTPS client accepts the certificate for this name or IP address.
    public boolean covers(String host) {
        if (!HostNames.isAddress(host)) {
            return hasName(host);
        }
        try {
            return alternatives(IP_ADDRESS).contains(InetAddress.ofLiteral(host).getHostAddress());
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    /// Whether a DNS name matches, or the common name if there is none. libpq also compares an IP
    /// address with these.
    public boolean hasName(String host) {
        List<String> names = alternatives(DNS_NAME);
        Stream<String> candidates =
                names.isEmpty()
                        ? COMMON_NAME
                                .matcher(certificate.getSubjectX500Principal().getName())
                                .results()
                                .map(found -> found.group(1))
                        : names.stream();
        String wanted = normalized(host);
        String wildcard = wanted.replaceFirst("^[^.]+\\.", "*.");
        return candidates
                .map(CertificateScope::normalized)
                .anyMatch(name -> name.equals(wanted) || name.equals(wildcard));
    }

    private static String normalized(String name) {
        return name.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
    }

    private List<String> alternatives(int type) {
        try {
            Collection<List<?>> all = certificate.getSubjectAlternativeNames();
            return all == null
                    ? List.of()
                    : all.stream()
                            .filter(name -> name.getFirst().equals(type))
                            .map(name -> String.valueOf(name.get(1)))
                            .toList();
        } catch (CertificateParsingException _) {
            return List.of();
        }
    }
}
