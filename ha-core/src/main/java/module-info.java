/// The Tamada HA engine: the domain model, the DCS interface, the pure failover policy and the loop
/// that executes it. Depends only on the JDK.
module io.tamada.ha {
    requires static org.jspecify;

    exports io.tamada.ha;
    exports io.tamada.ha.dcs;
    exports io.tamada.ha.health;
    exports io.tamada.ha.model;
    exports io.tamada.ha.policy;
    exports io.tamada.ha.port;
    exports io.tamada.ha.reconcile;
    exports io.tamada.ha.time;

    uses io.tamada.ha.dcs.DcsProvider;
}
