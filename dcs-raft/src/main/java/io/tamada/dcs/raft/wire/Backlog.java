package io.tamada.dcs.raft.wire;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/// Limits the total heap used by incoming connections. A request counts from its first byte until
/// it is answered, and a response until it is written.
///
/// When the limit is exceeded, the connection that uses the most is closed. Heartbeats and lease
/// renewals are small, so their connections stay open. A leader that sends a long log too quickly
/// reconnects and continues after the entries that have arrived.
final class Backlog {

    private static final System.Logger LOG = System.getLogger(Backlog.class.getName());

    private final long bytesMax;
    private final Map<Link, Long> held = new HashMap<>();
    private long total;

    Backlog(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /// Adds bytes to a connection's total.
    ///
    /// @return false if the link is closed, possibly by this call
    synchronized boolean add(Link link, long bytes) {
        if (link.isOpen()) {
            held.merge(link, bytes, Long::sum);
            total += bytes;
        }
        while (total > bytesMax) {
            Link largest = Collections.max(held.entrySet(), Map.Entry.comparingByValue()).getKey();
            LOG.log(System.Logger.Level.DEBUG, "raft: out of buffer space; closing " + largest);
            forget(largest);
            largest.close();
        }
        return link.isOpen();
    }

    synchronized void remove(Link link, long bytes) {
        if (held.computeIfPresent(link, (_, before) -> before - bytes) != null) {
            total -= bytes;
        }
    }

    /// Releases all bytes of a link. Call this after the link has been closed.
    synchronized void forget(Link link) {
        Long bytes = held.remove(link);
        total -= bytes == null ? 0 : bytes;
    }
}
