package io.tamada.ha.policy.questions.sync;

import io.tamada.ha.model.SyncState;

/// One safe step toward the desired set of synchronous standbys.
public sealed interface SyncStep {

    /// The desired state is reached.
    record Settled() implements SyncStep {}

    /// No step is possible until standbys have confirmed.
    record Await(String what) implements SyncStep {}

    /// Commits wait because strict mode is on and too few standbys are available.
    record TooFewStandbys() implements SyncStep {}

    record WriteKey(SyncState state) implements SyncStep {}

    record SetNames(String names) implements SyncStep {}
}
