package io.tamada.simulator.invariant;

import io.tamada.simulator.world.PostgresServer;

/// An agent that ends in good order with its server down leaves nothing armed: a guard would kill
/// whatever is started there next, and a watchdog would reset the machine.
public final class GuardStandsDown extends Watching {

    public GuardStandsDown(Judgement judgement) {
        super(judgement);
    }

    @Override
    public void guardLeftArmed(PostgresServer server) {
        if (server.phase() == PostgresServer.Phase.DOWN) {
            violated(server.machine().name() + " exited cleanly but left its lease guard armed");
        }
    }
}
