package io.tamada.node.generate;

import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.time.TimeSource;
import io.tamada.io.host.HostNames;
import io.tamada.io.tls.PemFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Issues the certificates of members. The results are file contents by file names.
///
/// A failure is an [IllegalArgumentException] that says what to do.
public record MemberCertificates(TimeSource time) {

    private static final String CA = "ca";

    private static final String AUTHORITY =
            """
            basicConstraints = critical, CA:TRUE, pathlen:0
            keyUsage = critical, keyCertSign, cRLSign
            """;

    private static final String MEMBER =
            """
            basicConstraints = critical, CA:FALSE
            keyUsage = critical, digitalSignature
            extendedKeyUsage = serverAuth, clientAuth
            authorityKeyIdentifier = keyid
            """;

    /// The common name in a distinguished name of RFC 2253, with its escapes.
    private static final Pattern COMMON_NAME =
            Pattern.compile("(?:^|[,+])CN=((?:\\\\.|[^,+\\\\])+)");

    /// The types of alternative names, by their numbers in RFC 5280.
    private static final Map<Object, String> NAME_TYPES = Map.of(2, "DNS", 7, "IP");

    /// Returns a new CA, and a certificate and a key for each host.
    public Map<String, String> forNewCluster(List<Host> hosts) throws InterruptedException {
        try (OpenSsl openssl = new OpenSsl(time.wall())) {
            // The name has a random part, because two CAs are trusted at once while one replaces
            // the other.
            OpenSsl.Pair authority =
                    openssl.issue(CA, "Tamada CA " + OpenSsl.randomHex(4), AUTHORITY, null);
            Map<String, String> files = signed(openssl, authority, hosts);
            add(files, CA, authority);
            return files;
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /// Returns a certificate and a key for each host, signed by the CA in a directory.
    ///
    /// @param trusted those CA files of the cluster that are available on this host
    public Map<String, String> forNewMembers(Path directory, List<Path> trusted, List<Host> hosts)
            throws InterruptedException {
        OpenSsl.Pair authority =
                authorityIn(directory, "use --no-tls and get the certificate from your own CA");
        try (OpenSsl openssl = new OpenSsl(time.wall())) {
            requireUsable(authority.certificate(), trusted);
            return signed(openssl, authority, hosts);
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /// Returns a new certificate and key for each member's certificate in a directory, with the
    /// same common name and alternative names, signed by the CA in that directory.
    public Map<String, String> renewed(Path directory) throws InterruptedException {
        OpenSsl.Pair authority = authorityIn(directory, "get new certificates from your own CA");
        try (OpenSsl openssl = new OpenSsl(time.wall());
                Stream<Path> entries = Files.list(directory)) {
            requireUsable(authority.certificate(), List.of());
            X509Certificate issuer = certificate(authority.certificate());
            Map<String, String> files = new LinkedHashMap<>();
            for (Path file :
                    entries.filter(each -> each.toString().endsWith(".crt")).sorted().toList()) {
                X509Certificate old = certificate(file);
                if (!old.equals(issuer)) {
                    requireSigned(file, old, issuer);
                    String name = file.getFileName().toString().replaceFirst("\\.crt$", "");
                    String extensions = MEMBER + alternativeNames(old);
                    add(
                            files,
                            name,
                            openssl.issue(name, commonName(old, name), extensions, authority));
                }
            }
            if (files.isEmpty()) {
                throw new IllegalArgumentException(
                        "%s has no certificate of a member; copy each member's /etc/tamada/node.crt there, as NAME.crt"
                                .formatted(directory));
            }
            return files;
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /// Returns a warning if the CA in a directory expires within a year. The certificates that it
    /// has signed are rejected after that, even if they have not expired themselves.
    public Optional<String> expiryWarning(Path directory) throws IOException {
        Path file = OpenSsl.Pair.in(directory, CA).certificate();
        Instant end = certificate(file).getNotAfter().toInstant();
        return end.isAfter(time.wall().plus(Duration.ofDays(365)))
                ? Optional.empty()
                : Optional.of(
                        "%s expires at %s, and the new certificates with it; change the CA as docs/security.md describes"
                                .formatted(file, end));
    }

    /// Returns the CA's certificate and key in a directory, and fails if either is unreadable.
    ///
    /// @param alternative what a user without the CA's key can do
    private static OpenSsl.Pair authorityIn(Path directory, String alternative) {
        OpenSsl.Pair authority = OpenSsl.Pair.in(directory.toAbsolutePath(), CA);
        for (Path file : List.of(authority.certificate(), authority.key())) {
            if (!Files.isReadable(file)) {
                throw new IllegalArgumentException(
                        "cannot read %s; put the cluster's ca.crt and ca.key into %s, or %s"
                                .formatted(file, directory, alternative));
            }
        }
        return authority;
    }

    private static X509Certificate certificate(Path file) throws IOException {
        return (X509Certificate) PemFiles.certificates(file).getFirst();
    }

    /// Checks that this CA has signed the old certificate. The members would not trust a
    /// certificate from the CA of another cluster.
    private static void requireSigned(Path file, X509Certificate member, X509Certificate issuer) {
        try {
            member.verify(issuer.getPublicKey());
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException(
                    file
                            + " was not signed by the ca.crt beside it; use the directory with the cluster's CA",
                    e);
        }
    }

    /// Returns the common name, escaped for `openssl -subj`.
    private static String commonName(X509Certificate certificate, String otherwise) {
        Matcher name = COMMON_NAME.matcher(certificate.getSubjectX500Principal().getName());
        return name.find() ? name.group(1).replace("/", "\\/") : otherwise;
    }

    /// Returns the line of `x509v3_config` for the host names and addresses in a certificate.
    private static String alternativeNames(X509Certificate certificate) throws IOException {
        try {
            String names =
                    Stream.ofNullable(certificate.getSubjectAlternativeNames())
                            .flatMap(Collection::stream)
                            .filter(name -> NAME_TYPES.containsKey(name.get(0)))
                            .map(name -> NAME_TYPES.get(name.get(0)) + ":" + name.get(1))
                            .collect(Collectors.joining(", "));
            return names.isEmpty() ? "" : "subjectAltName = " + names + "\n";
        } catch (CertificateParsingException e) {
            throw new IOException(e);
        }
    }

    private void requireUsable(Path file, List<Path> trusted) throws IOException {
        Certificate authority = PemFiles.certificates(file).getFirst();
        if (authority instanceof X509Certificate x509) {
            Instant end = x509.getNotAfter().toInstant();
            if (end.isBefore(time.wall())) {
                throw new IllegalArgumentException(
                        file
                                + " expired at "
                                + end
                                + "; change the cluster's CA first, as docs/security.md describes");
            }
        }
        for (Path bundle : trusted) {
            if (!PemFiles.certificates(bundle).contains(authority)) {
                throw new IllegalArgumentException(
                        "%s is not the CA that the member trusts in %s; use the directory with the cluster's ca.crt and ca.key"
                                .formatted(file, bundle));
            }
        }
    }

    private static Map<String, String> signed(
            OpenSsl openssl, OpenSsl.Pair authority, List<Host> hosts)
            throws IOException, InterruptedException {
        Map<String, String> files = new LinkedHashMap<>();
        for (Host host : hosts) {
            if (host.name().equalsIgnoreCase(CA)) {
                throw new IllegalArgumentException(
                        "ca.crt and ca.key are the files of the CA; choose another name for the member "
                                + host.name());
            }
            String extensions = MEMBER + "subjectAltName = " + alternativeNames(host) + "\n";
            add(files, host.name(), openssl.issue(host.name(), host.name(), extensions, authority));
        }
        return files;
    }

    /// Returns the subject alternative names of a host. They include `localhost`, because the agent
    /// and local health checks connect to it.
    private static String alternativeNames(Host host) {
        return Stream.of(host.address(), "localhost", "127.0.0.1", "::1")
                .distinct()
                .map(each ->
                        HostNames.isAddress(each)
                                ? "IP:" + each
                                : "DNS:" + each.replaceFirst("\\.$", ""))
                .collect(Collectors.joining(", "));
    }

    private static void add(Map<String, String> files, String name, OpenSsl.Pair pair)
            throws IOException {
        files.put(name + ".crt", Files.readString(pair.certificate()));
        files.put(name + ".key", Files.readString(pair.key()));
    }

    private static IllegalArgumentException failure(IOException e) {
        return new IllegalArgumentException(
                "cannot make the certificates, so nothing was written: " + Errors.text(e), e);
    }
}
