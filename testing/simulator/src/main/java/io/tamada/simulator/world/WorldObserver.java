package io.tamada.simulator.world;

import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Observation;

/// Observes all events in the simulated world without affecting it.
public interface WorldObserver {

    /// A server has acknowledged a commit to a client.
    void acknowledged(PostgresServer server, Branch branch, long position);

    /// A server has started to accept writes.
    void becameWritable(PostgresServer server);

    /// A standby is about to end recovery at this WAL position.
    void promoting(PostgresServer server, Branch branch, long position);

    /// A lease guard is about to kill a writable primary or a running standby.
    void guardStrikes(PostgresServer server);

    /// An agent has exited on its own while its lease guard is still armed.
    void guardLeftArmed(PostgresServer server);

    /// A primary is stopped, or has crashed.
    default void stopsServing(PostgresServer server) {}

    /// The agent has ended a session for which a standby's replay did not wait.
    default void bystanderEnded(PostgresServer standby, boolean blockerIsVisible) {}

    /// A server is started on this data.
    default void starting(PostgresServer server, DataDirectory data) {}

    /// `pg_rewind` is about to undo the changes in this data that the source lacks.
    default void rewinding(PostgresServer server, DataDirectory data, DataDirectory source) {}

    /// An agent has archived a segment that its server had left.
    default void delivered(PostgresServer server, Archive.File segment) {}

    /// An agent is about to carry out a decision.
    default void decided(Machine machine, Observation seen, Decision decision) {}

    /// An agent is about to drop a replication slot.
    default void droppingSlot(PostgresServer server, String name) {}

    /// A logical consumer asks for the changes after one position, from a slot at another.
    default void decoding(PostgresServer server, long requested, long confirmed) {}

    /// An agent has verified its standby's copy of a logical slot.
    default void copyVerified(PostgresServer standby, Slot copy, PostgresServer leader) {}

    /// A data directory was deleted.
    void dataRemoved(PostgresServer server, DataDirectory data, String reason);

    /// A standby would stream from a source whose WAL differs under the same timeline number.
    void corrupted(PostgresServer standby, PostgresServer source);
}
