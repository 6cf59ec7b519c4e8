package io.tamada.node.generate;

import io.tamada.configuration.HostPort;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.pg.hba.HbaRules;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Derives the configurations of members from a sample, or from another member's.
public final class MemberFiles {
    /// The setting with the `pg_hba` entries of a new cluster. They are part of the dynamic
    /// configuration, so that one edit changes them on all members.
    static final String RULES = "bootstrap.dcs.postgresql.pg_hba";

    private static final String LOCAL_RULES = "postgresql.pg_hba";
    private static final String SAMPLE_NETWORK = "10.0.0.0/24";

    /// The listen addresses that are the same on every host.
    private static final String ON_ANY_HOST =
            "\\*?|0\\.0\\.0\\.0|localhost|127\\.0\\.0\\.1|\\[?::1?]?";

    private MemberFiles() {}

    /// Returns the files of a new cluster by the members' names, with new passwords.
    ///
    /// @param dcs the name of the sample's DCS section
    public static Map<String, ConfigDocument> forNewCluster(
            ConfigDocument sample, String dcs, List<Host> hosts) {
        List<String> networks = hosts.stream().map(host -> host.network(hosts)).distinct().toList();
        List<String> rules =
                texts(sample.at(RULES)).stream()
                        .flatMap(rule ->
                                networks.stream()
                                        .map(network -> rule.replace(SAMPLE_NETWORK, network)))
                        .distinct()
                        .toList();
        return derived(withPasswords(sample).with(RULES, rules), dcs, List.of(), hosts);
    }

    /// Returns the files of members that join the cluster of this one. They have no `bootstrap`
    /// section, so they never create a database.
    public static Map<String, ConfigDocument> forNewMembers(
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
            host.requireOtherSlotThan(String.valueOf(member.at("name")));
        }
        Map<String, @Nullable Object> root = new LinkedHashMap<>(member.root());
        root.keySet().removeAll(List.of("bootstrap", "tags"));
        ConfigDocument template = ConfigDocument.of(root);
        if (hasOwnRules(member)) {
            List<String> rules = new ArrayList<>(texts(member.at(LOCAL_RULES)));
            rules.addAll(missingRules(member, hosts));
            template = template.with(LOCAL_RULES, rules);
        }
        return derived(
                template,
                dcs,
                Stream.of("self_addr", "partner_addrs")
                        .flatMap(key -> texts(member.at(dcs, key)).stream())
                        .toList(),
                hosts);
    }

    /// Whether a member's file has `pg_hba` entries, which override the dynamic configuration.
    public static boolean hasOwnRules(ConfigDocument member) {
        return !texts(member.at(LOCAL_RULES)).isEmpty();
    }

    /// Returns the `pg_hba` entries that these hosts need and that are missing from a member's
    /// file. If the file has no entries, the member's own network is assumed to be allowed.
    public static List<String> missingRules(ConfigDocument member, List<Host> hosts) {
        List<String> present = texts(member.at(hasOwnRules(member) ? LOCAL_RULES : RULES));
        Set<String> missing = new LinkedHashSet<>();
        List<Host> all = withMember(member, hosts);
        boolean tls =
                present.isEmpty()
                        ? member.at("postgresql.parameters.ssl_cert_file") != null
                        : present.stream().anyMatch(rule -> rule.startsWith("hostssl"));
        String type = tls ? "hostssl" : "host";
        for (String role : List.of("replication", "rewind")) {
            String database = role.equals("rewind") ? "postgres" : role;
            for (Host host : hosts) {
                if (member.at("postgresql", "authentication", role, "username")
                                instanceof String user
                        && (present.isEmpty()
                                ? !host.network(all).equals(all.getFirst().network(all))
                                : HbaRules.of(present)
                                        .candidates(
                                                database,
                                                user,
                                                host.sourceAddress(all).getHostAddress(),
                                                false)
                                        .isEmpty())) {
                    missing.add(
                            "%s %s \"%s\" %s scram-sha-256"
                                    .formatted(type, database, user, host.network(all)));
                }
            }
        }
        return List.copyOf(missing);
    }

    /// Returns the host of an existing member, followed by the given hosts.
    public static List<Host> withMember(ConfigDocument member, List<Host> hosts) {
        Host own =
                new Host(
                        String.valueOf(member.at("name")),
                        ownHost(member).replaceAll("[\\[\\]]", ""));
        return Stream.concat(Stream.of(own), hosts.stream()).toList();
    }

    /// Returns the settings in which a file listens on all addresses although its template does
    /// not.
    public static List<String> wildcardListenSettings(
            ConfigDocument template, ConfigDocument file) {
        return Stream.of("restapi", "postgresql")
                .filter(section -> isWildcard(file.at(section, "listen")))
                .filter(section -> !isWildcard(template.at(section, "listen")))
                .map(section -> section + ".listen")
                .toList();
    }

    private static boolean isWildcard(@Nullable Object address) {
        return HostPort.parse(String.valueOf(address), 1).filter(HostPort::isWildcard).isPresent();
    }

    /// Returns a file for each host by member name.
    ///
    /// @param voters the addresses of the existing Raft voters
    private static Map<String, ConfigDocument> derived(
            ConfigDocument template, String dcs, List<String> voters, List<Host> hosts) {
        Map<String, ConfigDocument> files = new LinkedHashMap<>();
        Set<InetAddress> addresses = new HashSet<>();
        Object voter = template.at(dcs, "self_addr");
        for (Host host : hosts) {
            ConfigDocument file = forHost(template, dcs, host);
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
            hosts.stream()
                    .filter(other -> !other.name().equals(host.name()))
                    .forEach(other -> host.requireOtherSlotThan(other.name()));
        }
        return files;
    }

    /// Replaces the name and the addresses of the template's host.
    private static ConfigDocument forHost(ConfigDocument template, String dcs, Host host) {
        ConfigDocument file = template.patched(ConfigDocument.of(Map.of("name", host.name())));
        for (String section : List.of("restapi", "postgresql", dcs)) {
            for (String key : List.of("connect_address", "proxy_address", "self_addr")) {
                if (template.at(section, key) instanceof String address) {
                    file = with(file, section, key, host.withPortOf(address));
                }
            }
            if (template.at(section, "listen") instanceof String address) {
                file = with(file, section, "listen", listenAddresses(address, host, "*"));
            }
        }
        // Without `bind_addr`, the embedded DCS listens on `self_addr`.
        Object bound = template.at(dcs, "bind_addr");
        if (bound != null) {
            file = with(file, dcs, "bind_addr", listenAddresses(bound.toString(), host, "[::]"));
        } else if (host.isHostName() && file.at(dcs, "self_addr") instanceof String own) {
            file = with(file, dcs, "bind_addr", listenAddresses(own, host, "[::]"));
        }
        return file;
    }

    /// Returns the listen addresses for a host. Wildcards and loopback addresses are kept. A host
    /// that is given by name listens on all addresses, because it may resolve its own name to a
    /// loopback address: the other hosts then reach it at one address, and it reaches itself at
    /// another.
    ///
    /// @param withIpv6 the wildcard of this setting that includes IPv6
    private static String listenAddresses(String addresses, Host host, String withIpv6) {
        String hosts = hostOf(addresses);
        String port = addresses.substring(hosts.length());
        String wildcard = host.resolved() instanceof Inet6Address ? withIpv6 : "0.0.0.0";
        List<String> given = Stream.of(hosts.split(",", -1)).map(String::strip).toList();
        if (host.isHostName() && !given.stream().allMatch(each -> each.matches(ON_ANY_HOST))) {
            return wildcard + port;
        }
        return given.stream()
                .map(each -> each.matches(ON_ANY_HOST) ? each : host.withPortOf(""))
                .map(each -> each.equals("0.0.0.0") ? wildcard : each)
                .distinct()
                .collect(Collectors.joining(",", "", port));
    }

    private static String ownHost(ConfigDocument member) {
        return hostOf(String.valueOf(member.at("postgresql", "connect_address")));
    }

    static String hostOf(String address) {
        return address.replaceFirst(":\\d+$", "");
    }

    private static ConfigDocument withPasswords(ConfigDocument section) {
        Map<String, @Nullable Object> filled = new LinkedHashMap<>(section.root());
        filled.replaceAll((key, value) ->
                value instanceof Map<?, ?>
                        ? withPasswords(section.section(key)).root()
                        : key.equals("password") ? Template.password() : value);
        return ConfigDocument.of(filled);
    }

    private static ConfigDocument with(
            ConfigDocument file, String section, String key, Object value) {
        return file.patched(ConfigDocument.of(Map.of(section, Map.of(key, value))));
    }

    static List<String> texts(@Nullable Object value) {
        return (value instanceof List<?> list ? list.stream() : Stream.ofNullable(value))
                .map(String::valueOf)
                .toList();
    }
}
