package io.tamada.client;

/// How a request ended.
public enum Outcome {
    /// The request was completed, or the cluster was already in the requested state.
    DONE,
    /// The request is scheduled or in progress.
    ACCEPTED,
    /// The request was invalid, was rejected or failed. [OperationResult#changed()] distinguishes a
    /// refusal from a failure half-way.
    REFUSED,
    /// No response arrived in time, so the request may have been executed. Check the cluster before
    /// repeating it.
    UNKNOWN;

    /// Returns whether this is [#DONE] or [#ACCEPTED].
    public boolean isSuccess() {
        return this == DONE || this == ACCEPTED;
    }

    /// Returns the worse of two outcomes.
    public Outcome worse(Outcome other) {
        return compareTo(other) >= 0 ? this : other;
    }
}
