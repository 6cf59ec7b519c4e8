package io.tamada.node.doctor;

import io.tamada.configuration.LocalConfiguration;
import io.tamada.ha.model.Finding;
import io.tamada.io.tls.CertificateExpiry;
import io.tamada.io.tls.PemFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Warns before certificates expire. It checks those of the REST API, of the requests to other
/// members and of the DCS, and their CAs.
final class CertificateCheck implements HostCheck {

    /// The last usable content of each file, which is what the agent's connections use.
    private final Map<Path, List<X509Certificate>> loaded = new HashMap<>();

    @Override
    public Due due() {
        return Due.PERIODICALLY;
    }

    @Override
    public List<Finding> run(DiagnosticContext context) {
        LocalConfiguration local = context.local();
        CertificateExpiry all = new CertificateExpiry();
        Map<Path, List<X509Certificate>> authorities = new LinkedHashMap<>();
        List<TlsFiles> configured = TlsFiles.all(local);
        boolean https = configured.getFirst().certificate() != null;
        for (TlsFiles files : configured) {
            if (!https && !files.section().equals(local.dcsSection())) {
                continue;
            }
            Path own = files.certificate();
            if (own != null) {
                List<X509Certificate> chain = certificates(own, files.key(), files.password());
                all.addChain("the certificate in " + own, chain);
            }
            if (files.ca() != null) {
                authorities.put(files.ca(), certificates(files.ca(), null, null));
            }
        }
        authorities.forEach((file, bundle) -> all.addAuthorities(file.toString(), bundle));
        return all.findings(context.time().wall());
    }

    /// Reads the certificates in a file, or returns the previous ones if the file is unusable or
    /// does not match its key.
    ///
    /// @param key null for a file of CAs
    private List<X509Certificate> certificates(
            Path file, @Nullable Path key, @Nullable String password) {
        try {
            List<X509Certificate> found =
                    PemFiles.certificates(file).stream().map(X509Certificate.class::cast).toList();
            if (key == null
                    || !loaded.containsKey(file)
                    || found.equals(loaded.get(file))
                    || PemFiles.matchesCertificate(
                            PemFiles.privateKey(key, password), found.getFirst())) {
                loaded.put(file, found);
            }
        } catch (IOException _) {
            // The component that uses the file reports the error, and also keeps the previous
            // certificates.
        }
        return loaded.getOrDefault(file, List.of());
    }
}
