package io.tamada.node.doctor;

import io.tamada.dcs.tls.PemFiles;
import io.tamada.ha.model.internal.Errors;
import io.tamada.node.internal.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// Checks that certificates and keys exist, match, and are valid.
final class TlsCheck implements Check {

    private static final String NAME = "tls";
    private static final Duration SOON = Duration.ofDays(30);

    /// Short-lived certificates are renewed automatically and closer to their expiry, so the
    /// warning period is at most this fraction of the lifetime.
    private static final int LIFETIME_DIVISOR = 5;

    @Override
    public List<Diagnosis> examine(DiagnosticContext context) {
        List<Diagnosis> found = new ArrayList<>();
        TlsFiles.all(context.local().storeSection()).forEach(files -> check(context, files, found));
        return found;
    }

    private static void check(DiagnosticContext context, TlsFiles files, List<Diagnosis> found) {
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
        String location = context.named(files.section(), keySetting);
        try {
            PrivateKey secret =
                    PemFiles.privateKey(
                            Path.of(key), context.text(files.section(), files.password()));
            if (!chain.isEmpty() && !PemFiles.belongTogether(secret, chain.getFirst())) {
                found.add(
                        Diagnosis.problem(
                                NAME,
                                location
                                        + ": the key in "
                                        + key
                                        + " does not match the certificate in "
                                        + cert,
                                files.why(),
                                "specify the private key of this certificate"));
            }
            readers(location, Path.of(key), found);
        } catch (IOException e) {
            found.add(unreadable(location, Path.of(key), e, files.why()));
        }
    }

    private static Diagnosis unreadable(String location, Path file, IOException e, String why) {
        boolean absent = e instanceof java.nio.file.NoSuchFileException;
        boolean denied = e instanceof java.nio.file.AccessDeniedException;
        String problem =
                absent
                        ? file + " does not exist"
                        : denied ? file + " is not readable by this user" : Errors.text(e);
        return Diagnosis.problem(
                NAME,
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
            List<Diagnosis> found) {
        String location = context.named(files.section(), setting);
        List<X509Certificate> result = new ArrayList<>();
        try {
            for (Certificate each : PemFiles.certificates(Path.of(path))) {
                if (each instanceof X509Certificate certificate) {
                    result.add(certificate);
                    validity(
                            location, path, certificate, context.time().wall(), files.why(), found);
                }
            }
        } catch (IOException e) {
            found.add(unreadable(location, Path.of(path), e, files.why()));
        }
        return result;
    }

    private static void validity(
            String location,
            String path,
            X509Certificate certificate,
            Instant now,
            String why,
            List<Diagnosis> found) {
        Instant from = certificate.getNotBefore().toInstant();
        Instant until = certificate.getNotAfter().toInstant();
        if (now.isAfter(until)) {
            found.add(
                    Diagnosis.problem(
                            NAME,
                            location + ": the certificate in " + path + " expired at " + until,
                            why,
                            "renew the certificate"));
        } else if (now.isBefore(from)) {
            found.add(
                    Diagnosis.problem(
                            NAME,
                            location
                                    + ": the certificate in "
                                    + path
                                    + " is not valid until "
                                    + from,
                            why,
                            "check the clock of this host, or wait until the certificate is valid"));
        } else if (now.plus(soon(from, until)).isAfter(until)) {
            found.add(
                    Diagnosis.warning(
                            NAME,
                            location + ": the certificate in " + path + " expires at " + until,
                            "after it expires, " + why,
                            "renew the certificate, then reload the configuration (SIGHUP)"));
        }
    }

    private static Duration soon(Instant from, Instant until) {
        Duration part = Duration.between(from, until).dividedBy(LIFETIME_DIVISOR);
        return part.compareTo(SOON) < 0 ? part : SOON;
    }

    private static void readers(String location, Path key, List<Diagnosis> found)
            throws IOException {
        if (Files.getPosixFilePermissions(key).contains(PosixFilePermission.OTHERS_READ)) {
            found.add(
                    Diagnosis.warning(
                            NAME,
                            location + ": the private key " + key + " is world-readable",
                            "any local user can use it to impersonate this member",
                            "chmod 0600 " + key));
        }
    }
}
