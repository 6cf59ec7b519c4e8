package io.tamada.simulator.invariant;

import io.tamada.simulator.world.PostgresServer;
import java.util.function.BooleanSupplier;

/// A primary that serves its clients is not stopped because the agent can't log in: design
/// invariant 9.
public final class ServingPrimaryStays extends Watching {

    private final BooleanSupplier quiet;

    /// @param quiet whether nothing else is wrong, or was a moment ago
    public ServingPrimaryStays(Judgement judgement, BooleanSupplier quiet) {
        super(judgement);
        this.quiet = quiet;
    }

    @Override
    public void stopsServing(PostgresServer server) {
        if (server.locksAgentOut() && quiet.getAsBoolean()) {
            violated(
                    server.machine().name() + " was stopped while only its agent could not log in");
        }
    }
}
