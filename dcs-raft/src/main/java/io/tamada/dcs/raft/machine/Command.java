package io.tamada.dcs.raft.machine;

/// A command for the Raft group to commit. Session IDs are positive; zero means no session.
public sealed interface Command {

    /// Writes a key if the condition holds, with or without an owning session.
    record Put(String key, String value, Condition when, long session) implements Command {}

    /// Deletes a key if the condition holds. Deleting a missing key succeeds.
    record Remove(String key, Condition when) implements Command {}

    /// Deletes a key if this session owns it.
    record RemoveOwned(String key, long session) implements Command {}

    /// Deletes every key with this prefix.
    record RemoveAll(String prefix) implements Command {}

    /// Opens a session with this TTL.
    record OpenSession(long ttlNanos) implements Command {}

    /// Renews a session, so that it lasts at least this long from now.
    ///
    /// @param ownedKey a key that the session must own, or the outcome is
    ///   [CommandOutcome.NotOwner]; empty for no check
    record RenewSession(long session, long ttlNanos, String ownedKey) implements Command {}

    /// Only advances the log's time to its stamp.
    record Tick() implements Command {}

    /// A precondition on a key.
    sealed interface Condition {
        record Absent() implements Condition {}

        record At(long revision) implements Condition {}

        record Whatever() implements Condition {}
    }
}
