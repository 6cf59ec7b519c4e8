package io.tamada.simulator.world;

import io.tamada.ha.model.Lineage;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.PendingRestart;
import io.tamada.ha.model.SlotFacts;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.WalSender;
import io.tamada.simulator.world.PostgresServer.Phase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// Builds the agent's observation of a simulated server.
final class Looks {

    static final int VERSION = 170_002;

    private Looks() {}

    static LocalPostgres of(
            PostgresServer server,
            Duration inPhase,
            LocalPostgres stopped,
            Supplier<Map<String, SlotFacts>> slots) {
        return switch (server.phase()) {
            case DOWN -> stopped;
            case STARTING ->
                    new LocalPostgres.Starting(
                            server.data().control(),
                            !server.wasPrimary(),
                            server.data().upstream,
                            inPhase);
            case STANDBY, PROMOTING -> standby(server, slots.get());
            case PRIMARY -> primary(server, slots.get());
            case STOPPING ->
                    new LocalPostgres.Stopping(server.data().control(), server.wasPrimary());
        };
    }

    private static LocalPostgres.Server facts(PostgresServer server, Map<String, SlotFacts> slots) {
        DataDirectory data = server.data();
        SyncNames names = server.syncNames();
        List<Replication> streaming = server.streaming();
        List<WalSender> senders = new ArrayList<>();
        for (Replication r : server.followers()) {
            Lsn flushed = Lsn.of(r.confirmed());
            boolean counts = server.phase() == Phase.PRIMARY && r.isStreaming();
            senders.add(
                    new WalSender(
                            r.standbyName(),
                            "replicator",
                            null,
                            r.isStreaming() ? "streaming" : "catchup",
                            counts ? names.stateOf(r, streaming) : "async",
                            names.priority(r.standbyName()),
                            flushed,
                            flushed,
                            r.replayed()));
        }
        return new LocalPostgres.Server(
                data.systemId,
                VERSION,
                server.startedAt(),
                Timeline.of(data.branch.timeline()),
                true,
                PendingRestart.NONE,
                senders,
                slots);
    }

    private static LocalPostgres.Standby standby(
            PostgresServer server, Map<String, SlotFacts> slots) {
        DataDirectory data = server.data();
        Replication source = server.source();
        boolean streams = source != null && source.isOpenAtStandby();
        Lsn position = Lsn.of(data.position);
        boolean replays = server.replay().isAtOwnWal() || server.recovery().hidesEndOfReplay();
        return new LocalPostgres.Standby(
                facts(server, slots),
                replays ? Lsn.ZERO : position,
                Lsn.of(server.replay().position()),
                null,
                false,
                streams ? "streaming" : null,
                data.upstream,
                source != null && streams ? source.sourceEnd() : null);
    }

    private static LocalPostgres.Primary primary(
            PostgresServer server, Map<String, SlotFacts> slots) {
        DataDirectory data = server.data();
        return new LocalPostgres.Primary(
                facts(server, slots),
                Lsn.of(data.position),
                data.effectiveNames(),
                server.synchronousCommit(),
                history(data.branch),
                server.isCheckpointed());
    }

    static TimelineHistory history(Branch branch) {
        List<TimelineHistory.Switch> switches = new ArrayList<>();
        for (Branch b = branch; b != null; b = b.parent()) {
            Branch parent = b.parent();
            if (parent != null && parent.timeline() != b.timeline()) {
                switches.addFirst(
                        new TimelineHistory.Switch(
                                Timeline.of(parent.timeline()),
                                Lsn.of(b.forkAt()),
                                "no recovery target specified",
                                null,
                                null));
            }
        }
        return new TimelineHistory(switches);
    }

    static Lineage lineage(Branch branch) {
        List<Lineage.Promotion> promotions = new ArrayList<>();
        for (Branch b = branch; b != null; b = b.parent()) {
            Branch parent = b.parent();
            if (parent == null || parent.timeline() != b.timeline()) {
                promotions.add(
                        new Lineage.Promotion(
                                Timeline.of(b.timeline()),
                                Lsn.of(parent == null ? 0 : b.forkAt()),
                                b.promotedAt()));
            }
        }
        return new Lineage(promotions.reversed());
    }

    static String name(Upstream upstream) {
        return switch (upstream) {
            case Upstream.None() -> "nobody";
            case Upstream.Member(var name, _) -> name.value();
            case Upstream.Remote _ -> "a remote cluster";
        };
    }
}
