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
    exports io.tamada.dcs.codec to
            io.tamada.dcs.etcd,
            io.tamada.dcs.kubernetes,
            io.tamada.simulator;
    exports io.tamada.dcs.internal to
            io.tamada.client,
            io.tamada.ctl,
            io.tamada.dcs.consul,
            io.tamada.dcs.etcd,
            io.tamada.dcs.kubernetes,
            io.tamada.dcs.raft,
            io.tamada.dcs.zookeeper,
            io.tamada.node,
            io.tamada.operations,
            io.tamada.rest,
            io.tamada.testkit;
    exports io.tamada.dcs.call to
            io.tamada.dcs.consul,
            io.tamada.dcs.etcd,
            io.tamada.dcs.kubernetes;
}
