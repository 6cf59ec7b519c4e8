package io.tamada.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.HaNode;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Tags;
import io.tamada.ha.policy.Rule;
import io.tamada.simulator.baton.BatonScheduler;
import io.tamada.simulator.baton.Reply;
import io.tamada.simulator.fault.Fault;
import io.tamada.simulator.fault.FaultInjector;
import io.tamada.simulator.fault.FaultPlan;
import io.tamada.simulator.fault.Operators;
import io.tamada.simulator.fault.UpgradeOperator;
import io.tamada.simulator.invariant.Judgement;
import io.tamada.simulator.invariant.Violation;
import io.tamada.simulator.world.AgentProcess;
import io.tamada.simulator.world.Archive;
import io.tamada.simulator.world.Clients;
import io.tamada.simulator.world.DataDirectory;
import io.tamada.simulator.world.Machine;
import io.tamada.simulator.world.PostgresServer;
import io.tamada.simulator.world.Story;
import io.tamada.simulator.world.Streaming;
import io.tamada.simulator.world.Subscriber;
import io.tamada.simulator.world.Weight;
import io.tamada.simulator.world.World;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A cluster with clients that write, into which a test injects faults in a fixed order. It is
/// checked against the same invariants as a [Simulation].
final class Scenario {

    static final int TTL = 30;

    private static final long SECOND = 1_000_000_000L;

    /// Held, so that it stays silent.
    private static final Logger ENGINE_LOG = Simulation.silenced();

    private final BatonScheduler scheduler;
    private final World world;
    private final Judgement judgement;
    private final Clients clients;
    private final FaultInjector faults;
    private final Liveness liveness;
    private final DecisionLog decisions;
    private final Agents agents;

    /// A cluster of three that has run for a while. The seed decides which member is the primary.
    Scenario(long seed, Variant variant, Map<String, Object> settings) {
        this(seed, variant, setup(List.of("a", "b", "c"), settings, Map.of(), true));
        start(false);
    }

    private Scenario(long seed, Variant variant, ClusterSetup setup) {
        assertThat(ENGINE_LOG.getLevel()).isEqualTo(Level.OFF);
        scheduler = new BatonScheduler(seed);
        world = new World(scheduler, true, Story.untold());
        judgement = new Judgement(world);
        clients = new Clients(world, SECOND / 2);
        decisions = new DecisionLog(variant);
        setup.members().forEach(world::addMachine);
        agents = new Agents(world, setup, decisions);
        Operators operators = new Operators(world, judgement);
        faults = new FaultInjector(world, agents, operators);
        liveness = new Liveness(world, clients, judgement, operators, setup);
        Invariants.watch(world, judgement, faults, setup);
    }

    private void start(boolean inOrder) {
        if (inOrder) {
            for (String member : members()) {
                startAgent(member);
                PostgresServer server = postgres(member);
                await(member + " to join", () -> server.isWritable() || server.isStreaming());
            }
        }
        world.machines().forEach(agents::start);
        clients.start();
        pass(Duration.ofSeconds(3L * TTL));
    }

    /// A cluster that has run for a while, with its first member as the primary. The members have
    /// joined in order, so each may replicate from an earlier one.
    static Scenario of(Variant variant, ClusterSetup setup) {
        Scenario scenario = new Scenario(1, variant, setup);
        scenario.start(true);
        return scenario;
    }

    /// Empty machines whose agents have not been started, and a DCS with these keys.
    static Scenario unborn(Variant variant, ClusterSetup setup, Map<String, String> keys) {
        Scenario scenario = new Scenario(1, variant, setup);
        keys.forEach(scenario.world.store()::force);
        scenario.clients.start();
        return scenario;
    }

    void startAgent(String member) {
        agents.start(machine(member));
    }

    /// Members with a lease guard and `use_pg_rewind`.
    ///
    /// @param cloneDiverged whether a member replaces diverged data that `pg_rewind` can't repair
    static ClusterSetup setup(
            List<String> members,
            Map<String, Object> settings,
            Map<String, Tags> tags,
            boolean cloneDiverged) {
        Map<String, Object> config = new HashMap<>(settings);
        config.put("ttl", TTL);
        return new ClusterSetup(
                members, ConfigDocument.of(config), tags, TTL, true, false, true, cloneDiverged);
    }

    void pass(Duration time) {
        scheduler.runUntil(scheduler.nowNanos() + time.toNanos());
    }

    /// As long as so many leases last.
    void passTtls(int count) {
        pass(Duration.ofSeconds((long) count * TTL));
    }

    /// From now on, until it is healed.
    void happens(Fault... all) {
        happensFor(Duration.ofHours(1), all);
    }

    /// From now on, and for so long.
    void happensFor(Duration time, Fault... all) {
        for (Fault fault : all) {
            faults.schedule(List.of(new FaultPlan.Entry(0, time.toNanos(), fault)));
        }
    }

    /// Ends these faults and leaves the others in effect.
    void ends(Fault... all) {
        // Faults don't nest: the end of a second occurrence ends the first as well.
        happensFor(Duration.ZERO, all);
    }

    void useArchive(Duration latency) {
        world.useArchive(latency.toNanos(), false);
    }

    Archive archive() {
        return Objects.requireNonNull(world.archive());
    }

    void useWeight(Weight weight) {
        world.useWeight(weight);
    }

    Subscriber useSubscriber() {
        return world.useSubscriber();
    }

    void useReliableRewinds() {
        world.useReliableRewinds();
    }

    void useSlowCheckpointer() {
        world.useSlowCheckpointer();
    }

    /// Blocks the calling thread of an agent for the rest of the test.
    void hang() throws InterruptedException {
        Reply.pause(scheduler, Duration.ofDays(1).toNanos());
    }

    /// Links of 100 MB/s, whatever the seed has chosen.
    void useQuickLinks() {
        world.useStreaming(new Streaming(10, 5 * SECOND, 10 * SECOND, 0, 1 << 20));
    }

    void writeEvery(Duration pause) {
        clients.pauseBetweenWrites(pause.toNanos());
    }

    UpgradeOperator upgrades() {
        return new UpgradeOperator(world, judgement, new Operators(world, judgement));
    }

    void cancelSwitchover() {
        world.store().force("failover", "");
    }

    void switchOverToSite(String site) {
        world.store()
                .force(
                        "failover",
                        "{\"leader\":\"%s\",\"site\":\"%s\"}".formatted(primary(), site));
    }

    boolean holdsWriteOf(String member) {
        return world.lateWrites().holdsWriteOf(member);
    }

    void loseWatchdog(String member) {
        machine(member).guard().lose();
    }

    long acknowledged() {
        return clients.acknowledged();
    }

    void stopClients() {
        clients.stop();
    }

    void heal() {
        faults.heal();
    }

    /// Runs up to the first event after which the condition holds; fails after ten ttls.
    void await(String what, BooleanSupplier condition) {
        long deadline = scheduler.nowNanos() + 10L * TTL * SECOND;
        while (!condition.getAsBoolean()) {
            if (scheduler.nowNanos() > deadline) {
                throw new AssertionError(
                        "timed out waiting for " + what + ": " + liveness.whatIsMissing());
            }
            scheduler.step();
        }
    }

    /// Runs until the member next decides by this rule.
    DecisionLog.Entry awaitDecision(String member, Rule rule) {
        int before = decisions(member, rule).size();
        await(rule + " on " + member, () -> decisions(member, rule).size() > before);
        return decisions(member, rule).get(before);
    }

    /// Runs until these members are at the same WAL position.
    void awaitSamePosition(String... members) {
        await(
                "equal WAL positions",
                () -> Stream.of(members).map(m -> data(m).position()).distinct().count() == 1);
    }

    /// Heals all faults and applies the liveness check of a [Simulation], including its operator,
    /// who reinitializes members that can't repair themselves.
    ///
    /// @return whether one member accepts writes and all others stream within ten ttls
    boolean recovers() {
        heal();
        liveness.begin();
        for (int second = 0; second < 10 * TTL && !liveness.isWell(); second++) {
            pass(Duration.ofSeconds(1));
        }
        return liveness.isWell();
    }

    /// The decisions that the member has made by this rule, oldest first.
    List<DecisionLog.Entry> decisions(String member, Rule rule) {
        return decisions.of(member, rule);
    }

    /// The contents of the DCS.
    ClusterView dcs() {
        return judgement.view();
    }

    /// The holder of the leader key; null when it is free.
    @Nullable String leaseHolder() {
        return world.store().value("leader");
    }

    PostgresServer postgres(String member) {
        return machine(member).postgres();
    }

    DataDirectory data(String member) {
        return Objects.requireNonNull(postgres(member).disk());
    }

    private Machine machine(String member) {
        return Objects.requireNonNull(world.machine(member));
    }

    List<String> members() {
        return world.machines().stream().map(Machine::name).toList();
    }

    /// The only member that accepts writes.
    String primary() {
        List<String> writable =
                world.machines().stream()
                        .filter(m -> m.postgres().isWritable())
                        .map(Machine::name)
                        .toList();
        assertThat(writable).hasSize(1);
        return writable.getFirst();
    }

    /// Waits until another member than this one holds the lease.
    ///
    /// @return which
    String successorOf(String leader) {
        for (int i = 0; i < 4 * TTL * 100; i++) {
            String holder = world.store().value("leader");
            if (holder != null && !holder.equals(leader)) {
                return holder;
            }
            pass(Duration.ofMillis(10));
        }
        throw new AssertionError("nobody follows " + leader);
    }

    List<String> standbys() {
        return world.machines().stream()
                .filter(m -> !m.postgres().isWritable())
                .map(Machine::name)
                .toList();
    }

    /// How many members stream.
    long streaming() {
        return world.machines().stream().filter(m -> m.postgres().isStreaming()).count();
    }

    /// How many members have no data, as while it is copied.
    int withoutData() {
        return (int) world.machines().stream().filter(m -> !m.postgres().hasData()).count();
    }

    /// Clients got an answer a moment ago.
    boolean isWrittenTo() {
        return scheduler.nowNanos() - clients.lastAcknowledgedNanos() < 3 * SECOND;
    }

    /// Clients get answers, if not at this moment: the largest commit takes seconds to reach a
    /// standby.
    boolean isWrittenToSoon() {
        for (int i = 0; i < 10 && !isWrittenTo(); i++) {
            pass(Duration.ofSeconds(1));
        }
        return isWrittenTo();
    }

    /// Its health checks send clients to the member that accepts writes.
    boolean isToldToClients() {
        AgentProcess agent = Objects.requireNonNull(world.machine(primary())).agent();
        HaNode node = agent == null ? null : agent.node();
        return node != null && node.status().isLeaderAt(scheduler.nowNanos());
    }

    /// The member's alarm; empty when it has none.
    String alarm(String member) {
        HaNode node = Objects.requireNonNull(machine(member).agent()).node();
        return Objects.toString(Objects.requireNonNull(node).status().alarm(), "");
    }

    long seconds() {
        return scheduler.nowNanos() / SECOND;
    }

    /// The promises that were broken.
    List<String> broken() {
        return judgement.violations().stream().map(Violation::invariant).distinct().toList();
    }
}
