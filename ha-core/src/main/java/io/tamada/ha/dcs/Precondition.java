package io.tamada.ha.dcs;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Revision;

/// The condition that a key must meet for a write to be applied. Every write has one.
public sealed interface Precondition {

    /// The key does not exist.
    record Absent() implements Precondition {}

    /// The key exists at exactly this revision.
    record At(Revision revision) implements Precondition {}

    /// No condition: the last writer wins.
    record Whatever() implements Precondition {}

    static Precondition absent() {
        return new Absent();
    }

    /// Requires the key to be unchanged since it was read: at this revision, or absent for
    /// [ClusterView#ABSENT].
    static Precondition at(Revision revision) {
        return revision.equals(ClusterView.ABSENT) ? absent() : new At(revision);
    }

    static Precondition whatever() {
        return new Whatever();
    }
}
