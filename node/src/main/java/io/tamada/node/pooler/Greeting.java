package io.tamada.node.pooler;

import java.math.BigInteger;

/// The origin of the parameters, such as `in_hot_standby` and `server_version`, with which a
/// PgBouncer greets its clients. It keeps those of each pool's first server login until the pool's
/// address changes or it gets `RECONNECT`, and its admin console does not show them.
record Greeting(Target.Address address, Incarnation server) {

    /// Whether PgBouncer would keep this greeting although the leader has another.
    ///
    /// @param repointed whether the agent gives PgBouncer the leader's address
    boolean isOutdatedBy(Greeting current, boolean repointed) {
        if (address.equals(current.address) || isRolledBackBy(current)) {
            return !server.equals(current.server);
        }
        // One primary greets like the next. A proxy may still lead to the former one, which would
        // now greet as a standby.
        return !repointed
                && (!server.system().equals(current.server.system())
                        || server.isInRecovery() != current.server.isInRecovery());
    }

    /// Whether the leader has returned to an older cluster. A system identifier begins with the
    /// time of its creation.
    boolean isRolledBackBy(Greeting current) {
        return new BigInteger(current.server.system().value())
                        .compareTo(new BigInteger(server.system().value()))
                < 0;
    }
}
