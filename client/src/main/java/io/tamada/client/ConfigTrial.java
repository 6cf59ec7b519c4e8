package io.tamada.client;

/// Which members try a change of the dynamic configuration before it is stored.
public enum ConfigTrial {
    /// None. The client makes only its own checks, and waits for no member.
    NONE,
    /// All members, if the change concerns PostgreSQL.
    IF_NEEDED,
    /// All members.
    ALWAYS
}
