package io.tamada.jdbc.internal;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A TCP address.
///
/// @param host in lower case; an IPv6 address is in brackets
public record Address(String host, int port) {

    private static final Pattern FORM = Pattern.compile("([\\w.-]+|\\[[\\w:.%]+])(?::(\\d{1,5}))?");

    /// Parses `host[:port]`.
    ///
    /// @return null if the text is not an address
    public static @Nullable Address parse(String text, int defaultPort) {
        Matcher parts = FORM.matcher(text.strip());
        if (!parts.matches()) {
            return null;
        }
        int port = parts.group(2) == null ? defaultPort : Integer.parseInt(parts.group(2));
        return port < 1 || port > 65535
                ? null
                : new Address(parts.group(1).toLowerCase(Locale.ROOT), port);
    }

    @Override
    public String toString() {
        return host + ":" + port;
    }
}
