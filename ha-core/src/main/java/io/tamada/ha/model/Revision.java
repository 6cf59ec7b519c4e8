package io.tamada.ha.model;

/// An opaque version of a key. Revisions can be compared only for equality, and only within one
/// DCS.
///
/// @param isOfContent whether it is a digest of the value instead of a counter of writes, so that
///   writing the same value again gives the same revision
public record Revision(String value, boolean isOfContent) {

    public Revision(String value) {
        this(value, false);
    }

    public static Revision of(long value) {
        return new Revision(Long.toString(value));
    }

    /// Returns a revision for a DCS that does not count the writes of the key.
    public static Revision ofContent(String digest) {
        return new Revision(digest, true);
    }

    @Override
    public String toString() {
        return value;
    }
}
