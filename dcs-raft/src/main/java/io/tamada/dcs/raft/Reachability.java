package io.tamada.dcs.raft;

import io.tamada.dcs.raft.wire.Address;
import io.tamada.dcs.raft.wire.Caller;
import io.tamada.dcs.raft.wire.Messages;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// The nodes that do not respond to this one. They are probed in the background, so that no request
/// has to wait to learn whether a link works again. Thread-safe.
final class Reachability {
    private final Caller caller;
    private final int timeoutMillis;
    private final Set<Address> unreachable = ConcurrentHashMap.newKeySet();
    private final Set<Address> probing = ConcurrentHashMap.newKeySet();

    Reachability(Caller caller, int timeoutMillis) {
        this.caller = caller;
        this.timeoutMillis = timeoutMillis;
    }

    /// Whether a node is marked as unreachable. If so, this also starts a probe.
    boolean isUnreachable(Address node) {
        boolean isMarked = unreachable.contains(node);
        if (isMarked) {
            probe(node);
        }
        return isMarked;
    }

    /// Returns the unreachable nodes, and starts a probe of each.
    List<Address> unreachable() {
        return unreachable.stream().filter(this::isUnreachable).toList();
    }

    void record(Address node, boolean responded) {
        if (responded) {
            unreachable.remove(node);
        } else {
            unreachable.add(node);
        }
    }

    /// Finds out whether a node responds, without blocking.
    void probe(Address node) {
        if (!probing.add(node)) {
            return;
        }

        caller.call(
                node,
                Messages.DCS_REQUEST,
                RaftRequest.bytes(new RaftRequest.Census(), timeoutMillis),
                timeoutMillis,
                new Caller.ResponseCallback() {
                    @Override
                    public void answered(int type, byte[] body) {
                        record(node, true);
                        probing.remove(node);
                    }

                    @Override
                    public void failed(boolean sent, boolean timedOut, String problem) {
                        record(node, false);
                        probing.remove(node);
                    }
                });
    }
}
