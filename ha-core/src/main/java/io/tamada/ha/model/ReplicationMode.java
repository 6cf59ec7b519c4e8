package io.tamada.ha.model;

/// Defines which standbys, and how many, must confirm a commit.
public sealed interface ReplicationMode {

    /// Commits do not wait for a standby.
    record Asynchronous() implements ReplicationMode {}

    /// Commits wait for specific standbys.
    ///
    /// @param nodeCount the number of standbys, at least 1
    /// @param strict whether commits wait even if no standby is available
    record Priority(int nodeCount, boolean strict) implements ReplicationMode {}

    /// Commits wait for any `nodeCount` standbys.
    record Quorum(int nodeCount, boolean strict) implements ReplicationMode {}

    static ReplicationMode asynchronous() {
        return new Asynchronous();
    }

    default boolean isSynchronous() {
        return !(this instanceof Asynchronous);
    }

    default boolean isQuorum() {
        return this instanceof Quorum;
    }

    /// Returns the configured number of synchronous standbys; 0 in asynchronous mode.
    default int wanted() {
        return switch (this) {
            case Asynchronous() -> 0;
            case Priority(int n, _) -> n;
            case Quorum(int n, _) -> n;
        };
    }

    default boolean isStrict() {
        return switch (this) {
            case Asynchronous() -> false;
            case Priority(_, boolean strict) -> strict;
            case Quorum(_, boolean strict) -> strict;
        };
    }
}
