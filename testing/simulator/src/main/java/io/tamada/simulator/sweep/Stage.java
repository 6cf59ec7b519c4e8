package io.tamada.simulator.sweep;

import io.tamada.ha.model.MemberName;
import io.tamada.simulator.Agents;
import io.tamada.simulator.ClusterSetup;
import io.tamada.simulator.Invariants;
import io.tamada.simulator.Variant;
import io.tamada.simulator.baton.BatonScheduler;
import io.tamada.simulator.fault.Fault;
import io.tamada.simulator.fault.FaultInjector;
import io.tamada.simulator.fault.FaultPlan;
import io.tamada.simulator.fault.Operators;
import io.tamada.simulator.invariant.Judgement;
import io.tamada.simulator.world.Clients;
import io.tamada.simulator.world.Machine;
import io.tamada.simulator.world.Story;
import io.tamada.simulator.world.Streaming;
import io.tamada.simulator.world.World;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/// A simulated cluster that has formed, takes writes, and in which an event has just begun.
final class Stage {

    /// Links of 100 Mbit/s, the agent's retry interval, and PostgreSQL's default timeouts.
    static final Streaming STREAMING =
            new Streaming(
                    80,
                    Duration.ofSeconds(1).toNanos(),
                    Duration.ofMinutes(1).toNanos(),
                    Duration.ofSeconds(2).toNanos(),
                    16 << 20);

    private static final Duration BETWEEN_WRITES = Duration.ofMillis(200);
    private static final Duration FORMATION = Duration.ofMinutes(5);
    private static final Duration POLL = Duration.ofMillis(100);

    private final Course course;
    private final ClusterSetup setup;
    private final World world;
    private final Judgement judgement;
    private final Operators operators;
    private final FaultInjector faults;
    private final Witness witness;
    private final long faultsEndNanos;

    Stage(Course course, Variant variant, Story story) {
        this.course = course;
        setup = course.cluster().setup();
        world = new World(new BatonScheduler(course.seed()), true, story);
        world.useStreaming(STREAMING);
        world.useReliableRewinds();
        world.network().useLatency(Duration.ofMillis(course.cluster().delayMillis()).toNanos());
        if (course.cluster().layout() == Layout.LOCAL_COMMITS) {
            world.useLocalCommits();
        }
        setup.members().forEach(world::addMachine);
        judgement = new Judgement(world);
        Agents agents = new Agents(world, setup, variant);
        operators = new Operators(world, judgement);
        faults = new FaultInjector(world, agents, operators);
        witness = new Witness(world, judgement, course.cluster());
        Invariants.watch(world, judgement, faults, setup);

        form(agents);
        world.note("sweep", "event", course::name);
        witness.begin();
        if (course.cluster().layout() == Layout.REPORTS) {
            world.machines().forEach(host -> host.postgres().runReport(true));
        }
        if (course.frozen() != null) {
            disturb(course.frozen(), new Fault.FreezeAgent(course.frozen()), Duration.ofHours(1));
        }
        faultsEndNanos = nowNanos() + course.event().begin(this).toNanos();
    }

    /// The first host leads. After one `ttl` all agents may vote.
    private void form(Agents agents) {
        Machine first = host(firstPrimary());
        agents.start(first);
        boolean leads = await(FORMATION, () -> first.postgres().isWritable());
        world.machines().forEach(agents::start);
        long started = nowNanos();
        if (!leads || !await(FORMATION, this::allRun)) {
            judgement.violated("LeaderReturns", "the cluster has not formed");
        }
        world.scheduler()
                .runUntil(
                        Math.max(
                                started + ttl().toNanos(),
                                nowNanos() + Duration.ofSeconds(4).toNanos()));
        new Clients(world, BETWEEN_WRITES.toNanos()).withoutLargeCommits().start();
        pass(Duration.ofSeconds(1));
    }

    /// Whether every member accepts writes or streams.
    boolean allRun() {
        return world.machines().stream()
                .allMatch(m -> m.postgres().isWritable() || m.postgres().isStreaming());
    }

    String firstPrimary() {
        return setup.members().getFirst();
    }

    String firstStandby() {
        return judgement.view().sync().value().standbys().stream()
                .map(MemberName::value)
                .findFirst()
                .orElse(setup.members().get(1));
    }

    /// Starts a fault, and returns its duration.
    Duration inject(Fault fault, Duration lasts) {
        faults.schedule(List.of(new FaultPlan.Entry(0, lasts.toNanos(), fault)));
        return lasts;
    }

    /// The same for a fault that may keep a member from acknowledging commits.
    Duration disturb(String member, Fault fault, Duration lasts) {
        witness.disturbed(member, lasts);
        return inject(fault, lasts);
    }

    /// Injects a fault that makes the member's agent stop its server when it sees fit.
    Duration stop(String member, Fault fault, Duration lasts) {
        witness.toldToStop(host(member));
        return disturb(member, fault, lasts);
    }

    Duration configure(String setting, Object value) {
        operators.configure(setting, value);
        return Duration.ZERO;
    }

    void pass(Duration time) {
        world.scheduler().runUntil(nowNanos() + time.toNanos());
    }

    /// Runs until the condition holds; false after a timeout or a violation.
    boolean await(Duration atMost, BooleanSupplier condition) {
        long end = nowNanos() + atMost.toNanos();
        while (!condition.getAsBoolean()) {
            if (nowNanos() >= end || !judgement.violations().isEmpty()) {
                return false;
            }
            pass(POLL);
        }
        return true;
    }

    long nowNanos() {
        return world.scheduler().nowNanos();
    }

    /// When the faults of the event end.
    long faultsEndNanos() {
        return faultsEndNanos;
    }

    Duration ttl() {
        return Duration.ofSeconds(setup.ttlSeconds());
    }

    Machine host(String name) {
        return Objects.requireNonNull(world.machine(name));
    }

    Cluster cluster() {
        return course.cluster();
    }

    World world() {
        return world;
    }

    Judgement judgement() {
        return judgement;
    }

    Witness witness() {
        return witness;
    }
}
