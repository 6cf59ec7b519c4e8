package io.tamada.simulator.invariant;

import io.tamada.simulator.world.Machine;
import io.tamada.simulator.world.PostgresServer;
import java.util.HashMap;
import java.util.Map;

/// A request that the archive does not answer keeps a standby from its upstream only briefly.
public final class ArchiveDelaysNoStream extends Watching {

    private static final long SECOND = 1_000_000_000L;
    private static final long EVERY = 5 * SECOND;

    /// One request takes twice as long.
    private static final long WAIT_MAX = 30 * SECOND;

    /// For how long a standby could have streamed.
    private final Map<Machine, Long> kept = new HashMap<>();

    public ArchiveDelaysNoStream(Judgement judgement) {
        super(judgement);
        world().scheduler().in(EVERY, this::look);
    }

    private void look() {
        for (Machine machine : world().machines()) {
            PostgresServer server = machine.postgres();
            if (server.phase() != PostgresServer.Phase.STANDBY
                    || server.recovery().waitedNanos() == 0
                    || !machine.isTended()
                    || server.servingUpstream() == null) {
                kept.remove(machine);
            } else if (kept.merge(machine, EVERY, Long::sum) > WAIT_MAX
                    && server.recovery().waitedNanos() > WAIT_MAX) {
                violated(machine.name() + " waits for the archive, although its upstream serves");
            }
        }
        world().scheduler().in(EVERY, this::look);
    }
}
