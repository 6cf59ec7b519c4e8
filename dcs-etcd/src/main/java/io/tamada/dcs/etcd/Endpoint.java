package io.tamada.dcs.etcd;

import io.tamada.dcs.UrlHost;
import io.tamada.ha.time.Deadline;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.channels.UnresolvedAddressException;

/// The client address of an etcd server.
record Endpoint(String host, int port) {

    static final int DEFAULT_PORT = 2379;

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
            UrlHost place = UrlHost.of(new URI(uri));
            if (place != null && place.port() != 0 && place.port() <= 65_535) {
                return new Endpoint(place.host(), place.port() < 0 ? defaultPort : place.port());
            }
        } catch (URISyntaxException e) {
            // Reported below.
        }
        throw new IllegalArgumentException("is not a valid host:port");
    }

    /// True for a name with an underscore, which neither gRPC nor the JDK's HTTP client accepts.
    boolean needsLookup() {
        return host.contains("_");
    }

    /// Returns this server in a form that the clients accept: by IP address if [#needsLookup()].
    ///
    /// @throws UncheckedIOException if the name is not resolved in time
    Endpoint dialed(Deadline by) throws InterruptedException {
        if (!needsLookup()) {
            return this;
        }
        try {
            URI address = UrlHost.askable(URI.create("etcd://" + this), by.remaining());
            return ofUri(address.toString(), port);
        } catch (UnresolvedAddressException e) {
            throw new UncheckedIOException("cannot resolve the host name", new IOException(e));
        }
    }

    @Override
    public String toString() {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }
}
