package io.tamada.simulator.invariant;

import io.tamada.simulator.world.PostgresServer;

/// No member of a standby cluster is promoted or accepts writes while its source does.
public final class StandbyClusterIsReadOnly extends Watching {

    public StandbyClusterIsReadOnly(Judgement judgement) {
        super(judgement);
    }

    @Override
    public void becameWritable(PostgresServer server) {
        PostgresServer source = world().source().server();
        if (source != null && source.phase() != PostgresServer.Phase.DOWN) {
            violated(server.machine().name() + " accepts writes beside the source cluster");
        }
    }
}
