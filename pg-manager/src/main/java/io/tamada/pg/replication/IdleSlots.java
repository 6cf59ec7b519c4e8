package io.tamada.pg.replication;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.SlotFacts;
import io.tamada.ha.model.internal.SlotNames;
import io.tamada.ha.port.SlotRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;

/// Finds the slots of a primary that have no consumer, before they reach the size at which the
/// periodic checks report any slot. A configured slot may have a consumer that runs only
/// occasionally, so it is reported only if it is about to fill the disk.
final class IdleSlots {
    private static final Duration IDLE = Duration.ofSeconds(15);
    private static final long RETAINED_MIN = 128L << 20;
    private static final Duration FULL_WITHIN = Duration.ofMinutes(10);

    /// Who is responsible for a slot.
    enum Owner {
        /// The agent. It drops a member's slot before the disk is full, and reports that then.
        AGENT,
        /// The configuration, or the operator where the agent manages no slots.
        USER,
        UNKNOWN
    }

    /// A slot that has been inactive at one position since the time at which the WAL ended at
    /// `end`.
    private record Idle(Lsn position, Lsn end, long sinceNanos) {}

    private Map<String, Idle> idle = Map.of();
    private volatile List<Finding> problems = List.of();

    /// Without `use_slots` every slot is the operator's. A managed slot that no member or setting
    /// needs is dropped, except in a pause.
    static Owner owner(String name, SlotFacts slot, ClusterSettings cluster, SlotRecord record) {
        if (!cluster.useSlots()
                || cluster.permanentSlots().containsKey(name)
                || cluster.ignoreSlots().stream()
                        .anyMatch(ignored -> ignored.matches(name, slot))) {
            return Owner.USER;
        }
        if (slot.logical() || !record.managed().contains(name)) {
            return Owner.UNKNOWN;
        }
        return cluster.paused() ? Owner.USER : Owner.AGENT;
    }

    /// Records the result of a probe. Not thread-safe.
    ///
    /// @param freeBytes returns the free space for WAL; called only if a slot is idle
    void update(
            LocalPostgres seen,
            BiFunction<String, SlotFacts, Owner> owners,
            LongSupplier freeBytes,
            long nowNanos) {
        if (seen instanceof LocalPostgres.Unresponsive) {
            return;
        }

        Map<String, Idle> next = new HashMap<>();
        List<Finding> found = new ArrayList<>();
        if (seen instanceof LocalPostgres.Primary primary) {
            primary.server()
                    .slots()
                    .forEach((name, slot) -> {
                        Lsn position = slot.position();
                        if (slot.active() || slot.lost() || position == null) {
                            return;
                        }

                        Idle before = idle.get(name);
                        Idle since =
                                before != null && before.position().equals(position)
                                        ? before
                                        : new Idle(position, primary.position(), nowNanos);
                        next.put(name, since);
                        long nanos = nowNanos - since.sinceNanos();
                        if (nanos < IDLE.toNanos()
                                || primary.position().minus(position) < RETAINED_MIN) {
                            return;
                        }

                        Owner owner =
                                isCopying(name, primary.server())
                                        ? Owner.USER
                                        : owners.apply(name, slot);
                        if (owner == Owner.UNKNOWN) {
                            found.add(problem(name, "is not in the configuration"));
                        } else if (owner == Owner.USER
                                && primary.position().minus(since.end())
                                                * ((double) FULL_WITHIN.toNanos() / nanos)
                                        > freeBytes.getAsLong()) {
                            found.add(problem(name, "would fill the disk within ten minutes"));
                        }
                    });
        }
        idle = next;
        problems = List.copyOf(found);
    }

    /// Whether the slot may belong to a running table copy or shard move. Such a slot is inactive
    /// during the copy, and its consumer has a replication connection that is not streaming yet.
    private static boolean isCopying(String slot, LocalPostgres.Server server) {
        return SlotNames.isTransient(slot)
                && server.senders().stream().anyMatch(sender -> sender.state().equals("startup"));
    }

    private static Finding problem(String slot, String why) {
        return AlarmCode.SLOT_RETAINS_WAL.finding(
                "replication slot %s has no consumer, retains WAL and %s".formatted(slot, why),
                "start its consumer; only if that is gone for good, drop the slot with pg_drop_replication_slot()");
    }

    List<Finding> problems() {
        return problems;
    }
}
