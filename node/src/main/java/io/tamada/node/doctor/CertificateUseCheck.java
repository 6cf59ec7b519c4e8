package io.tamada.node.doctor;

import io.tamada.configuration.HostPort;
import io.tamada.configuration.LocalConfiguration;
import io.tamada.ha.model.Alarm.Severity;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Finding;
import io.tamada.io.host.CertificateScope;
import io.tamada.io.host.CertificateScope.Purpose;
import io.tamada.io.tls.PemFiles;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/// Checks that each certificate has the extended key usage and the host name that its setting
/// needs.
///
/// These findings never prevent a start, because the agent rarely knows whether the other side
/// verifies them.
final class CertificateUseCheck implements HostCheck {

    private static final List<String> ROLES = List.of("superuser", "replication", "rewind");
    private static final String SERVER_FILE = "postgresql.parameters.ssl_cert_file";

    @Override
    public Due due() {
        return Due.ON_LOAD;
    }

    @Override
    public List<Finding> run(DiagnosticContext context) {
        LocalConfiguration local = context.local();
        var effective = ConfigDocument.of(Map.of("postgresql", context.postgresql().root()));
        Review review = new Review(local.document().patched(effective), new CheckReport("tls"));
        checkDcs(local, review);
        String unreachable = "tamadactl and other clients that verify it cannot reach this member";
        review.checkPurpose("restapi.certfile", Purpose.SERVER, Severity.WARNING, unreachable);
        review.checkHostName(
                "restapi.certfile",
                "restapi.connect_address",
                CertificateScope::covers,
                "tamadactl and other clients that verify that name reject the connection");
        review.checkPurpose(
                "ctl.certfile",
                Purpose.CLIENT,
                Severity.WARNING,
                "members with restapi.verify_client reject this member and its tamadactl");
        checkPostgres(review);
        return review.report().findings();
    }

    /// Checks the certificate for the DCS, which is set by `cert` or `certfile`, depending on the
    /// DCS. The embedded DCS always verifies both the client and the server.
    private static void checkDcs(LocalConfiguration local, Review review) {
        String section = local.dcsSection();
        review.checkPurpose(
                section + ".cert",
                Purpose.CLIENT,
                Severity.WARNING,
                "a DCS that verifies client certificates rejects this member and its tamadactl");
        Severity severity = local.dcsPeers().isEmpty() ? Severity.WARNING : Severity.CRITICAL;
        review.checkPurpose(
                section + ".certfile",
                Purpose.CLIENT,
                severity,
                "the DCS rejects TLS connections from this member and its tamadactl");
        if (local.dcsListenSetting().isPresent()) {
            review.checkPurpose(
                    section + ".certfile",
                    Purpose.SERVER,
                    severity,
                    "the other members cannot connect to this DCS server with TLS");
        }
    }

    private static void checkPostgres(Review review) {
        List<String> modes = new ArrayList<>();
        for (String role : ROLES) {
            String login = "postgresql.authentication." + role;
            review.checkPurpose(
                    login + ".sslcert",
                    Purpose.CLIENT,
                    Severity.WARNING,
                    "a server that verifies client certificates rejects this login");
            modes.add(Objects.toString(review.text(login + ".sslmode")));
        }
        String unverified = "logins that verify the server's certificate fail";
        review.checkPurpose(SERVER_FILE, Purpose.SERVER, Severity.WARNING, unverified);
        if (modes.contains("verify-full")) {
            review.checkHostName(
                    SERVER_FILE,
                    "postgresql.connect_address",
                    (scope, host) -> scope.covers(host) || scope.hasName(host),
                    "logins to that name with sslmode verify-full fail");
        }
    }

    /// Collects the findings of a configuration. Settings are given by their dotted names.
    private record Review(ConfigDocument settings, CheckReport report) {

        void checkPurpose(String setting, Purpose purpose, Severity severity, String why) {
            if (read(setting).filter(scope -> !scope.allows(purpose)).isPresent()) {
                report.add(
                        severity,
                        setting,
                        "the certificate in %s lacks the extended key usage %s"
                                .formatted(text(setting), purpose),
                        why,
                        "reissue the certificate with serverAuth and clientAuth");
            }
        }

        /// Checks that a certificate includes the host name that clients connect to.
        ///
        /// @param address the name of the setting that contains that host
        void checkHostName(
                String setting,
                String address,
                BiPredicate<CertificateScope, String> accepted,
                String why) {
            String host =
                    Optional.ofNullable(text(address))
                            .flatMap(text -> HostPort.parse(text, 1))
                            .flatMap(parsed -> parsed.hosts().stream().findFirst())
                            .orElse(null);
            if (host != null
                    && read(setting).filter(scope -> !accepted.test(scope, host)).isPresent()) {
                report.add(
                        Severity.WARNING,
                        setting,
                        "the certificate in %s does not include the name %s from %s"
                                .formatted(text(setting), host, address),
                        why,
                        "reissue the certificate with that name as a subject alternative name");
            }
        }

        @Nullable String text(String setting) {
            return DiagnosticContext.text(settings, setting.split("\\.", -1));
        }

        /// Returns empty if the file is unusable. The component that loads the file reports that.
        private Optional<CertificateScope> read(String setting) {
            String file = text(setting);
            if (file == null || file.isBlank()) {
                return Optional.empty();
            }
            try {
                String base = setting.equals(SERVER_FILE) ? text("postgresql.data_dir") : null;
                return PemFiles.scope(Path.of(Objects.toString(base, "")).resolve(file));
            } catch (InvalidPathException _) {
                return Optional.empty();
            }
        }
    }
}
