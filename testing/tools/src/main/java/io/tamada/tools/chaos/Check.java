package io.tamada.tools.chaos;

import org.jspecify.annotations.NullMarked;

/// A guarantee that is checked in each round. An instance belongs to one cluster.
@NullMarked
public interface Check {

    default void before(Round round) throws Exception {}

    /// Reports a violation by [Round#violated], or by an exception.
    void after(Round round) throws Exception;

    /// Whether it can tell anything only when the cluster has healed.
    default boolean needsHealedCluster() {
        return true;
    }
}
