package io.tamada.simulator.invariant;

import io.tamada.simulator.world.PostgresServer;

/// The agent ends a session that is not in the way of replay only if PostgreSQL does not show which
/// one is.
public final class BystandersStay extends Watching {

    public BystandersStay(Judgement judgement) {
        super(judgement);
    }

    @Override
    public void bystanderEnded(PostgresServer standby, boolean blockerIsVisible) {
        if (blockerIsVisible) {
            violated(standby.machine().name() + " has ended a session that was not in the way");
        }
    }
}
