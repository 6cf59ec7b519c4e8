package io.tamada.simulator;

import io.tamada.ha.port.ArchiveNeed;
import io.tamada.ha.port.PostgresControl;
import io.tamada.ha.port.internal.RelayedPostgres;
import io.tamada.simulator.world.PostgresPort;
import io.tamada.simulator.world.RestoreCommand.Safeguard;
import java.util.List;
import java.util.function.UnaryOperator;

/// Mutants that let PostgreSQL use the archive as it does without an agent.
final class ArchiveMutants {

    private ArchiveMutants() {}

    private record Mutant(String name, String sentence, UnaryOperator<PostgresControl> change)
            implements Variant {
        @Override
        public PostgresControl postgres(PostgresControl server) {
            return change.apply(server);
        }
    }

    static List<Variant> all() {
        return List.of(
                new Mutant(
                        "archive-replaces-own-wal",
                        "an unfinished segment from the archive overwrites the standby's",
                        without(Safeguard.KEEPS_OWN_WAL)),
                new Mutant(
                        "archive-hides-end-of-replay",
                        "a standby that keeps asking a slow archive counts as replaying",
                        without(Safeguard.READS_END_OF_WAL)),
                new Mutant(
                        "promotion-waits-for-archive",
                        "every promotion waits for each answer of the archive",
                        server ->
                                new RelayedPostgres(server) {
                                    @Override
                                    public void expectArchiveNeed(ArchiveNeed need) {}
                                }));
    }

    private static UnaryOperator<PostgresControl> without(Safeguard safeguard) {
        return server -> {
            ((PostgresPort) server).leaveOut(safeguard);
            return server;
        };
    }
}
