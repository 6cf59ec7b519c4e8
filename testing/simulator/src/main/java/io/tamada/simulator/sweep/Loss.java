package io.tamada.simulator.sweep;

import io.tamada.simulator.fault.Fault;
import java.time.Duration;
import java.util.List;

/// How hosts are lost for good.
enum Loss {
    POWER,

    /// The host also led the DCS, which must elect another leader first.
    POWER_OF_DCS_LEADER,

    /// The host keeps running, and its clients still reach it.
    PARTITION;

    void strike(Stage stage, List<String> hosts) {
        stage.world().note("sweep", "loss", () -> this + " " + hosts);
        for (String host : hosts) {
            stage.witness().lost(host);
            if (this == PARTITION) {
                stage.inject(new Fault.Isolate(host, false), Duration.ofHours(1));
            } else {
                stage.host(host).takeOutOfService();
            }
        }
        // A fault begins with the next step of the scheduler.
        stage.pass(Duration.ZERO);
        if (this == POWER_OF_DCS_LEADER && !stage.world().store().isSilent()) {
            stage.world().store().elect(Event.ELECTION.toNanos());
        }
    }
}
