package io.tamada.simulator.invariant;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.SlotFacts;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Observation;
import io.tamada.simulator.world.Machine;
import io.tamada.simulator.world.PostgresServer;
import io.tamada.simulator.world.Slot;
import io.tamada.simulator.world.Subscriber;
import java.util.HashMap;
import java.util.Map;

/// Invariant 29: when the copy of a logical slot is verified, the leader has its catalog rows and
/// retains them. A verified copy does not keep other options than the leader's slot for long.
public final class VerifiedCopiesWork extends Watching {

    private static final long SECOND = 1_000_000_000L;
    private static final long OUTDATED_MAX = 150 * SECOND;

    /// An agent that has not decided for longer was not running.
    private static final long GAP_MAX = 30 * SECOND;

    private record Outdated(long since, long last) {}

    private final Map<Machine, Outdated> outdated = new HashMap<>();

    public VerifiedCopiesWork(Judgement judgement) {
        super(judgement);
    }

    @Override
    public void copyVerified(PostgresServer standby, Slot copy, PostgresServer leader) {
        if (leader.isWritable()
                && (leader.slots().lacksRows(copy) || !leader.slots().retainsRowsOf(copy))) {
            violated(
                    "%s has verified %s, whose catalog rows %s does not retain"
                            .formatted(standby.machine().name(), copy, leader.machine().name()));
        }
    }

    @Override
    public void decided(Machine machine, Observation seen, Decision decision) {
        Outdated before = outdated.remove(machine);
        if (!isOutdated(machine.postgres(), seen)) {
            return;
        }
        long now = world().scheduler().nowNanos();
        long since = before != null && now - before.last() < GAP_MAX ? before.since() : now;
        if (now - since > OUTDATED_MAX) {
            violated(machine.name() + " keeps a copy whose options differ from the leader's");
        } else {
            outdated.put(machine, new Outdated(since, now));
        }
    }

    private boolean isOutdated(PostgresServer server, Observation seen) {
        SlotFacts shown =
                seen.postgres() instanceof LocalPostgres.Standby standby
                        ? standby.server().slots().get(Subscriber.SLOT)
                        : null;
        if (shown == null || shown.unproven() || seen.settings().paused()) {
            return false;
        }
        String name = world().store().value("leader");
        Machine leader = name == null ? null : world().machine(name);
        if (leader == null
                || !leader.postgres().isWritable()
                || !server.streamsFrom(leader.postgres())) {
            return false;
        }
        Slot copy = server.slots().get(Subscriber.SLOT);
        Slot original = leader.postgres().slots().get(Subscriber.SLOT);
        return copy != null && original != null && copy.twoPhase() != original.twoPhase();
    }
}
