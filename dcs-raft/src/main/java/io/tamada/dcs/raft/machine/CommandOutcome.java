package io.tamada.dcs.raft.machine;

/// The result of a committed [Command].
public sealed interface CommandOutcome {

    /// The command was applied.
    ///
    /// @param revision the revision of the written key, or of the state after a deletion
    record Applied(long revision) implements CommandOutcome {}

    record Refused(String reason) implements CommandOutcome {}

    /// The session lasts at least this long from when the command was stamped.
    record SessionGranted(long session, long ttlNanos) implements CommandOutcome {}

    record SessionLost() implements CommandOutcome {}

    /// The session was renewed but does not own the key.
    record NotOwner(long session, long ttlNanos) implements CommandOutcome {}
}
