package io.tamada.jdbc.internal;

/// The servers that a connection may go to.
///
/// @param maxLag the limit for standbys in bytes, or [#ANY_LAG]
/// @param balanced whether equally suitable servers are tried in random order
record Target(Kind kind, long maxLag, boolean balanced) {

    static final long ANY_LAG = Long.MAX_VALUE;
    static final Target PRIMARY = new Target(Kind.PRIMARY, ANY_LAG, true);

    /// The values of `targetServerType`.
    enum Kind {
        PRIMARY,
        PREFER_PRIMARY,
        ANY,
        PREFER_STANDBY,
        STANDBY
    }

    boolean standby() {
        return kind != Kind.PRIMARY;
    }

    boolean primary() {
        return kind != Kind.STANDBY;
    }

    @Override
    public String toString() {
        return !standby() ? "primary" : primary() ? "standby or primary" : "eligible standby";
    }
}
