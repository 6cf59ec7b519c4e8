package io.tamada.configuration;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A port with one or more hosts, as in `10.0.0.1:5432` or `10.0.0.1,[::1]:5432`.
///
/// @param hosts the hosts, without brackets; an empty list or `*` means all local addresses
public record HostPort(List<String> hosts, int port) {

    public HostPort {
        hosts = List.copyOf(hosts);
    }

    /// Parses an address. As in Patroni, the port follows the last colon, so `::1:5432` is port
    /// 5432 of `::1`, unless the text before that colon is not an address.
    ///
    /// @param defaultPort the port to use if the text has none; null if a port is required
    /// @return empty if the text is not a valid address
    public static Optional<HostPort> parse(String text, @Nullable Integer defaultPort) {
        String trimmed = text.strip();
        int colon = trimmed.lastIndexOf(':');
        String last = trimmed.substring(trimmed.lastIndexOf(',') + 1).strip();
        boolean colonIsInAddress =
                last.startsWith("[")
                        ? last.endsWith("]")
                        : last.indexOf(':') != last.lastIndexOf(':')
                                && !isIpv6(last.substring(0, last.lastIndexOf(':')));
        if (last.indexOf(':') < 0 || colonIsInAddress) {
            return defaultPort == null || trimmed.isEmpty()
                    ? Optional.empty()
                    : checked(hosts(trimmed), defaultPort);
        }
        try {
            int port = Integer.parseInt(trimmed.substring(colon + 1).strip());
            return port >= 1 && port <= 65535
                    ? checked(hosts(trimmed.substring(0, colon)), port)
                    : Optional.empty();
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    private static Optional<HostPort> checked(List<String> hosts, int port) {
        boolean clean =
                hosts.stream()
                        .allMatch(host ->
                                host.contains(":") ? isIpv6(host) : host.matches("[^\\s/]+"));
        return clean ? Optional.of(new HostPort(hosts, port)) : Optional.empty();
    }

    private static boolean isIpv6(String text) {
        try {
            // The interface after a % need not exist on this host.
            InetAddress _ = Inet6Address.ofLiteral(text.replaceFirst("%.+", ""));
            return true;
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    /// Removes whitespace and puts each IPv6 address in brackets. Text that is not an address is
    /// returned unchanged.
    static String withBrackets(String text) {
        int none = 0;
        return parse(text, none)
                .filter(address -> !address.hosts().isEmpty())
                .map(address ->
                        address.hosts().stream()
                                        .map(host -> host.contains(":") ? "[" + host + "]" : host)
                                        .collect(Collectors.joining(","))
                                + (address.port() == none ? "" : ":" + address.port()))
                .orElse(text);
    }

    /// Returns true if this address means all local addresses.
    public boolean isWildcard() {
        return hosts.isEmpty()
                || hosts.stream()
                        .anyMatch(h -> h.equals("*") || h.equals("0.0.0.0") || h.equals("::"));
    }

    private static List<String> hosts(String text) {
        return Arrays.stream(text.split(","))
                .map(host -> host.strip().replaceAll("^\\[(.*)]$", "$1"))
                .filter(host -> !host.isEmpty())
                .toList();
    }
}
