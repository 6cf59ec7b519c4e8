package io.tamada.ha.policy.state;

/// What is known about whether the running standby gets the leader's WAL.
public enum Supply {

    /// It has received none since it or the agent started.
    UNPROVEN,
    PROVEN,
    /// It was found unable to get the WAL that it lacks, and has received none since.
    CUT_OFF,
    /// Its WAL ends with what it wrote as a primary, and it has not read the DCS as a standby.
    OWN
}
