package io.tamada.jdbc.internal;

import java.util.HashSet;
import java.util.Set;

/// Decides between scopes that share a system identifier: a primary cluster, its standby clusters
/// and mere copies. Each has its own leader key and counts its own timelines, so neither tells
/// which one is right. Not thread-safe.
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

    /// Records that the application has got a connection while the primary's scope was known.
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
