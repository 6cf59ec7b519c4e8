package io.tamada.simulator;

import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.policy.HaPolicy;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.Step;
import io.tamada.ha.port.PeerClient;
import io.tamada.ha.port.PostgresControl;
import io.tamada.ha.port.Watchdog;
import io.tamada.ha.port.internal.RecordStorage;
import io.tamada.ha.time.TimeSource;
import java.util.function.Function;

/// The engine to simulate: the production engine or a mutant of it.
///
/// A mutant falsifies the production policy's observations, alters its decisions, or wraps a port.
/// The code under test thus stays unchanged, and a mutant keeps the meaning of its name.
public interface Variant {

    /// Its name, as given to `--mutant`.
    String name();

    /// A description of its defect.
    String sentence();

    /// The policy of one engine; may keep state.
    default Function<Observation, Step> policy() {
        HaPolicy policy = new HaPolicy();
        return policy::decide;
    }

    default DistributedConfigStore store(DistributedConfigStore store, TimeSource time) {
        return store;
    }

    default PostgresControl postgres(PostgresControl server) {
        return server;
    }

    default PeerClient peers(PeerClient peers) {
        return peers;
    }

    default RecordStorage records(RecordStorage disk) {
        return disk;
    }

    default Watchdog guard(Watchdog guard) {
        return guard;
    }

    default TimeSource time(TimeSource time) {
        return time;
    }

    /// The production policy.
    Variant PRODUCTION =
            new Variant() {
                @Override
                public String name() {
                    return "production";
                }

                @Override
                public String sentence() {
                    return "no defect";
                }
            };
}
