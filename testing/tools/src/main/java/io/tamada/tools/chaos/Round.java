package io.tamada.tools.chaos;

import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.policy.Rule;
import io.tamada.harness.Cluster;
import io.tamada.testkit.internal.Eventually;
import io.tamada.tools.chaos.cluster.Lab;
import io.tamada.tools.chaos.cluster.Logs;
import io.tamada.tools.chaos.cluster.Machine;
import io.tamada.tools.chaos.operations.FailoverDrill;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/// One operation under its faults, the recovery, and the checks.
@NullMarked
public final class Round {

    /// For how long a latent fault has been there when the operation begins.
    private static final Duration LATENT_LEAD = Duration.ofSeconds(6);

    /// An operation may wait for the end of a latent fault.
    private static final Duration LATENT_MAX = Duration.ofSeconds(30);

    private static final Duration EFFECT_MAX = Duration.ofSeconds(20);

    private final int number;
    private final Arena arena;
    private final Plan plan;
    private final Chronicle chronicle;
    private final Random random;
    private final long begunNanos = System.nanoTime();
    private final Allowances allowances = new Allowances();
    private final Operator operator;
    private final CountDownLatch operated = new CountDownLatch(1);
    private final Set<Thread> striking = ConcurrentHashMap.newKeySet();
    private final Map<String, Eventually.Condition> effects = new ConcurrentHashMap<>();
    private final List<Arena.Work> afterwards = new CopyOnWriteArrayList<>();
    private volatile boolean passed = true;

    Round(int number, Arena arena, Plan plan, Chronicle chronicle) {
        this.number = number;
        this.arena = arena;
        this.plan = plan;
        this.chronicle = chronicle;
        random = new Random(plan.seed());
        operator = new Operator(this);
    }

    /// Returns whether all guarantees have held.
    ///
    /// @param writtenMax how soon writes must resume after the last fault
    boolean play(List<Check> checks, Duration writtenMax) {
        boolean healed =
                attempt(() -> {
                    operator.heal();
                    for (Check check : checks) {
                        check.before(this);
                    }
                    plan.operation().prepare(this);
                    cross();
                    for (Arena.Work work : afterwards) {
                        work.run();
                    }
                    long calm = System.nanoTime();
                    operator.restoreService(writtenMax);
                    Duration written = Wait.since(calm);
                    operator.heal();
                    say("healed");
                    chronicle.round(written, Wait.since(calm).minus(written));
                    effects.forEach((effect, seen) -> {
                        if (!Wait.until(EFFECT_MAX, seen)) {
                            violated(
                                    "a command reported success, but it is not true that "
                                            + effect);
                        }
                    });
                    // What the faults have left behind may show only in the next failover.
                    if (random.nextInt(4) == 0) {
                        FailoverDrill.test(this);
                        operator.heal();
                    }
                });
        for (Check check : checks) {
            if (healed || !check.needsHealedCluster()) {
                attempt(() -> check.after(this));
            }
        }
        return passed;
    }

    private void cross() throws InterruptedException {
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            List<Plan.Aim> latent =
                    plan.aims().stream().filter(aim -> aim.fault().latent()).toList();
            latent.forEach(aim -> threads.execute(() -> attempt(() -> strike(aim))));
            Thread.sleep(latent.isEmpty() ? Duration.ZERO : LATENT_LEAD);
            plan.aims().stream()
                    .filter(aim -> !aim.fault().latent())
                    .forEach(aim -> threads.execute(() -> attempt(() -> strike(aim))));
            attempt(() -> plan.operation().run(this));
            operated.countDown();
        }
    }

    private void strike(Plan.Aim aim) throws Exception {
        Optional<Machine> actor =
                aim.step().isPresent() ? awaitStep(aim.step().get()) : Optional.empty();
        Thread.sleep(aim.delay());
        Random own = new Random(aim.seed());
        Machine victim =
                switch (aim.target()) {
                    case LEADER -> arena.lastPrimary();
                    case ACTOR -> actor.orElseGet(arena::lastPrimary);
                    case ANY -> arena.machines().get(own.nextInt(Lab.SIZE));
                };
        String when =
                aim.step()
                        .map(step -> actor.map(by -> step.label() + " of " + by).orElse("the end"))
                        .orElse("the beginning");
        say("%s: %s, at %s".formatted(victim, aim.fault().name(), when));
        Chronicle.Entry entry = chronicle.fault(aim.fault().name(), victim.name());
        striking.add(Thread.currentThread());
        try {
            aim.fault().effect().inflict(new Strike(this, aim, victim, besides(victim, own), own));
        } finally {
            striking.remove(Thread.currentThread());
            entry.end(System.nanoTime());
        }
        say("%s: end of %s".formatted(victim, aim.fault().name()));
    }

    /// Returns the member that takes the step; empty if the operation ends first.
    private Optional<Machine> awaitStep(Rule step) throws InterruptedException {
        long since = System.nanoTime();
        while (!operated.await(10, TimeUnit.MILLISECONDS)) {
            List<Logs.Line> taken = arena.logs().since(since, "[rule=" + step.label() + "]");
            if (!taken.isEmpty()) {
                return Optional.of(taken.getFirst().machine());
            }
        }
        return Optional.empty();
    }

    void hold(Plan.Aim aim) throws InterruptedException {
        if (plan.operation().needsSteadyFaults()) {
            operated.await();
            return;
        }
        if (aim.fault().latent()) {
            boolean _ = operated.await(LATENT_MAX.toSeconds(), TimeUnit.SECONDS);
        }
        Thread.sleep(aim.lasting());
    }

    /// Waits until no fault but the caller's is at work.
    public void awaitCalm() {
        Eventually.await(
                "the faults have ended",
                Cluster.TIMEOUT.multipliedBy(2),
                () -> striking.stream().allMatch(Thread.currentThread()::equals));
    }

    private boolean attempt(Arena.Work work) {
        try {
            work.run();
            return true;
        } catch (Exception | AssertionError e) {
            violated(
                    Errors.text(e)
                            + (e.getCause() == null ? "" : ": " + Errors.text(e.getCause())));
            return false;
        }
    }

    private Machine besides(Machine machine, Random choice) {
        return arena.machines().get((machine.index() + choice.nextInt(1, Lab.SIZE)) % Lab.SIZE);
    }

    /// Draws a member other than the primary.
    public Machine standby() {
        return besides(arena.lastPrimary(), random);
    }

    /// Notes the effect of a successful command, which must be seen once the cluster has healed.
    public void expect(String effect, Eventually.Condition seen) {
        effects.put(effect, seen);
    }

    /// Defers work until the operation and all faults have ended.
    public void afterwards(Arena.Work work) {
        afterwards.add(work);
    }

    public void violated(String what) {
        passed = false;
        say("VIOLATED: " + what);
        chronicle.violated(
                "round %d, %s with %s: %s"
                        .formatted(
                                number,
                                plan.operation().name(),
                                plan.aims().stream().map(aim -> aim.fault().name()).toList(),
                                what));
    }

    /// Prints a line with the time of day, as the logs have it.
    public void say(String text) {
        System.out.printf(
                "   %s %s%n",
                Wait.timeOfDay(System.nanoTime()),
                text.strip().replace("\n", "\n" + " ".repeat(20)));
    }

    public int number() {
        return number;
    }

    public long begunNanos() {
        return begunNanos;
    }

    public Arena arena() {
        return arena;
    }

    public Operator operator() {
        return operator;
    }

    public Allowances allowances() {
        return allowances;
    }

    public Chronicle chronicle() {
        return chronicle;
    }

    public Random random() {
        return random;
    }
}
