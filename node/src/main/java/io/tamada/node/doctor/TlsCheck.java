package io.tamada.node.doctor;

import io.tamada.ha.model.Finding;
import io.tamada.ha.model.internal.Errors;
import io.tamada.io.tls.PemFiles;
import io.tamada.io.tls.TlsManagers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;

/// Loads the certificates and keys as the agent does. [CertificateCheck] reports their expiry.
final class TlsCheck implements HostCheck {

    @Override
    public List<Finding> run(DiagnosticContext context) {
        CheckReport report = new CheckReport("tls");
        for (TlsFiles files : TlsFiles.all(context.local())) {
            try {
                load(context, files, report);
            } catch (IOException e) {
                report.problem(
                        context.nameAndLocation(files.section()) + ": " + Errors.text(e),
                        files.why(),
                        "specify PEM files that this user can read, a key that matches the certificate, and the password of an encrypted key");
            }
        }
        return report.findings();
    }

    private static void load(DiagnosticContext context, TlsFiles files, CheckReport report)
            throws IOException {
        if (files.ca() != null) {
            var _ = TlsManagers.trustManager(files.ca());
        }
        Path certificate = files.certificate();
        Path key = files.key();
        if (certificate == null || key == null) {
            return;
        }
        var _ = TlsManagers.keyManager(certificate, key, files.password());
        for (Certificate each : PemFiles.certificates(certificate)) {
            Instant from = ((X509Certificate) each).getNotBefore().toInstant();
            if (context.time().wall().isBefore(from)) {
                report.problem(
                        "a certificate in " + certificate + " is not valid until " + from,
                        files.why(),
                        "check the clock of this host, or wait until the certificate is valid");
            }
        }
        if (Files.getPosixFilePermissions(key).contains(PosixFilePermission.OTHERS_READ)) {
            report.warning(
                    "the private key " + key + " is world-readable",
                    "any local user can use it to impersonate this member",
                    "chmod 0600 " + key);
        }
    }
}
