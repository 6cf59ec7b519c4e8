package io.tamada.node.generate;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.pg.hba.HbaRules;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.SecureRandom;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Derives the configurations of members from a sample, or from another member's.
public final class MemberFiles {
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final String SAMPLE_NETWORK = "10.0.0.0/24";

    /// A host on the command line.
    ///
    /// @param address an IP address without brackets, or a host name
    public record Host(String name, String address) {
        private static final Pattern FORM =
                Pattern.compile(
                        "(?:(\\w[\\w.-]{0,62})=)?(?:\\[?(\\p{XDigit}*:\\p{XDigit}*:[\\p{XDigit}:.]*)]?|(\\w[\\w.-]*))");

        /// Parses `[NAME=]ADDRESS`.
        ///
        /// @param defaultName null if a name is required
        public static Host parse(String text, @Nullable String defaultName) {
            Matcher host = FORM.matcher(text);
            if (!host.matches()) {
                throw new IllegalArgumentException(
                        "'"
                                + text
                                + "' is not a host; expected ADDRESS or NAME=ADDRESS, without a port");
            }
            String name = host.group(1) == null ? defaultName : host.group(1);
            if (name == null) {
                throw new IllegalArgumentException(
                        "'%s': a joining member needs a name that no other has, as in node4=%s"
                                .formatted(text, text));
            }
            return new Host(name, Objects.requireNonNullElse(host.group(2), host.group(3)));
        }

        /// Returns this host with the port of another address.
        String withPortOf(@Nullable Object other) {
            String text = String.valueOf(other);
            return (address.contains(":") ? "[" + address + "]" : address)
                    + text.substring(hostOf(text).length());
        }

        InetAddress resolved() {
            try {
                InetAddress found = InetAddress.getByName(address);
                boolean abbreviated =
                        address.matches("[0-9.]+") && !found.getHostAddress().equals(address);
                if (!found.isAnyLocalAddress() && !abbreviated) {
                    return found;
                }
            } catch (UnknownHostException _) {
                // The message below covers this.
            }
            throw new IllegalArgumentException(
                    "'"
                            + address
                            + "' is neither the IP address of a host nor a name that resolves here");
        }

        /// Returns its /24 or /64 network.
        String network() {
            String ip = resolved().getHostAddress();
            return ip.contains(":")
                    ? ip.replaceFirst("(:[^:]+){4}$", "::/64")
                    : ip.replaceFirst("\\d+$", "0/24");
        }
    }

    private MemberFiles() {}

    /// Returns the files of a new cluster by the members' names, with new passwords.
    ///
    /// @param dcs the name of the sample's DCS section
    public static Map<String, ConfigDocument> founding(
            ConfigDocument sample, String dcs, List<Host> hosts) {
        List<String> networks = hosts.stream().map(Host::network).distinct().toList();
        List<String> rules =
                texts(sample.at("postgresql", "pg_hba")).stream()
                        .flatMap(rule ->
                                networks.stream()
                                        .map(network -> rule.replace(SAMPLE_NETWORK, network)))
                        .distinct()
                        .toList();
        return derived(
                with(withPasswords(sample), "postgresql", "pg_hba", rules), dcs, List.of(), hosts);
    }

    /// Returns the files of members that join the cluster of this one. They have no `bootstrap`
    /// section, so they never create a database.
    public static Map<String, ConfigDocument> joining(
            ConfigDocument member, String dcs, List<Host> hosts) {
        for (Host host : hosts) {
            if (host.name().equals(member.at("name"))
                    || hostOf(host.withPortOf("")).equals(ownHost(member))) {
                throw new IllegalArgumentException(
                        host.name()
                                + "="
                                + host.address()
                                + " has the name or address of the existing member");
            }
        }
        Map<String, @Nullable Object> root = new LinkedHashMap<>(member.root());
        root.keySet().removeAll(List.of("bootstrap", "tags"));
        ConfigDocument template = ConfigDocument.of(root);
        List<String> missing = missingRules(member, hosts);
        if (!missing.isEmpty()) {
            template =
                    with(
                            template,
                            "postgresql",
                            "pg_hba",
                            Stream.concat(
                                            texts(member.at("postgresql", "pg_hba")).stream(),
                                            missing.stream())
                                    .toList());
        }
        return derived(
                template,
                dcs,
                Stream.of("self_addr", "partner_addrs")
                        .flatMap(key -> texts(member.at(dcs, key)).stream())
                        .toList(),
                hosts);
    }

    /// Returns the `pg_hba` entries that this member lacks for these hosts.
    public static List<String> missingRules(ConfigDocument member, List<Host> hosts) {
        List<String> present = texts(member.at("postgresql", "pg_hba"));
        Set<String> missing = new LinkedHashSet<>();
        for (String role : List.of("replication", "rewind")) {
            String database = role.equals("rewind") ? "postgres" : role;
            for (Host host : hosts) {
                if (!present.isEmpty()
                        && member.at("postgresql", "authentication", role, "username")
                                instanceof String user
                        && HbaRules.of(present)
                                .candidates(database, user, host.resolved().getHostAddress(), false)
                                .isEmpty()) {
                    missing.add(
                            "host %s \"%s\" %s scram-sha-256"
                                    .formatted(database, user, host.network()));
                }
            }
        }
        return List.copyOf(missing);
    }

    /// @param voters those that exist already
    private static Map<String, ConfigDocument> derived(
            ConfigDocument template, String dcs, List<String> voters, List<Host> hosts) {
        Map<String, ConfigDocument> files = new LinkedHashMap<>();
        Set<InetAddress> addresses = new HashSet<>();
        Object voter = template.at(dcs, "self_addr");
        for (Host host : hosts) {
            ConfigDocument file = moved(template, dcs, host);
            if (voter != null) {
                file =
                        with(
                                file,
                                dcs,
                                "partner_addrs",
                                Stream.concat(
                                                voters.stream(),
                                                hosts.stream().map(each -> each.withPortOf(voter)))
                                        .filter(each -> !each.equals(host.withPortOf(voter)))
                                        .distinct()
                                        .toList());
            }
            if (files.put(host.name(), file) != null || !addresses.add(host.resolved())) {
                throw new IllegalArgumentException(
                        host.name()
                                + "="
                                + host.address()
                                + ": the name or address is given twice");
            }
        }
        return files;
    }

    /// Replaces the name and the addresses of the template's host.
    private static ConfigDocument moved(ConfigDocument template, String dcs, Host host) {
        ConfigDocument file = template.patched(ConfigDocument.of(Map.of("name", host.name())));
        for (String section : List.of("restapi", "postgresql", dcs)) {
            for (String key :
                    List.of(
                            "connect_address",
                            "proxy_address",
                            "self_addr",
                            "listen",
                            "bind_addr")) {
                if (template.at(section, key) instanceof String address) {
                    boolean listens = key.equals("listen") || key.equals("bind_addr");
                    file =
                            with(
                                    file,
                                    section,
                                    key,
                                    listens ? listening(address, host) : host.withPortOf(address));
                }
            }
        }
        return file;
    }

    /// Keeps wildcards and loopback addresses.
    private static String listening(String addresses, Host host) {
        String hosts = hostOf(addresses);
        return Stream.of(hosts.split(",", -1))
                .map(String::strip)
                .map(each ->
                        each.equals("0.0.0.0") && host.resolved() instanceof Inet6Address
                                ? "*"
                                : each)
                .map(each ->
                        each.matches("\\*?|0\\.0\\.0\\.0|localhost|127\\.0\\.0\\.1|\\[?::1?]?")
                                ? each
                                : host.withPortOf(""))
                .distinct()
                .collect(Collectors.joining(",", "", addresses.substring(hosts.length())));
    }

    private static String ownHost(ConfigDocument member) {
        return hostOf(String.valueOf(member.at("postgresql", "connect_address")));
    }

    private static String hostOf(String address) {
        return address.replaceFirst(":\\d+$", "");
    }

    private static ConfigDocument withPasswords(ConfigDocument section) {
        Map<String, @Nullable Object> filled = new LinkedHashMap<>(section.root());
        filled.replaceAll((key, value) ->
                value instanceof Map<?, ?>
                        ? withPasswords(section.section(key)).root()
                        : key.equals("password") ? password() : value);
        return ConfigDocument.of(filled);
    }

    /// Starts with a letter, so that no reader takes it for a number.
    private static String password() {
        byte[] bytes = new byte[20];
        RANDOM.nextBytes(bytes);
        return "p" + HexFormat.of().formatHex(bytes);
    }

    private static ConfigDocument with(
            ConfigDocument file, String section, String key, Object value) {
        return file.patched(ConfigDocument.of(Map.of(section, Map.of(key, value))));
    }

    private static List<String> texts(@Nullable Object value) {
        return (value instanceof List<?> list ? list.stream() : Stream.ofNullable(value))
                .map(String::valueOf)
                .toList();
    }
}
