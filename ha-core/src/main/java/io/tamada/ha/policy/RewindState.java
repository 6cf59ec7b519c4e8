package io.tamada.ha.policy;

/// What is known about whether the local data can follow the leader.
public sealed interface RewindState {

    /// There is no sign of divergence.
    record Unsuspected() implements RewindState {}

    /// The data must be compared with the leader.
    record Check() implements RewindState {}

    /// The data has diverged.
    record Needed(String reason, boolean rewindable) implements RewindState {}

    /// The data was compared and can follow the leader.
    record NotNeeded() implements RewindState {}

    /// `pg_rewind` succeeded, or a reinitialization succeeded in maintenance mode.
    record Rewound() implements RewindState {}

    /// `pg_rewind` failed permanently.
    record Failed(String problem) implements RewindState {}

    /// Whether a comparison or a rewind is required before streaming.
    default boolean isPending() {
        return this instanceof Check || this instanceof Needed;
    }

    /// Whether the data is on another branch with the same timeline number as the cluster. A
    /// comparison of timeline numbers and positions cannot detect this.
    default boolean isForGood() {
        return this instanceof Needed(_, boolean rewindable) && !rewindable;
    }

    default boolean wasExecuted() {
        return this instanceof Rewound || this instanceof Failed;
    }
}
