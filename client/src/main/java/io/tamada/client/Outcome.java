package io.tamada.client;

/// How a request ended.
public enum Outcome {
    /// It was carried out.
    DONE,
    /// It is scheduled or has begun, and is not finished.
    ACCEPTED,
    /// It was invalid, was refused or has failed.
    REFUSED,
    /// There was no answer in time: it may have been carried out. Check before repeating it.
    UNKNOWN;

    /// Whether it is [#DONE] or [#ACCEPTED].
    public boolean isSuccess() {
        return this == DONE || this == ACCEPTED;
    }

    /// The outcome of two requests together.
    public Outcome worse(Outcome other) {
        return compareTo(other) >= 0 ? this : other;
    }
}
