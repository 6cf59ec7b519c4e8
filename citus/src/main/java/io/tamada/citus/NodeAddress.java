package io.tamada.citus;

import java.net.URI;
import org.jspecify.annotations.Nullable;

/// The address of a server in `pg_dist_node`.
///
/// While a primary is being demoted, its row names a nonexistent host. This frees the address for
/// the row of the standby that it becomes.
record NodeAddress(String host, int port) {

    private static final String PARKED = "-demoted";
    private static final int DEFAULT_PORT = 5432;

    /// Parses a member's `postgres://host:port/database` URL; null if it is invalid.
    static @Nullable NodeAddress of(@Nullable String connUrl) {
        try {
            String authority = connUrl == null ? null : URI.create(connUrl).getRawAuthority();
            if (authority == null) {
                return null;
            }
            // Parsed here because URI rejects host names with underscores, which containers use.
            String hostAndPort = authority.substring(authority.lastIndexOf('@') + 1);
            int colon = hostAndPort.lastIndexOf(':');
            boolean hasPort = colon > hostAndPort.lastIndexOf(']');
            String host = hasPort ? hostAndPort.substring(0, colon) : hostAndPort;
            return new NodeAddress(
                    host.replaceAll("[\\[\\]]", ""),
                    hasPort ? Integer.parseInt(hostAndPort.substring(colon + 1)) : DEFAULT_PORT);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    boolean isParked() {
        return host.endsWith(PARKED);
    }

    NodeAddress parked() {
        return isParked() ? this : new NodeAddress(host + PARKED, port);
    }

    /// Returns the address without the suffix that marks it as parked.
    NodeAddress inService() {
        return isParked()
                ? new NodeAddress(host.substring(0, host.length() - PARKED.length()), port)
                : this;
    }

    @Override
    public String toString() {
        return host + ":" + port;
    }
}
