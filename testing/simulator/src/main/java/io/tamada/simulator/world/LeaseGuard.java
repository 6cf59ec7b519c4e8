package io.tamada.simulator.world;

import io.tamada.ha.port.Watchdog;
import io.tamada.simulator.baton.Timer;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The lease guard process. It survives the agent and kills the postmaster before the lease expiry
/// unless its deadline is extended.
public final class LeaseGuard implements Watchdog {

    /// How long before the lease expiry the guard fires. The kill takes less time than this.
    private static final long BEFORE_EDGE = 500_000_000L;

    private final World world;
    private final Machine machine;
    private boolean wanted;
    private boolean armed;
    private boolean healthy = true;
    private boolean edgeIsKnown;
    private long strikeAtLocal;
    private @Nullable Timer timer;

    LeaseGuard(World world, Machine machine) {
        this.world = world;
        this.machine = machine;
    }

    /// Hands the guard to a new agent, which inherits the armed deadline but has no lease yet.
    public LeaseGuard ofNewAgent() {
        wanted = false;
        edgeIsKnown = false;
        return this;
    }

    /// Makes the watchdog a required one that is missing, so that the member cannot be promoted.
    public void lose() {
        healthy = false;
    }

    @Override
    public boolean activate(Duration ttl, Duration loopWait) {
        if (world.guarded()) {
            wanted = true;
            if (edgeIsKnown && machine.clock().nanos() < strikeAtLocal + BEFORE_EDGE) {
                armed = true;
                arm();
            }
        }
        return true;
    }

    @Override
    public void keepAlive(long edgeNanos) {
        if (world.guarded()) {
            strikeAtLocal = edgeNanos - BEFORE_EDGE;
            edgeIsKnown = true;
            armed = armed || wanted;
            if (armed) {
                arm();
            }
        }
    }

    @Override
    public @Nullable Long inheritedUntilNanos() {
        return armed ? strikeAtLocal : null;
    }

    private void arm() {
        Timer old = timer;
        if (old != null) {
            old.cancel();
        }
        timer = world.scheduler().at(machine.clock().worldNanosAt(strikeAtLocal), this::look);
    }

    /// Kills the postmaster if the deadline has passed.
    void look() {
        if (!armed || machine.isFrozen() || !machine.isPowered()) {
            return;
        }
        if (machine.clock().nanos() < strikeAtLocal) {
            arm();
            return;
        }
        armed = false;
        if (machine.postgres().phase() != PostgresServer.Phase.DOWN) {
            world.note(machine, "guard", () -> "stops PostgreSQL: the lease is about to expire");
            if (machine.postgres().isWritable()
                    || machine.postgres().phase() == PostgresServer.Phase.STANDBY) {
                world.oracle().guardStrikes(machine.postgres());
            }
            machine.postgres().crash();
        }
    }

    @Override
    public void disable() {
        wanted = false;
        armed = false;
    }

    void powerLost() {
        armed = false;
    }

    @Override
    public boolean isHealthy() {
        return healthy;
    }

    @Override
    public void close() {
        if (armed) {
            world.oracle().guardLeftArmed(machine.postgres());
        }
    }
}
