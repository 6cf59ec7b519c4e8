package io.tamada.dcs.raft.wire;

/// Prevents a node from voting or standing for election while it may lack state that it
/// acknowledged earlier.
///
/// A node with an empty data directory in an existing group may have lost acknowledged entries and
/// votes. It stays out of elections until it has caught up with the leader. Otherwise it could help
/// to elect a node that lacks an acknowledged entry.
public final class VoteGate {

    private volatile boolean open;

    public VoteGate(boolean open) {
        this.open = open;
    }

    public boolean isOpen() {
        return open;
    }

    public void open() {
        open = true;
    }
}
