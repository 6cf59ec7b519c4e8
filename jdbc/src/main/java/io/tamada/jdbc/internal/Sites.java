package io.tamada.jdbc.internal;

import java.util.HashSet;
import java.util.Set;

/// Tracks the scopes that share a system identifier: a primary cluster, its standby clusters, and
/// unrelated copies. Each has its own leader key and its own timelines, so neither can show which
/// scope the application should use. Not thread-safe.
final class Sites {

    /// The scopes that have had a standby leader since they last had the primary.
    private final Set<String> following = new HashSet<>();

    private boolean chosen;

    void follows(String scope) {
        following.add(scope);
    }

    void leads(String scope) {
        following.remove(scope);
    }

    /// Records that the application has received a connection while the primary's scope was known.
    void choose() {
        chosen = true;
    }

    boolean isChosen() {
        return chosen;
    }

    /// Whether one of the scopes is known to replicate from the other, or they are the same.
    boolean areLinked(String one, String other) {
        return one.equals(other) || following.contains(one) || following.contains(other);
    }
}
