package io.tamada.node.doctor;

import io.tamada.configuration.LocalConfiguration;
import io.tamada.configuration.keys.AgentKeys;
import io.tamada.ha.model.Alarm.Severity;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.internal.Values;
import io.tamada.io.tls.CertificateExpiry;
import io.tamada.io.tls.PemFiles;
import io.tamada.rest.PeerSettings;
import io.tamada.rest.RestSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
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
        Instant now = context.time().wall();
        List<TlsFiles> configured = TlsFiles.all(local);
        List<TlsFiles> ofDcs =
                configured.stream()
                        .filter(files -> files.section().equals(local.dcsSection()))
                        .toList();
        Path served = configured.getFirst().certificate();
        List<Finding> all = expiring(served == null ? ofDcs : configured, now);
        if (served == null || verifiesRestCertificates(local, isSelfSigned(served))) {
            return all;
        }
        // Only other clients may verify the REST API's certificates. An alarm would make the
        // cluster degraded, and stop every procedure that waits for a healthy one.
        List<Finding> alarms = expiring(ofDcs, now);
        List<Finding> found = new ArrayList<>(alarms);
        all.stream()
                .filter(finding -> !alarms.contains(finding))
                .forEach(finding -> found.add(finding.as(Severity.NOTE)));
        return found;
    }

    /// Whether members or `tamadactl` with this configuration verify a certificate in a request to
    /// the REST API.
    private static boolean verifiesRestCertificates(LocalConfiguration local, boolean selfSigned) {
        ConfigDocument restapi = local.document().section("restapi");
        ConfigDocument ctl = local.document().section("ctl");
        boolean insecure =
                Values.bool(ctl.at(AgentKeys.CTL_INSECURE.leaf()))
                        .orElse(AgentKeys.CTL_INSECURE.defaultValue());
        try {
            PeerSettings peers = PeerSettings.of(ctl, restapi);
            // Without a CA file, tamadactl trusts the CAs of the platform.
            boolean byCtl = !insecure && (peers.cafile() != null || !selfSigned);
            return byCtl
                    || peers.verification() != PeerSettings.Verification.NONE
                    || RestSettings.of(restapi).verifiesClients();
        } catch (IllegalArgumentException _) {
            // The validation reports the invalid setting.
            return true;
        }
    }

    private boolean isSelfSigned(Path file) {
        return loaded.getOrDefault(file, List.of()).stream()
                .limit(1)
                .anyMatch(
                        own -> own.getIssuerX500Principal().equals(own.getSubjectX500Principal()));
    }

    private List<Finding> expiring(List<TlsFiles> sections, Instant now) {
        CertificateExpiry all = new CertificateExpiry();
        Map<Path, List<X509Certificate>> authorities = new LinkedHashMap<>();
        for (TlsFiles files : sections) {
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
        return all.findings(now);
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
