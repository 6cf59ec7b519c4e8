/// The Tamada HA engine: the domain model, the DCS interface, the pure failover policy and the loop
/// that executes it. Depends only on the JDK.
// The codec's module is built later, so the compiler does not know it yet.
@SuppressWarnings("module")
module io.tamada.ha {
    requires static org.jspecify;

    exports io.tamada.ha;
    exports io.tamada.ha.dcs;
    exports io.tamada.ha.health;
    exports io.tamada.ha.model;
    exports io.tamada.ha.policy;
    // The journal's codec reads the records of the policy's memory.
    exports io.tamada.ha.policy.agent to
            io.tamada.dcs;
    exports io.tamada.ha.policy.bootstrap to
            io.tamada.dcs;
    exports io.tamada.ha.policy.election to
            io.tamada.client,
            io.tamada.dcs;
    exports io.tamada.ha.policy.leader to
            io.tamada.dcs;
    exports io.tamada.ha.policy.lease to
            io.tamada.dcs;
    exports io.tamada.ha.policy.recovery to
            io.tamada.dcs;
    exports io.tamada.ha.policy.slots to
            io.tamada.dcs;
    exports io.tamada.ha.policy.standby to
            io.tamada.dcs;
    exports io.tamada.ha.policy.sync to
            io.tamada.dcs;
    exports io.tamada.ha.policy.upgrade to
            io.tamada.dcs;
    exports io.tamada.ha.port;
    exports io.tamada.ha.reconcile;
    exports io.tamada.ha.storage;
    exports io.tamada.ha.time;
    exports io.tamada.ha.upgrade to
            io.tamada.client,
            io.tamada.dcs,
            io.tamada.node,
            io.tamada.pg,
            io.tamada.rest,
            io.tamada.simulator;
    exports io.tamada.ha.limits to
            io.tamada.client,
            io.tamada.configuration,
            io.tamada.ctl,
            io.tamada.node,
            io.tamada.pg,
            io.tamada.rest;
    exports io.tamada.ha.settings to
            io.tamada.agent,
            io.tamada.citus,
            io.tamada.client,
            io.tamada.configuration,
            io.tamada.node,
            io.tamada.pg,
            io.tamada.rest;

    uses io.tamada.ha.dcs.DcsProvider;
}
