package io.tamada.dcs.consul;

import io.tamada.dcs.internal.StoreSection;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.io.host.UrlHost;
import io.tamada.io.tls.PemTls;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.kiwiproject.consul.option.ConsistencyMode;

/// A validated `consul` section.
///
/// @param address scheme, host and port
/// @param tls null without TLS
record ConsulSettings(
        URI address,
        @Nullable String token,
        @Nullable String datacenter,
        Consistency consistency,
        List<String> checks,
        @Nullable PemTls tls,
        Service service) {

    static final String HOST = "127.0.0.1";
    static final int PORT = 8500;

    ConsulSettings {
        checks = List.copyOf(checks);
    }

    enum Consistency {
        DEFAULT,
        CONSISTENT,
        STALE;

        /// Returns the mode for requests. Stale reads are never used, because a lease may be
        /// granted based on a read.
        ConsistencyMode mode() {
            return this == DEFAULT ? ConsistencyMode.DEFAULT : ConsistencyMode.CONSISTENT;
        }
    }

    /// The service registration settings.
    ///
    /// @param enabled whether members register a service
    record Service(
            boolean enabled, List<String> tags, String interval, @Nullable String tlsServerName) {
        Service {
            tags = List.copyOf(tags);
        }
    }

    /// Reads a section.
    ///
    /// @throws IllegalArgumentException for an invalid setting, with its name, its value and the
    ///   allowed values
    static ConsulSettings of(ConfigDocument section) {
        return new Reader(new StoreSection("consul", section)).settings();
    }

    @Override
    public String toString() {
        return "ConsulSettings[address=" + address + "]";
    }

    private record Reader(StoreSection section) {

        ConsulSettings settings() {
            URI address = address();
            return new ConsulSettings(
                    address,
                    section.text("token"),
                    section.text("dc"),
                    readConsistency("consistency", Consistency.CONSISTENT),
                    section.list("checks"),
                    address.getScheme().equals("https")
                            ? section.tls(section.flagOf(SectionSettings.VERIFY))
                            : null,
                    service());
        }

        private URI address() {
            String url = section.text("url");
            if (url != null) {
                try {
                    URI uri = new URI(url);
                    return address("url", uri.getScheme(), UrlHost.of(uri), PORT);
                } catch (URISyntaxException _) {
                    throw section.invalidSetting("url", "'" + url + "' is not a valid URL");
                }
            }
            String host = section.text("host");
            String given = host == null ? HOST : host;
            try {
                UrlHost hostAndPort = UrlHost.of(new URI("consul://" + given));
                return address(
                        "host",
                        section.textOf(SectionSettings.SCHEME),
                        hostAndPort,
                        section.port("port", PORT));
            } catch (URISyntaxException _) {
                throw section.invalidSetting(
                        "host", "'" + given + "' is not a valid host or host:port");
            }
        }

        private URI address(
                String key,
                @Nullable String scheme,
                @Nullable UrlHost hostAndPort,
                int defaultPort) {
            if (scheme == null || !scheme.matches("(?i)https?")) {
                throw section.invalidSetting(
                        key.equals("url") ? key : "scheme", "must be http or https");
            }
            if (hostAndPort == null || hostAndPort.port() > 65_535) {
                throw section.invalidSetting(
                        key, "'" + section.text(key) + "' does not contain a valid host and port");
            }
            String lower = scheme.toLowerCase(Locale.ROOT);
            String host =
                    hostAndPort.host().indexOf(':') < 0
                            ? hostAndPort.host()
                            : "[" + hostAndPort.host() + "]";
            int port = hostAndPort.port() < 0 ? defaultPort : hostAndPort.port();
            return URI.create(lower + "://" + host + ":" + port);
        }

        private Service service() {
            boolean enabled = section.flagOf(SectionSettings.REGISTER_SERVICE);
            String interval = section.textOf(SectionSettings.SERVICE_CHECK_INTERVAL);
            if (enabled && !interval.matches("([0-9]+(\\.[0-9]+)?(ms|s|m|h))++")) {
                throw section.invalidSetting(
                        "service_check_interval",
                        "'" + interval + "' is not a duration with a unit, such as 5s or 1m");
            }
            return new Service(
                    enabled,
                    section.list("service_tags"),
                    interval,
                    section.text("service_check_tls_server_name"));
        }

        private Consistency readConsistency(String key, Consistency defaultValue) {
            String text = section.text(key);
            if (text == null) {
                return defaultValue;
            }
            for (Consistency word : Consistency.values()) {
                if (word.name().equalsIgnoreCase(text)) {
                    return word;
                }
            }
            throw section.invalidSetting(key, "'" + text + "' is not default, consistent or stale");
        }
    }
}
