package io.tamada.tools.chaos;

import io.tamada.ha.policy.Rule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.jspecify.annotations.NullMarked;

/// The choices for one round, which are drawn before it begins.
///
/// @param seed for the choices of the operation
@NullMarked
record Plan(Operation operation, List<Aim> aims, long seed) {

    private static final int FAULTS_MAX = 3;

    /// Whom a fault hits. `ACTOR` is the member that takes the step, or else the leader.
    enum Target {
        LEADER,
        ACTOR,
        ANY
    }

    /// When and where a fault strikes.
    ///
    /// @param step empty for the beginning of the operation; its end stands in for a step that does
    ///   not come
    /// @param delay after that step
    record Aim(
            Fault fault,
            Optional<Rule> step,
            Target target,
            Duration delay,
            Duration lasting,
            long seed) {}

    /// Draws an operation and its faults, among the pairs that have run least often.
    static Plan draw(
            Random random, List<Operation> operations, List<Fault> faults, Coverage coverage) {
        List<Operation> shuffled = new ArrayList<>(operations);
        Collections.shuffle(shuffled, random);
        Operation operation =
                Collections.min(
                        shuffled,
                        Comparator.comparingInt((Operation each) ->
                                        coverage.runs(each, faults).min().orElse(0))
                                .thenComparingInt(each -> coverage.runs(each, faults).sum()));
        List<Fault> ordered = new ArrayList<>(faults);
        Collections.shuffle(ordered, random);
        ordered.sort(Comparator.comparingInt(fault -> coverage.runs(operation, fault)));
        List<Aim> aims =
                ordered.stream()
                        .limit(1 + random.nextInt(FAULTS_MAX))
                        .map(fault -> aim(random, operation, fault))
                        .toList();
        return new Plan(operation, aims, random.nextLong());
    }

    private static Aim aim(Random random, Operation operation, Fault fault) {
        boolean first = fault.latent() || operation.needsSteadyFaults();
        Optional<Rule> step =
                operation.steps().stream()
                        .skip(random.nextInt(operation.steps().size() + 1))
                        .findFirst()
                        .filter(_ -> !first);
        return new Aim(
                fault,
                step,
                Target.values()[random.nextInt(Target.values().length)],
                Duration.ofMillis(first ? 0 : random.nextInt(step.isPresent() ? 300 : 2000)),
                Duration.ofMillis(random.nextInt(500, 9500)),
                random.nextLong());
    }
}
