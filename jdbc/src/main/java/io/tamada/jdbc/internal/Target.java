package io.tamada.jdbc.internal;

/// The servers that a connection may go to.
///
/// @param maxLag the limit for standbys in bytes, or [#ANY_LAG]
record Target(boolean standby, boolean primary, long maxLag) {

    static final long ANY_LAG = Long.MAX_VALUE;
    static final Target PRIMARY = new Target(false, true, ANY_LAG);

    @Override
    public String toString() {
        return !standby ? "primary" : primary ? "standby or primary" : "eligible standby";
    }
}
