package io.tamada.simulator.invariant;

import io.tamada.simulator.world.PostgresServer;
import java.util.function.Predicate;

/// The lease guard never kills a primary whose engine is healthy. Such an engine renews the lease
/// if the DCS returns in time, or stops the server itself.
public final class GuardIsLastResort extends Watching {

    private final Predicate<String> isExcused;

    /// @param isExcused whether a current or recent fault prevents this host's engine from acting
    ///   in time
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
                            + " had to stop a server whose engine was healthy");
        }
    }
}
