package io.tamada.dcs.etcd;

import io.tamada.dcs.internal.StoreSection;
import io.tamada.ha.dcs.StoreSetting;
import io.tamada.ha.dcs.StoreSetting.Kind;
import io.tamada.ha.dcs.StoreUrl;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.internal.Errors;
import io.tamada.io.tls.NameCheck;
import io.tamada.io.tls.PemTls;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A validated `etcd` or `etcd3` section.
///
/// @param endpoints the configured servers; at least one, unless there are records
/// @param records the DNS SRV records that list the servers; null if the servers are configured
/// @param discovers whether other servers are discovered from the member list
/// @param tls null without TLS; with records, used if they require TLS
/// @param login null for none
record EtcdSettings(
        List<Endpoint> endpoints,
        @Nullable ServiceRecords records,
        boolean discovers,
        @Nullable PemTls tls,
        @Nullable Login login) {

    static final StoreSetting USE_PROXIES =
            StoreSetting.of(
                            "use_proxies",
                            Kind.FLAG,
                            "Whether the configured servers are proxies. Disables discovery of other servers.")
                    .or("false");

    private static final StoreSetting VERIFY =
            StoreSetting.of(
                            "verify",
                            Kind.FLAG,
                            "Whether the servers' certificates are verified. Without that, anyone on the network can pose as the DCS.")
                    .or("true");

    private static final StoreSetting VERIFY_HOSTNAME =
            StoreSetting.of(
                            "verify_hostname",
                            Kind.FLAG,
                            "Whether a server's certificate must name its host. If not, only the chain is verified.")
                    .or("true");

    private static final StoreSetting COMMON_NAME =
            StoreSetting.of(
                    "hostname_checks_common_name",
                    Kind.FLAG,
                    "Whether the Common Name of a certificate without DNS or IP alternative names can match the host name. If unset, it can unless there is a DNS alternative name.");

    /// The settings, for validation and documentation.
    static final List<StoreSetting> DESCRIBED =
            List.of(
                    StoreSetting.of("hosts", Kind.LIST, "List of etcd servers, each as host:port.")
                            .asReloadable(),
                    StoreSetting.of("host", Kind.TEXT, "A single etcd server, as host:port.")
                            .asReloadable(),
                    StoreSetting.of(
                                    "port",
                                    Kind.PORT,
                                    "Port for servers that are specified without one.")
                            .or(Integer.toString(Endpoint.DEFAULT_PORT))
                            .asReloadable(),
                    StoreSetting.of(
                                    "url",
                                    Kind.TEXT,
                                    "A single etcd server, as http://host:port or https://host:port.")
                            .asReloadable(),
                    StoreSetting.of(
                            "srv",
                            Kind.TEXT,
                            "Domain whose DNS SRV records list the etcd servers. Overrides hosts and host."),
                    StoreSetting.of(
                            "srv_suffix",
                            Kind.TEXT,
                            "Suffix appended to the SRV service name after a dash, to distinguish several etcd clusters in one domain."),
                    StoreSetting.of(
                            "proxy",
                            Kind.TEXT,
                            "URL of an etcd proxy. Disables discovery of other servers."),
                    USE_PROXIES,
                    StoreSetting.choice(
                                    "protocol",
                                    List.of("http", "https"),
                                    "Protocol for servers that are not specified as a URL.")
                            .or("http"),
                    StoreSetting.of(
                            "cacert",
                            Kind.TEXT,
                            "CA certificate file for verifying the servers. Defaults to the Java runtime's trust store."),
                    VERIFY,
                    VERIFY_HOSTNAME,
                    COMMON_NAME,
                    StoreSetting.of("cert", Kind.TEXT, "Client certificate file in PEM format."),
                    StoreSetting.of(
                            "key", Kind.TEXT, "Client private key file in PEM format (PKCS 8)."),
                    StoreSetting.of("username", Kind.TEXT, "User name for etcd authentication.")
                            .asReloadable(),
                    StoreSetting.of("password", Kind.TEXT, "Password for etcd authentication.")
                            .asSecret()
                            .asReloadable());

    /// @param isDefaultVersion whether a URL without a scheme selects this API version
    static StoreUrl url(boolean isDefaultVersion) {
        return new StoreUrl(
                Endpoint.DEFAULT_PORT,
                "host",
                false,
                null,
                isDefaultVersion,
                Set.of("host", "hosts", "url", "proxy", "srv", "srv_suffix"));
    }

    EtcdSettings {
        endpoints = List.copyOf(endpoints);
    }

    /// Names the setting that weakens the verification of the servers; null if none does.
    @Nullable String weakenedVerification() {
        if (tls == null) {
            return null;
        }
        if (!tls.verifies()) {
            return "verify is false: the servers' certificates are not verified";
        }
        return switch (tls.names()) {
            case NONE -> "verify_hostname is false: any certificate of a trusted CA is accepted";
            case COMMON_NAME_IF_ALONE ->
                    "hostname_checks_common_name is true: a certificate needs no alternative name";
            case DEFAULT, ALTERNATIVE_NAME -> null;
        };
    }

    /// A user name and password. The password is never printed.
    record Login(String user, String password) {
        @Override
        public String toString() {
            return "Login[user=" + user + "]";
        }
    }

    /// Reads a section.
    ///
    /// @param name the section name
    /// @throws IllegalArgumentException for an invalid setting, with its name, its value and the
    ///   allowed values
    static EtcdSettings of(String name, ConfigDocument section) {
        return new Reader(new StoreSection(name, section)).settings();
    }

    private record Reader(StoreSection section) {

        EtcdSettings settings() {
            String proxy = section.text("proxy");
            String url = proxy != null ? proxy : section.text("url");
            ServiceRecords records = url == null ? records() : null;
            List<Endpoint> endpoints =
                    records != null
                            ? List.of()
                            : url == null
                                    ? hosts()
                                    : List.of(endpoint(proxy == null ? "url" : "proxy", url));
            return new EtcdSettings(
                    endpoints,
                    records,
                    proxy == null && !section.flagOf(USE_PROXIES),
                    records == null ? tls(url) : tls(),
                    login(url));
        }

        private @Nullable ServiceRecords records() {
            String domain = section.text("srv");
            for (String other : List.of("discovery_srv", "srv_domain")) {
                domain = domain == null ? section.text(other) : domain;
            }
            return domain == null
                    ? null
                    : new ServiceRecords(domain, section.text("srv_suffix"), null);
        }

        private List<Endpoint> hosts() {
            List<Endpoint> found = new ArrayList<>();
            String key = section.at("hosts") == null ? "host" : "hosts";
            for (String part : section.list(key)) {
                String text = part.replaceAll("^['\"]|(['\"]$)", "");
                if (!text.isEmpty()) {
                    found.add(endpoint(key, text));
                }
            }
            if (found.isEmpty()) {
                throw section.invalidSetting(
                        "hosts", "is missing; set hosts, host, url, proxy or srv");
            }
            return found;
        }

        private Endpoint endpoint(String key, String text) {
            int defaultPort = section.port("port", Endpoint.DEFAULT_PORT);
            try {
                return text.contains("://")
                        ? Endpoint.ofUrl(text, Endpoint.DEFAULT_PORT)
                        : Endpoint.parse(text, defaultPort);
            } catch (IllegalArgumentException e) {
                throw section.invalidSetting(
                        key, "'" + text.replaceAll("^(\\w+://)?.*@", "$1") + "' " + Errors.text(e));
            }
        }

        private @Nullable PemTls tls(@Nullable String url) {
            String protocol = section.text("protocol");
            boolean encrypted =
                    (url != null && url.contains("://"))
                            ? url.toLowerCase(Locale.ROOT).startsWith("https:")
                            : "https".equalsIgnoreCase(protocol);
            if (protocol != null
                    && !Set.of("http", "https").contains(protocol.toLowerCase(Locale.ROOT))) {
                throw section.invalidSetting("protocol", "'" + protocol + "' is not http or https");
            }
            return encrypted ? tls() : null;
        }

        private PemTls tls() {
            return section.tls(section.flagOf(VERIFY)).with(nameCheck());
        }

        private NameCheck nameCheck() {
            if (!section.flagOf(VERIFY_HOSTNAME)) {
                return NameCheck.NONE;
            }
            if (section.at(COMMON_NAME.name()) == null) {
                return NameCheck.DEFAULT;
            }
            return section.flagOf(COMMON_NAME)
                    ? NameCheck.COMMON_NAME_IF_ALONE
                    : NameCheck.ALTERNATIVE_NAME;
        }

        /// Credentials in the URL take precedence.
        private @Nullable Login login(@Nullable String url) {
            String user = section.verbatimText("username");
            String password = section.verbatimText("password");
            String inUrl = url == null ? null : URI.create(url).getUserInfo();
            if (inUrl != null && inUrl.indexOf(':') > 0) {
                user = inUrl.substring(0, inUrl.indexOf(':'));
                password = inUrl.substring(inUrl.indexOf(':') + 1);
            }
            if (user == null) {
                return null;
            }
            if (password == null) {
                throw section.invalidSetting("password", "is required when username is set");
            }
            return new Login(user, password);
        }
    }
}
