package io.tamada.testkit;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Timeline;

/// A transaction that a client committed on a simulated server.
public final class Commit {

    /// The state of the commit as seen by the client.
    public enum State {
        /// The client is waiting for the result.
        PENDING,
        /// The server acknowledged the commit.
        ACKNOWLEDGED,
        /// The connection broke, so the result is unknown.
        BROKEN
    }

    private final MemberName server;
    private final Wal.Branch branch;
    private final Lsn position;
    private volatile State state = State.PENDING;
    private volatile long acknowledgedAtNanos;

    Commit(MemberName server, Wal.Branch branch, Lsn position) {
        this.server = server;
        this.branch = branch;
        this.position = position;
    }

    /// The server that the client was connected to.
    public MemberName server() {
        return server;
    }

    public Timeline timeline() {
        return branch.timeline();
    }

    /// Returns the end LSN of the commit record.
    public Lsn position() {
        return position;
    }

    public State state() {
        return state;
    }

    public boolean isAcknowledged() {
        return state == State.ACKNOWLEDGED;
    }

    /// Returns the monotonic time of the acknowledgment. Valid only for an acknowledged commit.
    public long acknowledgedAtNanos() {
        return acknowledgedAtNanos;
    }

    /// True if the WAL contains this commit.
    public boolean isIn(Wal wal) {
        return wal.contains(branch, position);
    }

    void acknowledge(long nanos) {
        acknowledgedAtNanos = nanos;
        state = State.ACKNOWLEDGED;
    }

    void breakOff() {
        state = State.BROKEN;
    }

    @Override
    public String toString() {
        return "Commit[" + server + " timeline " + timeline() + " " + position + " " + state + "]";
    }
}
