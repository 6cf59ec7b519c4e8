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
import java.util.Optional;
import java.util.stream.Stream;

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
        try {
            RestSettings settings = RestSettings.of(section);
            PeerSettings peers = PeerSettings.of(local.document().section("ctl"), section);
            return Stream.concat(
                            checkAccessControl(settings).stream(),
                            checkCertificateTrust(settings, peers).stream())
                    .toList();
        } catch (IllegalArgumentException _) {
            // The validation reports it.
            return List.of();
        }
    }

    private static Optional<Finding> checkAccessControl(RestSettings settings) {
        String host = settings.listen().host();
        boolean exposed = host.isEmpty() || !HostNames.isLoopback(host);
        return exposed && settings.admitsOnlyMembers()
                ? Optional.of(
                        Topic.REST.finding(
                                Severity.WARNING,
                                "restapi.listen",
                                "the REST API has no password, client certificates or allowlist",
                                "it refuses commands and GET /config from every host that is not a member's",
                                "set restapi.authentication, restapi.verify_client or restapi.allowlist"))
                : Optional.empty();
    }

    /// Checks this member's certificate against its own trusted CAs, assuming that the other
    /// members trust the same CAs.
    private static Optional<Finding> checkCertificateTrust(
            RestSettings settings, PeerSettings peers) {
        RestSettings.Tls tls = settings.tls();
        if (tls == null || peers.verification() == PeerSettings.Verification.NONE) {
            return Optional.empty();
        }
        try {
            // Dates are ignored, because expiry has its own alarm. `UNKNOWN` is the key exchange
            // name that applies to TLS 1.3.
            TlsManagers.ignoringDates(peers.cafile())
                    .checkServerTrusted(
                            PemFiles.certificates(tls.certfile()).toArray(X509Certificate[]::new),
                            "UNKNOWN");
            return Optional.empty();
        } catch (IOException _) {
            // The component that loads the file reports the error.
            return Optional.empty();
        } catch (CertificateException _) {
            return Optional.of(
                    Topic.REST.finding(
                            Severity.WARNING,
                            "restapi.certfile",
                            "the certificate in %s is not a valid server certificate of a CA in %s"
                                    .formatted(
                                            tls.certfile(),
                                            Objects.toString(peers.cafile(), "Java's trust store")),
                            "members with these settings cannot reach this one, which can prevent a failover",
                            "set ctl.cacert to the CAs of all members' certificates, or replace the certificate"));
        }
    }
}
