package io.tamada.operations.journal;

import java.util.Locale;

/// How a leader came to replace its predecessor.
public enum ChangeKind {
    /// An operator asked the leader to hand over.
    SWITCHOVER,
    /// The leader's agent was shut down.
    HANDOVER,
    /// The leader failed, or an operator promoted another member without it.
    FAILOVER,
    /// The same member leads again.
    RESTART,
    /// The cluster got its first primary, by a bootstrap or as a former standby cluster.
    PROMOTION,
    /// A switchover or failover was requested and given up, so the leader did not change.
    ABANDONED,
    /// The available journals do not show how the leader changed.
    UNKNOWN;

    /// Returns the name under which it is published.
    public String code() {
        return name().toLowerCase(Locale.ROOT);
    }
}
