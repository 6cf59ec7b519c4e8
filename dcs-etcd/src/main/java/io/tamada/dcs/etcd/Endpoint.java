package io.tamada.dcs.etcd;

import io.tamada.io.host.UrlHost;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import org.jspecify.annotations.Nullable;

/// The client address of an etcd server.
///
/// @param address one IP address of the host; null before the lookup. Each address of a host is
///   treated as a separate server
record Endpoint(String host, int port, @Nullable InetAddress address) {

    static final int DEFAULT_PORT = 2379;

    Endpoint(String host, int port) {
        this(host, port, null);
    }

    /// Reads `host`, `host:port` or `[address]:port`.
    ///
    /// @throws IllegalArgumentException for anything else
    static Endpoint parse(String text, int defaultPort) {
        // As in Patroni, the port of an IPv6 address without brackets follows the last colon.
        String bracketed = text.strip().replaceFirst("^([^\\[]*:.*[^:]):(\\d+)$", "[$1]:$2");
        return ofUri("etcd://" + bracketed, defaultPort);
    }

    /// Reads `http://host:port`, whatever the scheme.
    ///
    /// @throws IllegalArgumentException for anything else
    static Endpoint ofUrl(String text, int defaultPort) {
        return ofUri(text.strip(), defaultPort);
    }

    private static Endpoint ofUri(String uri, int defaultPort) {
        try {
            UrlHost hostPart = UrlHost.of(new URI(uri));
            if (hostPart != null && hostPart.port() != 0 && hostPart.port() <= 65_535) {
                return new Endpoint(
                        hostPart.host(), hostPart.port() < 0 ? defaultPort : hostPart.port());
            }
        } catch (URISyntaxException e) {
            // Reported below.
        }
        throw new IllegalArgumentException("is not a valid host:port");
    }

    Endpoint name() {
        return new Endpoint(host, port);
    }

    /// Whether both endpoints have the same IP address and port, regardless of their host names.
    boolean hasSameSocket(Endpoint other) {
        return address != null && address.equals(other.address) && port == other.port;
    }

    /// Returns the IP address and port.
    ///
    /// @throws UncheckedIOException if the name is not resolved
    InetSocketAddress socket() {
        if (address == null) {
            throw new UncheckedIOException(
                    "cannot resolve the host name", new UnknownHostException(host));
        }
        return new InetSocketAddress(address, port);
    }

    /// Returns `address:port`.
    String literal() {
        return withPort(socket().getAddress().getHostAddress());
    }

    /// Returns `host:port`, or `address:port` if the name contains an underscore, which neither
    /// gRPC nor the JDK's HTTP client accepts.
    String authority() {
        return host.contains("_") ? literal() : withPort(host);
    }

    /// Whether the host is a DNS name that is valid in a certificate: not an IP address, and
    /// without an underscore.
    boolean hasDnsName() {
        return !host.matches(".*[_:].*|[0-9.]+");
    }

    private String withPort(String hostPart) {
        return (hostPart.indexOf(':') >= 0 ? "[" + hostPart + "]" : hostPart) + ":" + port;
    }

    @Override
    public String toString() {
        return withPort(host)
                + (address != null && hasDnsName() ? " (" + address.getHostAddress() + ")" : "");
    }
}
