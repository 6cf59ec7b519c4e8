package io.tamada.simulator.invariant;

import io.tamada.simulator.world.PostgresServer;

/// An agent that exits cleanly with its server stopped leaves no fencing armed. Otherwise a lease
/// guard would kill the next server started there, and a watchdog would reset the host.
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
