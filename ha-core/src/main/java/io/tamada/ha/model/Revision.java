package io.tamada.ha.model;

/// An opaque version of a key. Revisions can be compared only for equality, and only within one
/// DCS.
public record Revision(String value) {

    public static Revision of(long value) {
        return new Revision(Long.toString(value));
    }

    @Override
    public String toString() {
        return value;
    }
}
