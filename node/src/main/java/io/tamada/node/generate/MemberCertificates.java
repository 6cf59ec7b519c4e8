package io.tamada.node.generate;

import io.tamada.dcs.identity.HostNames;
import io.tamada.dcs.tls.PemFiles;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.time.TimeSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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

    /// Returns a new CA, and a certificate and a key for each host.
    public Map<String, String> founding(List<Host> hosts) throws InterruptedException {
        try (OpenSsl openssl = new OpenSsl(time.wall())) {
            // Two CAs are trusted together while one replaces the other, so their names differ.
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
    /// @param trusted the CA files of the cluster, as far as they are at hand
    public Map<String, String> joining(Path directory, List<Path> trusted, List<Host> hosts)
            throws InterruptedException {
        OpenSsl.Pair authority = OpenSsl.Pair.in(directory.toAbsolutePath(), CA);
        for (Path file : List.of(authority.certificate(), authority.key())) {
            if (!Files.isReadable(file)) {
                throw new IllegalArgumentException(
                        "cannot read %s; put the cluster's ca.crt and ca.key into %s, or use --no-tls and get the certificate from your own CA"
                                .formatted(file, directory));
            }
        }
        try (OpenSsl openssl = new OpenSsl(time.wall())) {
            requireUsable(authority.certificate(), trusted);
            return signed(openssl, authority, hosts);
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private void requireUsable(Path file, List<Path> trusted) throws IOException {
        Certificate authority = PemFiles.certificates(file).getFirst();
        if (authority instanceof X509Certificate x509) {
            Instant end = x509.getNotAfter().toInstant();
            if (end.isBefore(time.wall())) {
                throw new IllegalArgumentException(
                        file + " expired at " + end + "; renew the cluster's certificates first");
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

    /// The agent and local health checks connect to `localhost`.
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
