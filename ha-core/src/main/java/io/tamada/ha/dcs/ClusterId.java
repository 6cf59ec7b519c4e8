package io.tamada.ha.dcs;

import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/// Identifies a cluster, or one group of a Citus cluster, within a namespace of the DCS.
///
/// @param scope the cluster name
/// @param group the Citus group; null without Citus
public record ClusterId(String scope, @Nullable Integer group) implements Comparable<ClusterId> {

    private static final Comparator<ClusterId> ORDER =
            Comparator.comparing(ClusterId::scope)
                    .thenComparingInt(id -> id.group() == null ? -1 : id.group());

    /// Sorts by name, and then by group.
    @Override
    public int compareTo(ClusterId other) {
        return ORDER.compare(this, other);
    }

    /// Returns `demo`, or `demo/1` for a Citus group.
    @Override
    public String toString() {
        return group == null ? scope : scope + "/" + group;
    }
}
