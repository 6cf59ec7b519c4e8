package io.tamada.configuration;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A port and the hosts that it belongs to, as in `10.0.0.1:5432` or `10.0.0.1,[::1]:5432`.
///
/// @param hosts without brackets; empty, or with `*`, for all addresses of the machine
public record HostPort(List<String> hosts, int port) {

    public HostPort {
        hosts = List.copyOf(hosts);
    }

    /// Reads the common notation. As in Patroni, the port follows the last colon, so `::1:5432` is
    /// port 5432 of `::1`, unless what precedes that colon is not an address.
    ///
    /// @param standardPort for text without a port; null when a port must be there
    /// @return empty when the text is something else
    public static Optional<HostPort> parse(String text, @Nullable Integer standardPort) {
        String trimmed = text.strip();
        int colon = trimmed.lastIndexOf(':');
        String last = trimmed.substring(trimmed.lastIndexOf(',') + 1).strip();
        boolean colonIsInAddress =
                last.startsWith("[")
                        ? last.endsWith("]")
                        : last.indexOf(':') != last.lastIndexOf(':')
                                && !isIpv6(last.substring(0, last.lastIndexOf(':')));
        if (last.indexOf(':') < 0 || colonIsInAddress) {
            return standardPort == null || trimmed.isEmpty()
                    ? Optional.empty()
                    : checked(hosts(trimmed), standardPort);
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
            // The interface after a % need not exist on this machine.
            InetAddress _ = Inet6Address.ofLiteral(text.replaceFirst("%.+", ""));
            return true;
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    /// The same address without blanks and with each IPv6 address in brackets; text that is not an
    /// address is returned unchanged.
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

    /// True when it stands for all addresses of the machine.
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
