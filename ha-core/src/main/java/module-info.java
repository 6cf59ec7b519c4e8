/// The Tamada HA engine: the domain model, the DCS interface, the pure failover policy and the loop
/// that executes it. Depends only on the JDK.
module io.tamada.ha {
    requires static org.jspecify;

    exports io.tamada.ha;
    exports io.tamada.ha.dcs;
    exports io.tamada.ha.health;
    exports io.tamada.ha.model;
    exports io.tamada.ha.policy;
    exports io.tamada.ha.policy.agent;
    exports io.tamada.ha.policy.bootstrap;
    exports io.tamada.ha.policy.election;
    exports io.tamada.ha.policy.leader;
    exports io.tamada.ha.policy.lease;
    exports io.tamada.ha.policy.recovery;
    exports io.tamada.ha.policy.slots;
    exports io.tamada.ha.policy.standby;
    exports io.tamada.ha.policy.sync;
    exports io.tamada.ha.port;
    exports io.tamada.ha.reconcile;
    exports io.tamada.ha.time;

    uses io.tamada.ha.dcs.DcsProvider;
}
