package io.tamada.simulator.world;

import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.PostgresControl;
import io.tamada.ha.time.Deadline;
import io.tamada.simulator.baton.BatonScheduler;
import io.tamada.simulator.baton.SimProcess;
import io.tamada.testkit.postgres.PostgresContract;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/// The simulator's PostgreSQL passes the same contract as the real one.
class SimulatedPostgresTest extends PostgresContract implements PostgresContract.World {

    private final BatonScheduler scheduler = new BatonScheduler(1);
    private final io.tamada.simulator.world.World hosts =
            new io.tamada.simulator.world.World(scheduler, false, Story.untold());
    private final Map<String, PostgresControl> members = new HashMap<>();

    @Override
    protected World world() {
        return this;
    }

    @Override
    public PostgresControl member(String name) {
        return members.computeIfAbsent(name, _ -> inSimulatedThreads(hosts.addMachine(name)));
    }

    /// Each call drives the simulation until it returns.
    private PostgresControl inSimulatedThreads(Machine machine) {
        SimProcess process = scheduler.process(machine.name());
        machine.agent(new AgentProcess(process));
        PostgresControl port = new PostgresPort(hosts, machine);
        return (PostgresControl)
                Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {PostgresControl.class},
                        (_, method, arguments) -> {
                            FutureTask<Object> call =
                                    new FutureTask<>(() -> method.invoke(port, arguments));
                            process.start(method.getName(), call);
                            while (!call.isDone()) {
                                scheduler.step();
                            }
                            return call.get();
                        });
    }

    private Machine host(String name) {
        return Objects.requireNonNull(hosts.machine(name));
    }

    @Override
    public Upstream upstream(String name) {
        return new Upstream.Member(MemberName.of(name), "postgres://" + name + ":5432/postgres");
    }

    @Override
    public Deadline soon() {
        return Deadline.after(host("a").clock(), Duration.ofSeconds(20));
    }

    @Override
    public void pause() {
        scheduler.runUntil(scheduler.nowNanos() + Duration.ofMillis(20).toNanos());
    }

    @Override
    public void write(String name) {
        host(name).postgres().commit(1000, _ -> {});
    }

    @Override
    public void createSlot(String upstream, String standby) {
        DataDirectory data = host(upstream).postgres().data();
        data.slots.put(standby, Slot.physical(data.position));
    }

    @Override
    public void crash(String name) {
        host(name).postgres().crash();
    }

    @Override
    public void writeBulk(String name) {
        host(name).postgres().commit(300_000, _ -> {});
    }

    @Override
    public BooleanSupplier beginCommit(String name) {
        AtomicBoolean acknowledged = new AtomicBoolean();
        host(name).postgres().commit(100, acknowledged::set);
        return acknowledged::get;
    }

    @Override
    public void holdReplay(String primary, String standby) {
        host(standby).postgres().runReport(true);
        write(primary);
    }

    @Override
    public void interruptResend(String primary, String standby) {
        DataDirectory data = host(standby).postgres().data();
        data.halfResent = true;
        data.newestTimeline = host(primary).postgres().data().newestTimeline;
    }
}
