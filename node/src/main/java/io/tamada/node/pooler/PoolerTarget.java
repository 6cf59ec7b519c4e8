package io.tamada.node.pooler;

import io.tamada.ha.model.MemberName;
import io.tamada.io.host.UrlHost;
import java.net.URI;
import org.jspecify.annotations.Nullable;

/// The member to which PgBouncer should connect.
///
/// @param url its `conn_url`, as published
/// @param incarnation null until the DCS has shown it
record PoolerTarget(MemberName member, String url, @Nullable Incarnation incarnation) {

    private static final int DEFAULT_PORT = 5432;

    /// A server's address as PgBouncer writes it: an IPv6 address has no brackets.
    record Address(String host, int port) {
        @Override
        public String toString() {
            return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
        }
    }

    /// @throws IllegalArgumentException if the member has published an invalid URL
    Address address() {
        UrlHost address = UrlHost.of(URI.create(url));
        if (address == null || !address.host().matches("[\\w.:\\[\\]-]+")) {
            throw new IllegalArgumentException("the conn_url of " + member + " is invalid");
        }
        return new Address(
                address.host().replaceAll("[\\[\\]]", ""),
                address.port() < 0 ? DEFAULT_PORT : address.port());
    }

    /// Returns null if the incarnation is unknown or the URL is invalid.
    @Nullable CachedServerParameters serverParameters() {
        try {
            return incarnation == null ? null : new CachedServerParameters(address(), incarnation);
        } catch (IllegalArgumentException _) {
            return null;
        }
    }
}
