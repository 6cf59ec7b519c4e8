package io.tamada.node.doctor;

import io.tamada.configuration.LocalConfiguration;
import io.tamada.ha.model.Alarm.Severity;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Finding;
import io.tamada.io.host.HostNames;
import io.tamada.io.tls.PemFiles;
import io.tamada.io.tls.TlsManagers;
import io.tamada.rest.PeerSettings;
import io.tamada.rest.RestSettings;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;

/// Finds settings with which requests to the REST API fail: this member refuses commands from other
/// hosts, or the other members do not trust its certificate.
final class RestAccessCheck implements HostCheck {

    @Override
    public Due due() {
        return Due.ON_LOAD;
    }

    @Override
    public List<Finding> run(DiagnosticContext context) {
        LocalConfiguration local = context.local();
        ConfigDocument section = local.document().section("restapi");
        CheckReport report = new CheckReport("rest");
        try {
            RestSettings settings = RestSettings.of(section);
            PeerSettings peers = PeerSettings.of(local.document().section("ctl"), section);
            checkAccessControl(settings, report);
            checkCertificateTrust(settings, peers, report);
        } catch (IllegalArgumentException _) {
            // The validation reports it.
        }
        return report.findings();
    }

    private static void checkAccessControl(RestSettings settings, CheckReport report) {
        String host = settings.listen().host();
        boolean exposed = host.isEmpty() || !HostNames.isLoopback(host);
        if (exposed && settings.admitsOnlyMembers()) {
            report.add(
                    Severity.WARNING,
                    "restapi.listen",
                    "the REST API has no password, client certificates or allowlist",
                    "it refuses commands and GET /config from every host that is not a member's",
                    "set restapi.authentication, restapi.verify_client or restapi.allowlist");
        }
    }

    /// Checks this member's certificate against its own trusted CAs, assuming that the other
    /// members trust the same CAs.
    private static void checkCertificateTrust(
            RestSettings settings, PeerSettings peers, CheckReport report) {
        RestSettings.Tls tls = settings.tls();
        if (tls == null || peers.verification() == PeerSettings.Verification.NONE) {
            return;
        }
        try {
            var chain = PemFiles.certificates(tls.certfile()).toArray(X509Certificate[]::new);
            // Dates are ignored, because expiry has its own alarm. `UNKNOWN` is the key exchange
            // name that applies to TLS 1.3.
            TlsManagers.ignoringDates(peers.cafile()).checkServerTrusted(chain, "UNKNOWN");
        } catch (IOException _) {
            // The component that loads the file reports the error.
        } catch (CertificateException _) {
            String authorities = Objects.toString(peers.cafile(), "Java's trust store");
            report.add(
                    Severity.WARNING,
                    "restapi.certfile",
                    "the certificate in %s is not a valid server certificate of a CA in %s"
                            .formatted(tls.certfile(), authorities),
                    "members with these settings cannot reach this one, which can prevent a failover",
                    "set ctl.cacert to the CAs of all members' certificates, or replace the certificate");
        }
    }
}
