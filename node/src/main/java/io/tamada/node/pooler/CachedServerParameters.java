package io.tamada.node.pooler;

import java.math.BigInteger;

/// Identifies the server whose startup parameters, such as `in_hot_standby` and `server_version`,
/// PgBouncer reports to new clients. PgBouncer caches them from the first server login of each
/// pool, until the pool's address changes or it receives `RECONNECT`. Its admin console does not
/// show them.
record CachedServerParameters(PoolerTarget.Address address, Incarnation server) {

    /// Whether PgBouncer would keep these cached parameters although the leader now reports others.
    ///
    /// @param repointed whether the agent gives PgBouncer the leader's address
    boolean isOutdatedBy(CachedServerParameters current, boolean repointed) {
        if (address.equals(current.address) || isRolledBackBy(current)) {
            return !server.equals(current.server);
        }
        // All primaries of a cluster report the same parameters, so a new timeline alone needs no
        // reconnect. A reconnect through a proxy could reach the former primary, which would now
        // report that it is a standby.
        return !repointed
                && (!server.system().equals(current.server.system())
                        || server.isInRecovery() != current.server.isInRecovery());
    }

    /// Whether a major upgrade has been rolled back, so that the leader has an older system
    /// identifier. A system identifier begins with the time of its creation.
    boolean isRolledBackBy(CachedServerParameters current) {
        return new BigInteger(current.server.system().value())
                        .compareTo(new BigInteger(server.system().value()))
                < 0;
    }
}
