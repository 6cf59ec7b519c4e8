package io.tamada.dcs.raft;

import io.tamada.dcs.raft.wire.Address;
import io.tamada.ha.model.Finding;
import io.tamada.ha.time.Deadline;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Sends requests to the Raft leader.
@FunctionalInterface
interface RaftRequestSender {

    /// Returns the leader's response, or [RaftReply.Failed] if there was none by the deadline.
    RaftReply send(RaftRequest request, Deadline by) throws InterruptedException;

    /// Sends a request to each configured node other than the local one, without retries.
    default Map<Address, Optional<RaftReply>> sendToPartners(RaftRequest request, Deadline by)
            throws InterruptedException {
        return Map.of();
    }

    /// Returns the error if the nodes reject the password of this client; otherwise null.
    default @Nullable String denial() {
        return null;
    }

    /// Returns why the last request has failed, if this client can tell; otherwise null.
    default @Nullable Finding outage() {
        return null;
    }

    /// Applies the partners, passwords and TLS settings.
    default void reload(RaftSettings changed) {}

    /// Returns the problems of the local node.
    default List<Finding> problems() {
        return List.of();
    }
}
