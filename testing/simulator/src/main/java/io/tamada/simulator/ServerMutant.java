package io.tamada.simulator;

import io.tamada.ha.port.PostgresControl;
import io.tamada.ha.port.PostgresFacts;
import io.tamada.ha.port.internal.ForwardingPostgresControl;
import io.tamada.simulator.world.PostgresPort;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/// An engine with a defect in the manager of its server.
record ServerMutant(String name, String sentence, UnaryOperator<PostgresControl> change)
        implements Variant {

    /// Returns one whose defect is put into the simulated manager, such as into one of its plans.
    static Variant planted(String name, String sentence, Consumer<PostgresPort> plant) {
        return new ServerMutant(
                name,
                sentence,
                server -> {
                    plant.accept((PostgresPort) server);
                    return server;
                });
    }

    /// Returns one that receives falsified facts.
    static Variant misinformed(String name, String sentence, UnaryOperator<PostgresFacts> lie) {
        return new ServerMutant(
                name,
                sentence,
                server ->
                        new ForwardingPostgresControl(server) {
                            @Override
                            public PostgresFacts facts() {
                                return lie.apply(super.facts());
                            }
                        });
    }

    @Override
    public PostgresControl postgres(PostgresControl server) {
        return change.apply(server);
    }
}
