package io.tamada.ha.model;

/// The source from which a standby receives WAL.
public sealed interface Upstream {

    /// No upstream. The standby waits for a leader or uses only the archive.
    record None() implements Upstream {}

    /// A member of this cluster.
    ///
    /// @param connUrl the URL that the member publishes
    record Member(MemberName name, String connUrl) implements Upstream {}

    /// The source cluster of this standby cluster.
    record Remote(StandbyCluster source) implements Upstream {}

    static Upstream none() {
        return new None();
    }

    default boolean isNone() {
        return this instanceof None;
    }
}
