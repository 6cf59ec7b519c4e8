package io.tamada.ha.model;

/// The condition under which a primary keeps running while the DCS is unreachable.
public enum FailsafeMode {
    /// Never. The primary is demoted.
    OFF,
    /// All other members consent. This is Patroni's rule, and the only one used in a mixed cluster.
    ALL,
    /// A majority consents, and a failover requires a majority of votes. Needs at least three
    /// members that all support this mode; otherwise behaves like [#ALL].
    QUORUM
}
