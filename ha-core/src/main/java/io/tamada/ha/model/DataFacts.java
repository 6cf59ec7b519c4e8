package io.tamada.ha.model;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What is known about the local data directory besides the state of its server.
///
/// @param location opaque identifiers of this directory on this running machine. Two agents manage
///   the same directory when they share one. Empty when unknown
/// @param history the history of the timeline that the running server is on; null when unknown
/// @param interrupted work on the directory that was started and did not finish
/// @param readsArchive as a standby it may fetch WAL and timeline histories from an archive; true
///   when unknown
public record DataFacts(
        Set<String> location,
        @Nullable TimelineHistory history,
        Interrupted interrupted,
        boolean readsArchive) {

    /// Nothing is known.
    public static final DataFacts NONE = new DataFacts(Set.of(), null, Interrupted.NOTHING);

    /// Work that leaves a directory which looks complete but must not be started as usual.
    public enum Interrupted {
        NOTHING,
        /// The data was created or restored, but its recovery or `post_bootstrap` did not finish.
        BOOTSTRAP,
        /// `pg_rewind` changed some files and not others.
        REWIND
    }

    public DataFacts {
        location = Set.copyOf(location);
    }

    /// Without knowledge of an archive.
    public DataFacts(
            Set<String> location, @Nullable TimelineHistory history, Interrupted interrupted) {
        this(location, history, interrupted, true);
    }
}
