/// The Tamada HA engine: the domain model, the DCS interface, the pure failover policy and the loop
/// that executes it. Depends only on the JDK.
// The other modules are built later, so the compiler does not know them yet.
// Open, because the backends run on the class path and use packages with a qualified export.
@SuppressWarnings("module")
open module io.tamada.ha {
    requires static org.jspecify;

    exports io.tamada.ha;
    exports io.tamada.ha.dcs;
    exports io.tamada.ha.health;
    exports io.tamada.ha.model;
    exports io.tamada.ha.port;
    exports io.tamada.ha.time;
    exports io.tamada.ha.model.internal to
            io.tamada.agent,
            io.tamada.citus,
            io.tamada.client,
            io.tamada.configuration,
            io.tamada.ctl,
            io.tamada.dcs,
            io.tamada.dcs.consul,
            io.tamada.dcs.etcd,
            io.tamada.dcs.kubernetes,
            io.tamada.dcs.raft,
            io.tamada.dcs.zookeeper,
            io.tamada.io,
            io.tamada.node,
            io.tamada.operations,
            io.tamada.pg,
            io.tamada.rest,
            io.tamada.simulator,
            io.tamada.testkit;
    exports io.tamada.ha.dcs.internal to
            io.tamada.pg,
            io.tamada.testkit;
    exports io.tamada.ha.health.internal to
            io.tamada.client,
            io.tamada.operations,
            io.tamada.rest;
    exports io.tamada.ha.port.internal to
            io.tamada.citus,
            io.tamada.node,
            io.tamada.operations,
            io.tamada.pg,
            io.tamada.rest,
            io.tamada.simulator,
            io.tamada.testkit;
    exports io.tamada.ha.journal to
            io.tamada.node,
            io.tamada.operations,
            io.tamada.rest,
            io.tamada.testkit;
    exports io.tamada.ha.reconcile to
            io.tamada.citus,
            io.tamada.dcs.consul,
            io.tamada.dcs.kubernetes,
            io.tamada.node,
            io.tamada.pg;
    exports io.tamada.ha.policy to
            io.tamada.agent,
            io.tamada.client,
            io.tamada.node,
            io.tamada.operations,
            io.tamada.pg,
            io.tamada.simulator,
            io.tamada.testkit;
    // The journal's codec reads the records of the policy's memory.
    exports io.tamada.ha.policy.state to
            io.tamada.operations,
            io.tamada.testkit;
    exports io.tamada.ha.policy.questions.election to
            io.tamada.client,
            io.tamada.operations;
    exports io.tamada.ha.policy.questions.sync to
            io.tamada.operations;
    exports io.tamada.ha.upgrade to
            io.tamada.client,
            io.tamada.node,
            io.tamada.operations,
            io.tamada.pg,
            io.tamada.rest,
            io.tamada.simulator,
            io.tamada.testkit;
    exports io.tamada.ha.limits to
            io.tamada.agent,
            io.tamada.client,
            io.tamada.configuration,
            io.tamada.ctl,
            io.tamada.dcs,
            io.tamada.io,
            io.tamada.node,
            io.tamada.operations,
            io.tamada.pg,
            io.tamada.rest,
            io.tamada.testkit;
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
