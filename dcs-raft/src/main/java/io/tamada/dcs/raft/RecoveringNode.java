package io.tamada.dcs.raft;

import io.tamada.dcs.raft.wire.Address;
import io.tamada.dcs.raft.wire.Network;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A Raft node that recovers from a full disk.
///
/// If a durable write fails, the consensus library stops the node permanently, because the state on
/// disk is unknown until it is read again. This class reopens the node as soon as there is free
/// space. Until then, the other nodes serve its requests.
final class RecoveringNode implements RaftRequestSender, AutoCloseable {

    private static final System.Logger LOG = System.getLogger(RecoveringNode.class.getName());
    private static final Duration PAUSE = Duration.ofSeconds(2);
    private static final Duration PAUSE_MAX = Duration.ofMinutes(1);

    private RaftSettings settings;
    private final GroupFormation.Quorum quorum;
    private final String memberKey;
    private final Network network;
    private final TimeSource time;
    private volatile RaftNode node;
    private Duration pause = PAUSE;
    private boolean closed;

    private RecoveringNode(
            RaftSettings settings,
            Network network,
            GroupFormation.Quorum quorum,
            String memberKey,
            TimeSource time) {
        this.settings = settings;
        this.network = network;
        this.quorum = quorum;
        this.memberKey = memberKey;
        this.time = time;
        this.node = open();
    }

    /// Locks the directory, binds the port and starts the node.
    ///
    /// @throws IllegalArgumentException if either is unavailable, or the port would be unprotected;
    ///   the message includes the fix
    static RecoveringNode open(
            RaftSettings settings,
            Network network,
            GroupFormation.Quorum quorum,
            String memberKey,
            TimeSource time) {
        settings.requireProtection();
        return new RecoveringNode(settings, network, quorum, memberKey, time);
    }

    private RaftNode open() {
        long opened = time.nanos();
        return RaftNode.open(
                settings,
                network,
                quorum,
                memberKey,
                time,
                () -> PlatformThreads.start("raft-revival", () -> reopen(opened)));
    }

    /// Reopens a failed node. A node that keeps failing is reopened with increasing delays.
    ///
    /// @param openedNanos when the failed node was opened
    private void reopen(long openedNanos) {
        boolean lasted = time.nanos() - openedNanos > PAUSE_MAX.toNanos();
        Duration next = lasted ? PAUSE : pause;
        pause = next.multipliedBy(2).compareTo(PAUSE_MAX) < 0 ? next.multipliedBy(2) : PAUSE_MAX;
        try {
            do {
                Thread.sleep(next);
            } while (!tryReopen());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Replaces the failed node with a new one.
    ///
    /// @return false if the node cannot be reopened yet, for example for lack of disk space
    private synchronized boolean tryReopen() {
        if (closed) {
            return true;
        }
        if (!node.isClosed()) {
            if (!node.hasFreeSpace()) {
                return false;
            }
            node.close();
        }
        try {
            node = open();
            LOG.log(System.Logger.Level.INFO, "raft: node restarted");
            return true;
        } catch (IllegalArgumentException e) {
            LOG.log(System.Logger.Level.WARNING, Errors.text(e));
            return false;
        }
    }

    Address self() {
        return node.self();
    }

    @Override
    public RaftReply send(RaftRequest request, Deadline by) throws InterruptedException {
        return node.client().send(request, by);
    }

    @Override
    public Map<Address, Optional<RaftReply>> sendToPartners(RaftRequest request, Deadline by)
            throws InterruptedException {
        return node.client().sendToPartners(request, by);
    }

    @Override
    public synchronized void reload(RaftSettings changed) {
        if (!changed.equals(settings)) {
            changed.requireProtection();
            node.reload(changed);
            settings = changed;
        }
    }

    @Override
    public @Nullable String denial() {
        return node.client().denial();
    }

    @Override
    public @Nullable Finding outage() {
        return node.client().outage();
    }

    @Override
    public List<Finding> problems() {
        return node.problems();
    }

    @Override
    public synchronized void close() {
        closed = true;
        node.close();
    }
}
