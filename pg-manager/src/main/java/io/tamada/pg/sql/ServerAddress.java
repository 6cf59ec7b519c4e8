package io.tamada.pg.sql;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The address of a server.
///
/// @param host a host name, an IP address without brackets or a socket directory; or several,
///   separated by commas
/// @param port the port, or one port per host, separated by commas
public record ServerAddress(String host, String port) {

    public static final int DEFAULT_PORT = 5432;

    /// Parses `host`, `host:port`, `[v6]:port` or `a,b:port`. As in Patroni, the port follows the
    /// last colon, so `::1:5432` is port 5432 of `::1`, unless what precedes that colon is not an
    /// address.
    public static ServerAddress parse(String setting, String text) {

        int colon = text.lastIndexOf(':');
        boolean hasPort = hasPort(text.substring(text.lastIndexOf(',') + 1).strip());
        String host = hasPort ? text.substring(0, colon) : text;
        String port = hasPort ? text.substring(colon + 1) : Integer.toString(DEFAULT_PORT);
        if (host.isBlank() || !isPort(port)) {
            throw new IllegalArgumentException(
                    setting + ": '" + text + "' is not of the form HOST:PORT");
        }
        return new ServerAddress(host.replace("[", "").replace("]", ""), port);
    }

    private static boolean hasPort(String address) {
        int colon = address.lastIndexOf(':');
        if (address.startsWith("[")) {
            return colon > address.lastIndexOf(']');
        }
        return colon >= 0 && (colon == address.indexOf(':') || isIpv6(address.substring(0, colon)));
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

    private static boolean isPort(String text) {
        try {
            int port = Integer.parseInt(text);
            return port > 0 && port < 65536;
        } catch (NumberFormatException e) {
            return false;
        }
    }

    /// Parses the address in `postgres://host:port,host:port/database?…`; null if the URL is
    /// invalid.
    public static @Nullable ServerAddress ofUrl(String url) {
        int scheme = url.indexOf("://");
        if (scheme < 0) {
            return null;
        }
        String rest = url.substring(scheme + 3);
        for (char end : new char[] {'/', '?'}) {
            int at = rest.indexOf(end);
            rest = at < 0 ? rest : rest.substring(0, at);
        }
        rest = rest.substring(rest.lastIndexOf('@') + 1);
        List<String> hosts = new ArrayList<>();
        List<String> ports = new ArrayList<>();
        for (String part : rest.split(",", -1)) {
            if (part.isBlank()) {
                return null;
            }
            ServerAddress one;
            try {
                one = parse("url", part);
            } catch (IllegalArgumentException e) {
                return null;
            }
            hosts.add(URLDecoder.decode(one.host, StandardCharsets.UTF_8));
            ports.add(one.port);
        }
        boolean onePort = ports.stream().distinct().count() == 1;
        return new ServerAddress(
                String.join(",", hosts), onePort ? ports.getFirst() : String.join(",", ports));
    }

    /// Formats the address for a URL, with brackets around an IPv6 address.
    public String urlForm() {
        if (port.contains(",")) {
            return String.join(",", each().stream().map(ServerAddress::urlForm).toList());
        }
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }

    public int firstPort() {
        return Integer.parseInt(port.split(",", -1)[0]);
    }

    public List<String> hosts() {
        return List.of(host.split(",", -1));
    }

    /// Returns one address per host.
    public List<ServerAddress> each() {
        String[] ports = port.split(",", -1);
        List<ServerAddress> each = new ArrayList<>();
        for (String one : hosts()) {
            each.add(new ServerAddress(one, ports[Math.min(each.size(), ports.length - 1)]));
        }
        return each;
    }
}
