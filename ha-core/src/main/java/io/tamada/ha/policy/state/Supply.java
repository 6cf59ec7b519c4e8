package io.tamada.ha.policy.state;

/// Whether the running standby is known to receive the leader's WAL.
public enum Supply {

    /// The standby has received no WAL since the server or the agent started.
    UNPROVEN,
    /// The standby has streamed or has received new WAL.
    PROVEN,
    /// The standby was found unable to get the WAL that it lacks, and has received none since.
    CUT_OFF,
    /// The server's last WAL is what it wrote as a primary, and the agent has not read the DCS
    /// since the server became a standby.
    OWN
}
