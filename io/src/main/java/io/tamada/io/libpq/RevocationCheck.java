package io.tamada.io.libpq;

import io.tamada.ha.limits.Input;
import io.tamada.io.file.InputReader;
import io.tamada.io.tls.PemFiles;
import io.tamada.io.tls.RevocationLists;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.X509TrustManager;

/// Rejects a server whose certificate is on one of the user's revocation lists.
record RevocationCheck(X509TrustManager trust, List<Path> files) implements X509TrustManager {

    /// Returns `sslcrl` and the hashed names in `sslcrldir`, as far as they are readable.
    ///
    /// @throws InputReader.Refused if one is too large; without it a revoked server would be
    ///   trusted
    static List<Path> find(String file, String directory) throws IOException {
        List<Path> files = new ArrayList<>(List.of(Path.of(file)));
        if (!directory.isEmpty() && Files.isDirectory(Path.of(directory))) {
            try (Stream<Path> entries = Files.list(Path.of(directory))) {
                entries.filter(path -> path.toString().matches(".*\\.r\\d+")).forEach(files::add);
            }
        }
        files.removeIf(path -> !Files.isRegularFile(path) || !Files.isReadable(path));
        for (Path list : files) {
            if (list.toFile().length() > Input.BYTES_MAX) {
                throw new InputReader.Refused(
                        "the revocation list %s is too large; the limit is %d bytes"
                                .formatted(list, Input.BYTES_MAX));
            }
        }
        return files;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        trust.checkServerTrusted(chain, type);
        for (X509Certificate certificate : chain) {
            if (isRevoked(certificate, List.of(trust.getAcceptedIssuers()))) {
                throw new CertificateException(
                        "the certificate of "
                                + certificate.getSubjectX500Principal()
                                + " is revoked");
            }
        }
    }

    /// Whether a certificate or its CA is revoked. The CA is looked up among the trusted ones,
    /// because the server need not send it. A CA can have several certificates for one key, and is
    /// valid if any of them is not revoked.
    private boolean isRevoked(X509Certificate certificate, List<X509Certificate> trusted) {
        if (files.stream().anyMatch(file -> RevocationLists.isRevokedByFile(file, certificate))) {
            return true;
        }
        List<X509Certificate> issuers =
                trusted.stream().filter(ca -> PemFiles.hasSigned(ca, certificate)).toList();
        List<X509Certificate> others =
                trusted.stream().filter(ca -> !issuers.contains(ca)).toList();
        return !issuers.isEmpty() && issuers.stream().allMatch(ca -> isRevoked(ca, others));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        trust.checkClientTrusted(chain, type);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return trust.getAcceptedIssuers();
    }
}
