package io.tamada.ha.model;

/// An opaque version of a key. Revisions can be compared only for equality, and only within one
/// DCS.
///
/// @param isOfContent whether it stands for a value and not for a write, and so returns when the
///   same value is written again
public record Revision(String value, boolean isOfContent) {

    public Revision(String value) {
        this(value, false);
    }

    public static Revision of(long value) {
        return new Revision(Long.toString(value));
    }

    /// For a DCS that counts no writes of the key.
    public static Revision ofContent(String digest) {
        return new Revision(digest, true);
    }

    @Override
    public String toString() {
        return value;
    }
}
