package io.tamada.simulator.invariant;

import io.tamada.simulator.world.PostgresServer;
import java.util.function.Predicate;

/// No lease guard kills a primary whose engine could see to it: one that is well renews its lease
/// when the store is back in time, or stops the server in order.
public final class GuardIsLastResort extends Watching {

    private final Predicate<String> isExcused;

    /// @param isExcused whether something that is wrong with this machine, or was a moment ago,
    ///   keeps its engine from acting in time
    public GuardIsLastResort(Judgement judgement, Predicate<String> isExcused) {
        super(judgement);
        this.isExcused = isExcused;
    }

    @Override
    public void guardStrikes(PostgresServer server) {
        String name = server.machine().name();
        if (!judgement().isPaused() && !isExcused.test(name)) {
            violated(
                    "the lease guard of "
                            + name
                            + " had to stop a primary whose engine was healthy");
        }
    }
}
