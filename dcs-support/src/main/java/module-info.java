/// Code shared by the DCS backends: Patroni's key layout and JSON formats, and an implementation of
/// the DCS interface on top of key-value operations.
// The modules of the qualified export are built later, so the compiler cannot resolve them.
// Open, because the backends run on the class path and use packages with a qualified export.
@SuppressWarnings("module")
open module io.tamada.dcs {
    requires static org.jspecify;
    requires transitive io.tamada.ha;
    requires io.tamada.io;
    requires com.google.gson;
    requires transitive java.net.http;

    exports io.tamada.dcs;
    exports io.tamada.dcs.health;
    exports io.tamada.dcs.plan;
    exports io.tamada.dcs.codec to
            io.tamada.dcs.etcd,
            io.tamada.dcs.kubernetes,
            io.tamada.node,
            io.tamada.rest,
            io.tamada.simulator,
            io.tamada.testkit;
    exports io.tamada.dcs.internal to
            io.tamada.client,
            io.tamada.ctl,
            io.tamada.dcs.consul,
            io.tamada.dcs.etcd,
            io.tamada.dcs.kubernetes,
            io.tamada.dcs.raft,
            io.tamada.dcs.zookeeper,
            io.tamada.node,
            io.tamada.rest,
            io.tamada.testkit;
    exports io.tamada.dcs.health.internal to
            io.tamada.client,
            io.tamada.ctl,
            io.tamada.rest,
            io.tamada.simulator;
    exports io.tamada.dcs.plan.internal to
            io.tamada.client,
            io.tamada.rest;
    exports io.tamada.dcs.config to
            io.tamada.client,
            io.tamada.rest;
    exports io.tamada.dcs.journal to
            io.tamada.client,
            io.tamada.rest;
    exports io.tamada.dcs.call to
            io.tamada.dcs.consul,
            io.tamada.dcs.etcd,
            io.tamada.dcs.kubernetes;
    exports io.tamada.dcs.peer to
            io.tamada.client,
            io.tamada.node,
            io.tamada.pg,
            io.tamada.rest;
}
