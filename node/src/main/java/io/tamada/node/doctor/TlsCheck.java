package io.tamada.node.doctor;

import io.tamada.ha.model.Finding;
import io.tamada.ha.model.internal.Errors;
import io.tamada.io.tls.PemFiles;
import io.tamada.node.internal.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// Checks that the files of the certificates and keys can be used. [CertificateCheck] reports their
/// expiry.
final class TlsCheck implements Check {

    @Override
    public List<Finding> examine(DiagnosticContext context) {
        List<Finding> found = new ArrayList<>();
        TlsFiles.all(context.local().dcsSection()).forEach(files -> check(context, files, found));
        return found;
    }

    private static void check(DiagnosticContext context, TlsFiles files, List<Finding> found) {
        String ca = context.text(files.section(), files.ca());
        if (ca != null && !ca.isBlank() && context.local().flag(true, files.section(), "verify")) {
            certificates(context, files, files.ca(), ca, found);
        }
        String cert = context.text(files.section(), files.cert());
        if (cert == null || cert.isBlank()) {
            return;
        }
        List<X509Certificate> chain = certificates(context, files, files.cert(), cert, found);
        String given = context.text(files.section(), files.key());
        String key = given == null || given.isBlank() ? cert : given;
        String keySetting = given == null || given.isBlank() ? files.cert() : files.key();
        String location = context.nameAndLocation(files.section(), keySetting);
        try {
            PrivateKey secret =
                    PemFiles.privateKey(
                            Path.of(key), context.text(files.section(), files.password()));
            if (!chain.isEmpty() && !PemFiles.matchesCertificate(secret, chain.getFirst())) {
                found.add(
                        Topic.TLS.problem(
                                location
                                        + ": the key in "
                                        + key
                                        + " does not match the certificate in "
                                        + cert,
                                files.why(),
                                "specify the private key of this certificate"));
            }
            checkKeyPermissions(location, Path.of(key), found);
        } catch (IOException e) {
            found.add(unreadable(location, Path.of(key), e, files.why()));
        }
    }

    private static Finding unreadable(String location, Path file, IOException e, String why) {
        boolean absent = e instanceof java.nio.file.NoSuchFileException;
        boolean denied = e instanceof java.nio.file.AccessDeniedException;
        String problem =
                absent
                        ? file + " does not exist"
                        : denied ? file + " is not readable by this user" : Errors.text(e);
        return Topic.TLS.problem(
                location + ": " + problem,
                why,
                absent || denied
                        ? "correct the path, or grant this user read access"
                        : "provide the file in PEM format, and set keyfile_password if the key is encrypted");
    }

    private static List<X509Certificate> certificates(
            DiagnosticContext context,
            TlsFiles files,
            String setting,
            String path,
            List<Finding> found) {
        String location = context.nameAndLocation(files.section(), setting);
        List<X509Certificate> result = new ArrayList<>();
        try {
            for (Certificate each : PemFiles.certificates(Path.of(path))) {
                if (each instanceof X509Certificate certificate) {
                    result.add(certificate);
                    checkNotBefore(
                            location, path, certificate, context.time().wall(), files.why(), found);
                }
            }
        } catch (IOException e) {
            found.add(unreadable(location, Path.of(path), e, files.why()));
        }
        return result;
    }

    private static void checkNotBefore(
            String location,
            String path,
            X509Certificate certificate,
            Instant now,
            String why,
            List<Finding> found) {
        Instant from = certificate.getNotBefore().toInstant();
        if (now.isBefore(from)) {
            found.add(
                    Topic.TLS.problem(
                            location
                                    + ": the certificate in "
                                    + path
                                    + " is not valid until "
                                    + from,
                            why,
                            "check the clock of this host, or wait until the certificate is valid"));
        }
    }

    private static void checkKeyPermissions(String location, Path key, List<Finding> found)
            throws IOException {
        if (Files.getPosixFilePermissions(key).contains(PosixFilePermission.OTHERS_READ)) {
            found.add(
                    Topic.TLS.warning(
                            location + ": the private key " + key + " is world-readable",
                            "any local user can use it to impersonate this member",
                            "chmod 0600 " + key));
        }
    }
}
