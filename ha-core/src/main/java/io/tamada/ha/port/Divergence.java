package io.tamada.ha.port;

/// The result of comparing the local data with the timeline of a source.
public sealed interface Divergence {

    /// The local WAL is a prefix of the source's history, so streaming will work.
    record None() implements Divergence {}

    /// The local WAL contains records that are not in the source's history.
    ///
    /// @param rewindable false if `pg_rewind` cannot detect it, because two branches share a
    ///   timeline number
    record Diverged(String reason, boolean rewindable) implements Divergence {

        /// Creates the usual case, which a rewind can repair.
        public Diverged(String reason) {
            this(reason, true);
        }
    }

    /// The result is not known yet: the source is unreachable or not a primary, or the local server
    /// is not ready.
    record Undecided(String problem) implements Divergence {}
}
