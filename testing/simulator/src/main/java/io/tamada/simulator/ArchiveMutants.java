package io.tamada.simulator;

import io.tamada.ha.port.ArchiveNeed;
import io.tamada.ha.port.PostgresControl;
import io.tamada.ha.port.internal.RelayedPostgres;
import io.tamada.pg.archive.ArchivePlan.Fate;
import io.tamada.pg.archive.ArchivePlan.Standby;
import io.tamada.pg.archive.ArchivePlan.Step;
import io.tamada.simulator.world.ArchiveAgent.Flaw;
import io.tamada.simulator.world.PostgresPort;
import io.tamada.simulator.world.Recovery.Safeguard;
import java.util.List;
import java.util.function.UnaryOperator;

/// Mutants of what the agent does about the archive.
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
                                }),
                new Mutant(
                        "stream-waits-for-archive",
                        "a standby that has an upstream waits for each answer of the archive",
                        planted(
                                new Flaw() {
                                    @Override
                                    public Step request(Step step) {
                                        return new Step.Wait();
                                    }
                                })),
                new Mutant(
                        "promotion-skips-archive",
                        "a promotion gives up its requests at once",
                        planted(
                                new Flaw() {
                                    @Override
                                    public Step promotion(Step step) {
                                        return new Step.PromoteWithout("it is in a hurry");
                                    }
                                })),
                new Mutant(
                        "hand-promotion-skips-archive",
                        "requests are given up although an operator promotes the standby in a pause",
                        planted(
                                new Flaw() {
                                    @Override
                                    public Standby standby(Standby facts) {
                                        return new Standby(
                                                false,
                                                facts.hasUpstream(),
                                                facts.upstreamIsAlive(),
                                                facts.isBackup(),
                                                false);
                                    }
                                })),
                new Mutant(
                        "abandoned-wal-is-delivered",
                        "a segment with abandoned WAL does not wait for the one that replaces it",
                        planted(
                                new Flaw() {
                                    @Override
                                    public Fate fate(Fate fate) {
                                        return fate instanceof Fate.Ask ? new Fate.Deliver() : fate;
                                    }
                                })),
                new Mutant(
                        "unarchived-wal-is-kept",
                        "a former primary never delivers its WAL",
                        planted(
                                new Flaw() {
                                    @Override
                                    public Fate fate(Fate fate) {
                                        return new Fate.Keep();
                                    }
                                })));
    }

    private static UnaryOperator<PostgresControl> planted(Flaw flaw) {
        return server -> {
            ((PostgresPort) server).archive().plant(flaw);
            return server;
        };
    }

    private static UnaryOperator<PostgresControl> without(Safeguard safeguard) {
        return server -> {
            ((PostgresPort) server).leaveOut(safeguard);
            return server;
        };
    }
}
