package io.tamada.simulator;

import io.tamada.simulator.world.Story;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Runs each mutant until an invariant catches it, and reports the survivors.
final class MutantRun {

    private MutantRun() {}

    /// @param seeds the number of seeds run until the mutant was caught, or in total if it survived
    record Result(Variant mutant, @Nullable Verdict caught, long seeds, double hours) {}

    /// Runs the mutants; true if none survives that is not known to be elusive. `--check` leaves
    /// out the elusive ones, which would use up their hours and cannot change the result.
    static boolean all(SimulatorOptions options) throws InterruptedException {
        // Start the slowest first.
        Queue<Variant> waiting =
                Mutants.all().stream()
                        .filter(m -> !options.check() || Mutants.whyElusive(m).isEmpty())
                        .sorted(Comparator.comparing(m -> Mutants.whyElusive(m).isEmpty()))
                        .collect(Collectors.toCollection(ArrayDeque::new));
        int total = waiting.size();
        List<Result> results = new ArrayList<>();
        List<Thread> workers = new ArrayList<>();
        for (int i = 0; i < options.jobs(); i++) {
            workers.add(
                    Thread.ofPlatform()
                            .name("mutants-" + i)
                            .start(() -> work(waiting, results, options)));
        }
        for (Thread worker : workers) {
            worker.join();
        }
        long caught = results.stream().filter(r -> r.caught() != null).count();
        System.out.printf(Locale.ROOT, "%d of %d mutants caught%n", caught, total);
        // A mutant has no result if an exception ended its worker.
        return results.size() == total
                && results.stream()
                        .allMatch(r ->
                                r.caught() != null || !Mutants.whyElusive(r.mutant()).isEmpty());
    }

    private static void work(
            Queue<Variant> waiting, List<Result> results, SimulatorOptions options) {
        while (true) {
            Variant mutant;
            synchronized (waiting) {
                mutant = waiting.poll();
            }
            if (mutant == null) {
                return;
            }
            Result result = hunt(mutant, options);
            synchronized (results) {
                results.add(result);
                print(result);
            }
        }
    }

    /// Runs seeds with one mutant until it is caught or the hours are used up. The default budget
    /// is that of `--check`.
    static Result hunt(Variant mutant, SimulatorOptions options) {
        double budget = options.hours() > 0 ? options.hours() : Campaign.CHECK_HOURS;
        Long first = options.seed();
        long seed = first == null ? 1 : first;
        double hours = 0;
        long seeds = 0;
        while (hours < budget) {
            Verdict verdict =
                    new Simulation(
                                    seed++,
                                    options.wishes(),
                                    options.hoursEach(),
                                    mutant,
                                    Story.untold())
                            .run();
            hours += Math.max(verdict.hours(), 0.001);
            seeds++;
            if (verdict.failed() && isSoundOtherwise(verdict.seed(), options)) {
                return new Result(mutant, verdict, seeds, hours);
            }
        }
        return new Result(mutant, null, seeds, hours);
    }

    /// A seed on which the production engine also fails proves nothing about a mutant.
    private static boolean isSoundOtherwise(long seed, SimulatorOptions options) {
        return !new Simulation(
                        seed,
                        options.wishes(),
                        options.hoursEach(),
                        Variant.PRODUCTION,
                        Story.untold())
                .run()
                .failed();
    }

    private static void print(Result r) {
        Verdict verdict = r.caught();
        System.out.printf(
                Locale.ROOT,
                "%-30s %-8s after %3d seeds, %6.1f h  %s%n",
                r.mutant().name(),
                verdict == null ? "SURVIVED" : "caught",
                r.seeds(),
                r.hours(),
                verdict == null
                        ? r.mutant().sentence() + "  [" + Mutants.whyElusive(r.mutant()) + "]"
                        : "seed "
                                + verdict.seed()
                                + ": "
                                + verdict.violations().getFirst().invariant());
    }
}
