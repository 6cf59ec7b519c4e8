package io.tamada.simulator.invariant;

import io.tamada.ha.model.Tags;
import io.tamada.ha.model.internal.SlotNames;
import io.tamada.simulator.world.Machine;
import io.tamada.simulator.world.PostgresServer;
import io.tamada.simulator.world.Slot;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The leader drops no usable logical slot. Nor does it drop the slot of a member that replicates
/// from it and is registered in the DCS, unless its disk is about to fill.
public final class NeededSlotsStay extends Watching {

    /// The leader may act on an older view of the DCS.
    private static final long KNOWN_AFTER = 120_000_000_000L;

    private final Function<String, Tags> tags;
    private final Map<String, Long> registeredSince = new HashMap<>();

    public NeededSlotsStay(Judgement judgement, Function<String, Tags> tags) {
        super(judgement);
        this.tags = tags;
        world().store().observe(this::storeChanged);
    }

    private void storeChanged(String key, @Nullable String value) {
        if (value == null) {
            registeredSince.remove(key);
        } else if (key.startsWith("members/")) {
            registeredSince.putIfAbsent(key, world().scheduler().nowNanos());
        }
    }

    @Override
    public void droppingSlot(PostgresServer server, String name) {
        String leader = server.machine().name();
        Slot slot = server.slots().get(name);
        if (slot == null
                || !server.isWritable()
                || !leader.equals(world().store().value("leader"))) {
            return;
        }
        boolean needed =
                slot.isLogical()
                        ? !server.slots().isInvalidated(slot)
                        : !server.isShortOfSpace()
                                && world().machines().stream().anyMatch(m -> needs(m, name));
        if (needed) {
            violated(leader + " drops the slot " + name);
        }
    }

    private boolean needs(Machine member, String slot) {
        Long since = registeredSince.get("members/" + member.member().value());
        return SlotNames.of(member.member()).equals(slot)
                && !tags.apply(member.member().value()).all().containsKey("replicatefrom")
                && since != null
                && world().scheduler().nowNanos() - since > KNOWN_AFTER;
    }
}
