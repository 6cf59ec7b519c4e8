package io.tamada.pg.sql;

import java.util.Set;

/// Selects the address for local connections to the server.
public final class LocalAddress {

    private static final Set<String> INCLUDING_LOCALHOST =
            Set.of("*", "localhost", "0.0.0.0", "127.0.0.1", "::", "");

    private LocalAddress() {}

    /// The host to connect to, from a list as in `listen_addresses`.
    public static String reachable(String listenAddresses) {
        String first = "";
        for (String part : listenAddresses.split(",", -1)) {
            String host = part.strip();
            if (INCLUDING_LOCALHOST.contains(host)) {
                return "localhost";
            }
            first = first.isEmpty() ? host : first;
        }
        return first;
    }
}
