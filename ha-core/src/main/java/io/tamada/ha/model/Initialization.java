package io.tamada.ha.model;

/// The bootstrap state in the `/initialize` key.
public sealed interface Initialization {

    /// The cluster is not initialized, so any member may bootstrap it.
    record Absent() implements Initialization {}

    /// The key exists but is empty: a member is bootstrapping the cluster, or failed while doing
    /// so.
    ///
    /// @param claim the revision of the key, which identifies the attempt
    record InProgress(Revision claim) implements Initialization {}

    /// The cluster exists and has this system identifier.
    record Done(SystemId systemId) implements Initialization {}

    /// The value is neither empty nor a system identifier.
    record Unreadable(String text) implements Initialization {}

    /// Parses the value of an existing key.
    static Initialization parse(String text, Revision revision) {
        if (text.isEmpty()) {
            return new InProgress(revision);
        }
        return SystemId.isValid(text) ? new Done(new SystemId(text)) : new Unreadable(text);
    }
}
