package io.tamada.client;

import io.tamada.configuration.HostPort;
import org.jspecify.annotations.Nullable;

/// The single host and port of a URL, such as a member's `postgres://host:port/database`.
///
/// @param host a name or an address, without brackets
public record ServerAddress(String host, int port) {

    /// The port of a URL that has none.
    public static final int POSTGRES_PORT = 5432;

    /// Returns the address of a URL; null if there is no URL or it is invalid.
    public static @Nullable ServerAddress of(@Nullable String url) {
        if (url == null || !url.contains("://")) {
            return null;
        }
        return ofAuthority(
                url.replaceFirst("(?s).*?://(?:[^/?]*@)?([^/?]*).*", "$1"), POSTGRES_PORT);
    }

    /// Parses `host`, `host:port`, `[v6]:port` or a bare IPv6 address; null for anything else.
    public static @Nullable ServerAddress ofAuthority(String authority, int defaultPort) {
        String text =
                authority.endsWith(":") && !authority.endsWith("::")
                        ? authority.substring(0, authority.length() - 1)
                        : authority;
        return text.isEmpty()
                ? new ServerAddress("", defaultPort)
                : HostPort.parse(text, defaultPort)
                        .map(parsed ->
                                new ServerAddress(String.join(",", parsed.hosts()), parsed.port()))
                        .orElse(null);
    }

    @Override
    public String toString() {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }
}
