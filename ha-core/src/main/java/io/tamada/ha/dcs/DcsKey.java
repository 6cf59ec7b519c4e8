package io.tamada.ha.dcs;

import io.tamada.ha.model.MemberName;

/// The keys that a DCS holds for a cluster. Each backend defines their actual names.
public sealed interface DcsKey {

    /// The keys that exist once per cluster.
    enum Single implements DcsKey {
        INITIALIZE,
        CONFIG,
        LEADER,
        STATUS,
        SYNC,
        FAILOVER,
        HISTORY,
        FAILSAFE,
        UPGRADE
    }

    record Member(MemberName name) implements DcsKey {}

    DcsKey INITIALIZE = Single.INITIALIZE;
    DcsKey CONFIG = Single.CONFIG;
    DcsKey LEADER = Single.LEADER;
    DcsKey STATUS = Single.STATUS;
    DcsKey SYNC = Single.SYNC;
    DcsKey FAILOVER = Single.FAILOVER;
    DcsKey HISTORY = Single.HISTORY;
    DcsKey FAILSAFE = Single.FAILSAFE;
    DcsKey UPGRADE = Single.UPGRADE;

    static DcsKey member(MemberName name) {
        return new Member(name);
    }
}
