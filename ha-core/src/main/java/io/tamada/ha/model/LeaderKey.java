package io.tamada.ha.model;

/// The `/leader` key: free, or held by a member.
public sealed interface LeaderKey {

    /// The key does not exist, or its lease has expired.
    record Free() implements LeaderKey {}

    /// A member holds the key.
    ///
    /// @param name the holder, which may be missing from the members of the view
    /// @param revision the version of the key
    /// @param session the backend's identifier of the lease or session; empty if the backend has
    ///   none
    record HeldBy(MemberName name, Revision revision, String session) implements LeaderKey {}

    static LeaderKey free() {
        return new Free();
    }

    default boolean isFree() {
        return this instanceof Free;
    }

    default boolean isHeldBy(MemberName name) {
        return this instanceof HeldBy(var holder, _, _) && holder.equals(name);
    }
}
