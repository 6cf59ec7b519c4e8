package io.tamada.dcs.zookeeper;

import io.tamada.dcs.internal.StoreSection;
import io.tamada.ha.dcs.StoreSetting;
import io.tamada.ha.dcs.StoreSetting.Kind;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.internal.Values;
import io.tamada.io.host.UrlHost;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// A validated `exhibitor` section.
///
/// @param hosts in URL form, with IPv6 addresses in brackets
/// @param interval the poll interval
record ExhibitorSettings(List<String> hosts, int port, Duration interval) {

    static final String SECTION = "exhibitor";
    private static final long INTERVAL = 300;

    static final List<StoreSetting> DESCRIBED = described();

    ExhibitorSettings {
        hosts = List.copyOf(hosts);
    }

    private static List<StoreSetting> described() {
        List<StoreSetting> all =
                new ArrayList<>(
                        List.of(
                                StoreSetting.of("hosts", Kind.LIST, "List of Exhibitor hosts.")
                                        .asRequired(),
                                StoreSetting.of(
                                                "port",
                                                Kind.PORT,
                                                "Port of the Exhibitor REST API.")
                                        .asRequired(),
                                StoreSetting.of(
                                                "poll_interval",
                                                Kind.SECONDS,
                                                "Interval at which the list of ZooKeeper servers is refreshed from Exhibitor.")
                                        .or(Long.toString(INTERVAL))));
        SectionSettings.DESCRIBED.stream()
                .filter(setting -> !setting.name().equals("hosts"))
                .forEach(all::add);
        return List.copyOf(all);
    }

    /// Reads a section.
    ///
    /// @throws IllegalArgumentException for an invalid setting, with its name, its value and the
    ///   allowed values
    static ExhibitorSettings of(ConfigDocument settings) {
        StoreSection section = new StoreSection(SECTION, settings);
        List<String> hosts =
                section.list("hosts").stream().map(text -> host(section, text)).toList();
        if (hosts.isEmpty()) {
            throw section.invalidSetting(
                    "hosts", "is missing; specify at least one Exhibitor host");
        }
        if (section.at("port") == null) {
            throw section.invalidSetting("port", "is missing");
        }
        return new ExhibitorSettings(hosts, section.port("port", 0), interval(section));
    }

    private static Duration interval(StoreSection section) {
        Object given = section.at("poll_interval");
        if (given == null) {
            return Duration.ofSeconds(INTERVAL);
        }
        long seconds = Values.seconds(given).orElse(0);
        if (seconds < 1) {
            throw section.invalidSetting(
                    "poll_interval",
                    "'" + given + "' is not a valid number of seconds (at least 1)");
        }
        return Duration.ofSeconds(seconds);
    }

    private static String host(StoreSection section, String text) {
        String host = bracketed(text);
        try {
            UrlHost urlHost = UrlHost.of(new URI("http://" + host));
            if (urlHost != null && urlHost.port() < 0) {
                return host;
            }
        } catch (URISyntaxException _) {
            // Reported below.
        }
        throw section.invalidSetting(
                "hosts",
                "'" + text + "' is not a valid host; specify the port in the port setting");
    }

    /// Encloses an IPv6 address in brackets.
    static String bracketed(String host) {
        boolean bare = !host.startsWith("[") && host.indexOf(':') != host.lastIndexOf(':');
        return bare ? "[" + host + "]" : host;
    }
}
