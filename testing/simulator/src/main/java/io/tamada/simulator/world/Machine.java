package io.tamada.simulator.world;

import io.tamada.ha.model.MemberName;
import io.tamada.simulator.baton.SimClock;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One member's host: its clocks, PostgreSQL server, lease guard and agent.
public final class Machine {

    private final World world;
    private final String name;
    private final MemberName member;
    private final WorldObserver oracle;
    private final SimClock clock;
    private final PostgresServer postgres;
    private final LeaseGuard guard;
    private final UpgradeFiles upgradeFiles = new UpgradeFiles();
    private final List<Runnable> deferred = new ArrayList<>();
    private StoreServer store;
    private boolean inService = true;
    private boolean powered = true;
    private boolean frozen;
    private long powerCycles;
    private @Nullable AgentProcess agent;

    Machine(World world, String name, MemberName member, WorldObserver oracle) {
        this.oracle = oracle;
        this.member = member;
        this.world = world;
        this.name = name;
        this.store = world.store();
        this.clock =
                new SimClock(
                        world.scheduler(), world.scheduler().random().nextLong(1_000_000_000_000L));
        this.postgres = new PostgresServer(world, this);
        this.guard = new LeaseGuard(world, this);
    }

    public String name() {
        return name;
    }

    public MemberName member() {
        return member;
    }

    /// The observers of this host.
    WorldObserver oracle() {
        return postgres.isUnauthorized() ? new Announcer(List.of()) : oracle;
    }

    /// Differs between hosts and after every boot.
    String location() {
        return name + "#" + powerCycles;
    }

    /// The DCS that the next agent uses.
    public StoreServer store() {
        return store;
    }

    public void useStore(StoreServer value) {
        store = value;
    }

    public SimClock clock() {
        return clock;
    }

    public PostgresServer postgres() {
        return postgres;
    }

    public UpgradeFiles upgradeFiles() {
        return upgradeFiles;
    }

    public LeaseGuard guard() {
        return guard;
    }

    /// The running agent; null if there is none.
    public @Nullable AgentProcess agent() {
        return agent;
    }

    public void agent(@Nullable AgentProcess value) {
        agent = value;
    }

    /// Whether the host is powered on and not frozen.
    public boolean isRunning() {
        return powered && !frozen;
    }

    /// Whether its agent runs, and can query the server.
    public boolean isTended() {
        return isRunning()
                && agent != null
                && !agent.process().isFrozen()
                && !postgres.isHung()
                && !postgres.locksAgentOut();
    }

    public boolean isPowered() {
        return powered;
    }

    public boolean isFrozen() {
        return frozen;
    }

    /// Runs an action after a delay. A freeze defers it and a power loss drops it.
    void in(long delayNanos, Runnable action) {
        long mine = powerCycles;
        world.scheduler()
                .in(
                        delayNanos,
                        () -> {
                            if (powerCycles != mine) {
                                return;
                            }
                            if (frozen) {
                                deferred.add(action);
                            } else {
                                action.run();
                            }
                        });
    }

    /// Suspends all processes on the host. Its clocks keep running.
    public void freeze() {
        if (powered && !frozen) {
            frozen = true;
            if (agent != null) {
                agent.process().freeze();
            }
        }
    }

    /// Resumes the host. The lease guard runs first, since it only has to check its deadline.
    public void thaw() {
        if (!frozen) {
            return;
        }
        frozen = false;
        guard.look();
        List<Runnable> missed = List.copyOf(deferred);
        deferred.clear();
        missed.forEach(Runnable::run);
        if (agent != null) {
            agent.process().thaw();
        }
        postgres.confirmedMore();
    }

    /// Kills all processes on the host. The disk is preserved.
    public void powerOff() {
        if (!powered) {
            return;
        }
        powered = false;
        frozen = false;
        powerCycles++;
        deferred.clear();
        if (agent != null) {
            agent.process().kill();
            agent = null;
        }
        guard.powerLost();
        postgres.powerLost();
    }

    /// Powers the host on if it is in service. Starts no process.
    public void powerOn() {
        powered = inService;
    }

    /// Whether the host belongs to the cluster, healthy or not.
    public boolean isInService() {
        return inService;
    }

    /// Powers the host off until it is put into service. Healing faults does not power it on.
    public void takeOutOfService() {
        inService = false;
        powerOff();
    }

    /// Allows the host to be powered on.
    public void putIntoService() {
        inService = true;
    }
}
