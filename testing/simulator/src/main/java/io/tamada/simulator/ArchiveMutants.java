package io.tamada.simulator;

import io.tamada.ha.port.ArchiveNeed;
import io.tamada.ha.port.internal.ForwardingPostgresControl;
import io.tamada.pg.archive.ArchivePlan.FileDisposition;
import io.tamada.pg.archive.ArchivePlan.Standby;
import io.tamada.pg.archive.ArchivePlan.Step;
import io.tamada.simulator.world.ArchiveAgent.Flaw;
import io.tamada.simulator.world.PostgresPort;
import io.tamada.simulator.world.Recovery.Safeguard;
import java.util.List;
import java.util.function.Consumer;

/// Mutants of what the agent does about the archive.
final class ArchiveMutants {

    private ArchiveMutants() {}

    static List<Variant> all() {
        return List.of(
                ServerMutant.planted(
                        "archive-replaces-own-wal",
                        "an unfinished segment from the archive overwrites the standby's",
                        without(Safeguard.KEEPS_OWN_WAL)),
                ServerMutant.planted(
                        "archive-hides-end-of-replay",
                        "a standby that keeps asking a slow archive counts as replaying",
                        without(Safeguard.READS_END_OF_WAL)),
                new ServerMutant(
                        "promotion-waits-for-archive",
                        "every promotion waits for each answer of the archive",
                        server ->
                                new ForwardingPostgresControl(server) {
                                    @Override
                                    public void expectArchiveNeed(ArchiveNeed need) {}
                                }),
                ServerMutant.planted(
                        "stream-waits-for-archive",
                        "a standby that has an upstream waits for each answer of the archive",
                        with(
                                new Flaw() {
                                    @Override
                                    public Step request(Step step) {
                                        return new Step.Wait();
                                    }
                                })),
                ServerMutant.planted(
                        "promotion-skips-archive",
                        "a promotion gives up its requests at once",
                        with(
                                new Flaw() {
                                    @Override
                                    public Step promotion(Step step) {
                                        return new Step.PromoteWithout("it is in a hurry");
                                    }
                                })),
                ServerMutant.planted(
                        "hand-promotion-skips-archive",
                        "requests are given up although an operator promotes the standby in a pause",
                        with(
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
                ServerMutant.planted(
                        "abandoned-wal-is-delivered",
                        "a segment with abandoned WAL does not wait for the one that replaces it",
                        with(
                                new Flaw() {
                                    @Override
                                    public FileDisposition fate(FileDisposition fate) {
                                        return fate instanceof FileDisposition.Ask
                                                ? new FileDisposition.Deliver()
                                                : fate;
                                    }
                                })),
                ServerMutant.planted(
                        "unarchived-wal-is-kept",
                        "a former primary never delivers its WAL",
                        with(
                                new Flaw() {
                                    @Override
                                    public FileDisposition fate(FileDisposition fate) {
                                        return new FileDisposition.Keep();
                                    }
                                })));
    }

    private static Consumer<PostgresPort> with(Flaw flaw) {
        return port -> port.archive().plant(flaw);
    }

    private static Consumer<PostgresPort> without(Safeguard safeguard) {
        return port -> port.leaveOut(safeguard);
    }
}
