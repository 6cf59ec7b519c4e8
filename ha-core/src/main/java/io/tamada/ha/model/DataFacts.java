package io.tamada.ha.model;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Properties of the local data directory, other than the server state.
///
/// @param location opaque identifiers of this directory on this host since its last boot; empty if
///   unknown. Two agents that share an identifier manage the same directory
/// @param history the timeline history of the running server; null if unknown
/// @param interrupted an operation on the directory that started but did not finish
/// @param readsArchive whether a standby may fetch WAL and history files from an archive; true if
///   unknown
/// @param lineage the promotions that lead to the data, whether or not the server is running
/// @param newestTimeline the highest timeline number that the local history files show as used, so
///   that a promotion needs a higher one; 0 if unknown
public record DataFacts(
        Set<String> location,
        @Nullable TimelineHistory history,
        Interrupted interrupted,
        boolean readsArchive,
        Lineage lineage,
        int newestTimeline) {

    /// Nothing is known.
    public static final DataFacts NONE = new DataFacts(Set.of(), null, Interrupted.NOTHING);

    /// An interrupted operation. The directory looks complete but must not be started normally.
    public enum Interrupted {
        NOTHING,
        /// The data was created or restored, but its recovery or `post_bootstrap` did not finish.
        BOOTSTRAP,
        /// `pg_rewind` modified only some of the files.
        REWIND
    }

    public DataFacts {
        location = Set.copyOf(location);
    }

    /// Creates the facts without information about promotions.
    public DataFacts(
            Set<String> location,
            @Nullable TimelineHistory history,
            Interrupted interrupted,
            boolean readsArchive) {
        this(location, history, interrupted, readsArchive, Lineage.UNKNOWN, 0);
    }

    /// Creates the facts without information about an archive.
    public DataFacts(
            Set<String> location, @Nullable TimelineHistory history, Interrupted interrupted) {
        this(location, history, interrupted, true);
    }
}
