package io.tamada.dcs.raft;

import io.tamada.ha.time.Deadline;

/// Sends requests to the Raft leader.
@FunctionalInterface
interface RaftRequestSender {

    /// Returns the leader's response, or [Reply.Failed] if there was none by the deadline.
    Reply ask(RaftRequest ask, Deadline by) throws InterruptedException;
}
