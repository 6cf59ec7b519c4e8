package io.tamada.client;

/// Whether an operation has changed the cluster.
public enum Changed {
    /// Nothing was changed.
    NO,
    /// Something may have been changed, or may still change.
    MAYBE,
    /// Something was changed. If the operation has not succeeded, it has stopped half-way or is
    /// still in progress.
    YES
}
