package io.tamada.client;

/// Whether an operation has changed the cluster.
public enum Changed {
    /// Nothing was changed.
    NO,
    /// Something may have been changed, or may still change.
    MAYBE,
    /// Something was changed. Without success, the operation has stopped half-way or goes on.
    YES
}
