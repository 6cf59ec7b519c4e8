package io.tamada.jdbc.internal;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The address of a member's REST API.
public record Endpoint(Address address, boolean https) {

    private static final Pattern URL = Pattern.compile("http(s?)://([^/]+)(?:/.*)?");

    /// Parses a published `api_url`.
    ///
    /// @return null if it is missing or invalid
    public static @Nullable Endpoint parse(@Nullable String url) {
        Matcher parts = URL.matcher(url == null ? "" : url);
        if (!parts.matches()) {
            return null;
        }
        boolean https = !parts.group(1).isEmpty();
        Address address = Address.parse(parts.group(2), https ? 443 : 80);
        return address == null ? null : new Endpoint(address, https);
    }

    @Override
    public String toString() {
        return (https ? "https://" : "http://") + address;
    }
}
