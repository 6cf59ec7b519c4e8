package io.tamada.ha.dcs;

/// The result of acquiring or renewing the leader lease.
public sealed interface LeaseResult {

    /// The DCS granted the lease.
    record Granted(LeaseGrant grant) implements LeaseResult {}

    /// The DCS refused: another member holds the lease, or this member has lost it.
    record Refused(String reason) implements LeaseResult {}

    /// The result is unknown. The lease may have been granted.
    record Unknown(String problem) implements LeaseResult {}
}
