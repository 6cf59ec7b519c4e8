package io.tamada.simulator.world;

/// Sees what happens in the world, all-knowing and without a part in it.
public interface WorldObserver {

    /// A server told a client that its commit is done.
    void acknowledged(PostgresServer server, Branch branch, long position);

    /// A server has begun to accept writes.
    void becameWritable(PostgresServer server);

    /// A standby is about to end recovery with the log up to here.
    void promoting(PostgresServer server, Branch branch, long position);

    /// A lease guard is about to kill a server that still accepts writes.
    void guardStrikes(PostgresServer server);

    /// An agent has ended by itself, and the guard of its server is still armed.
    void guardLeftArmed(PostgresServer server);

    /// A primary is stopped, or has crashed.
    default void stopsServing(PostgresServer server) {}

    /// A server is started on this data.
    default void starting(PostgresServer server, DataDirectory data) {}

    /// `pg_rewind` is about to undo what this data has and the source has not.
    default void rewinding(PostgresServer server, DataDirectory data, DataDirectory source) {}

    /// A data directory was deleted.
    void dataRemoved(PostgresServer server, DataDirectory data, String reason);

    /// PostgreSQL would stream though the logs differ: equal timeline numbers with different
    /// content.
    void corrupted(PostgresServer standby, PostgresServer source);
}
