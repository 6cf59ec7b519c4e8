package io.tamada.simulator.world;

import io.tamada.dcs.codec.ClusterCodec;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// The consumer of a permanent logical slot, with its operator. It reads from the primary that
/// holds the leader key, and is away now and then.
public final class Subscriber {

    public static final String SLOT = "feed";
    static final String DATABASE = "shop";
    static final String PLUGIN = "pgoutput";

    /// The value of `slots` in the dynamic configuration.
    public static final Map<String, Object> SETTING =
            Map.of(SLOT, Map.of("type", "logical", "database", DATABASE, "plugin", PLUGIN));

    private static final long EVERY = 2 * PostgresServer.SECONDS;

    /// How often it fails before the operator resynchronizes it.
    private static final int ERRORS_MAX = 30;

    private final World world;

    /// Where it asks decoding to start; null before it has subscribed.
    private @Nullable Long position;

    private @Nullable PostgresServer source;
    private long incarnation;
    private long awayUntilNanos;
    private int errors;
    private boolean twoPhase;

    Subscriber(World world) {
        this.world = world;
        world.scheduler().in(EVERY, this::tick);
    }

    /// Disconnects for a time.
    public void stayAway(long nanos) {
        awayUntilNanos = world.scheduler().nowNanos() + nanos;
    }

    /// Turns `two_phase` on or off.
    public void changeOptions() {
        twoPhase = !twoPhase;
    }

    /// Whether its last attempt has ended with an error.
    public boolean isRefused() {
        return errors > 0;
    }

    /// Whether its WAL sender uses this slot.
    boolean holds(PostgresServer server, String slot) {
        return slot.equals(SLOT) && source == server && server.incarnation() == incarnation;
    }

    private void tick() {
        world.scheduler().in(EVERY, this::tick);
        String leader = world.store().value("leader");
        Machine machine = leader == null ? null : world.machine(leader);
        source = null;
        if (machine == null
                || !machine.postgres().isWritable()
                || !world.network().connects(Network.CLIENTS, machine.name())) {
            return;
        }
        SplittableRandom random = world.scheduler().random();
        if (random.nextInt(15) == 0) {
            machine.postgres().slots().vacuum();
        }
        if (random.nextInt(300) == 0) {
            changeOptions();
        }
        if (world.scheduler().nowNanos() < awayUntilNanos) {
            return;
        }
        read(machine.postgres());
        if (random.nextInt(100) == 0) {
            stayAway(random.nextLong(120 * PostgresServer.SECONDS));
        }
    }

    /// Decoding starts at the later of the requested and the confirmed position, without an error,
    /// as in `CreateDecodingContext`.
    private void read(PostgresServer primary) {
        Slots slots = primary.slots();
        DataDirectory data = primary.data();
        Slot slot = slots.get(SLOT);
        if (slot == null || slots.lacksRows(slot) || slots.lacksWal(slot)) {
            if (++errors > ERRORS_MAX) {
                world.note(primary.machine(), "subscriber", () -> "is resynchronized");
                errors = 0;
                data.slots.put(SLOT, Slot.logical(data.position));
                position = Math.max(position == null ? 0 : position, data.position);
            }
            return;
        }
        errors = 0;
        if (position == null) {
            // Until the DCS lists the slot, a successor cannot know that it has existed.
            if (!ClusterCodec.decode(world.storedEntries()).status().slots().containsKey(SLOT)) {
                return;
            }
            position = slot.position();
        }
        primary.machine().oracle().decoding(primary, position, slot.position());
        source = primary;
        incarnation = primary.incarnation();
        position = Math.max(position, data.position);
        data.slots.put(SLOT, slot.advanced(data.position).withTwoPhase(twoPhase));
    }
}
