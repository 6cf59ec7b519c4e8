package io.tamada.node.generate;

import io.tamada.ha.model.ConfigDocument;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The settings with which a member uses its generated certificate.
public final class TlsSettings {

    /// Where a member's certificate is installed.
    public static final String CERTIFICATE = "/etc/tamada/node.crt";

    private static final String KEY = "/etc/tamada/node.key";
    private static final String CA = "/etc/tamada/ca.crt";

    private TlsSettings() {}

    /// Returns the sample with TLS for PostgreSQL, the REST API and the embedded DCS.
    ///
    /// The REST API requires its password, but no client certificate, because a browser has none.
    /// Logins to PostgreSQL verify the CA but not the host name: the CA signs only members, and
    /// libpq before version 15 ignores IP addresses among the subject alternative names.
    ///
    /// The REST API asks for its password and for no client certificate, which a browser lacks.
    /// Logins verify the CA and not the name: the CA signs only members, and libpq before version
    /// 15 ignores IP addresses among the alternative names.
    ///
    /// @param dcs the name of the sample's DCS section
    public static ConfigDocument addedTo(ConfigDocument sample, String dcs) {
        ConfigDocument file = sample;
        for (String section : List.of("restapi", dcs, "ctl")) {
            file =
                    file.with(section + (section.equals("ctl") ? ".cacert" : ".cafile"), CA)
                            .with(section + ".certfile", CERTIFICATE)
                            .with(section + ".keyfile", KEY);
        }
        for (String role : sample.section("postgresql", "authentication").root().keySet()) {
            String login = "postgresql.authentication." + role;
            file = file.with(login + ".sslmode", "verify-ca").with(login + ".sslrootcert", CA);
        }
        List<String> rules =
                MemberFiles.texts(sample.at(MemberFiles.RULES)).stream()
                        .map(TlsSettings::requiringTls)
                        .toList();
        return file.with("postgresql.parameters.ssl", "on")
                .with("postgresql.parameters.ssl_cert_file", CERTIFICATE)
                .with("postgresql.parameters.ssl_key_file", KEY)
                .with(MemberFiles.RULES, rules);
    }

    /// Changes `host` to `hostssl`, except in an entry for the loopback address, whose connections
    /// cross no network.
    private static String requiringTls(String rule) {
        return rule.contains(" 127.0.0.1/32 ") ? rule : rule.replaceFirst("^host ", "hostssl ");
    }

    /// Returns the files in which a member expects its own certificate; empty without TLS.
    public static List<String> certificates(ConfigDocument member, String dcs) {
        return files(
                member.at("restapi", "certfile"),
                member.at(dcs, "certfile"),
                member.at("postgresql", "parameters", "ssl_cert_file"));
    }

    /// Returns the files of the CAs that a member trusts to sign other members.
    public static List<String> authorities(ConfigDocument member, String dcs) {
        return files(
                member.at("restapi", "cafile"),
                member.at("ctl", "cacert"),
                member.at(dcs, "cafile"));
    }

    private static List<String> files(@Nullable Object... settings) {
        return Stream.of(settings)
                .flatMap(setting -> MemberFiles.texts(setting).stream())
                .filter(file -> !file.isBlank())
                .distinct()
                .toList();
    }
}
