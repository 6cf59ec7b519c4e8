package io.tamada.simulator;

import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.HaPolicy;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.Step;
import java.time.Duration;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// The production policy with falsified observations or with some decisions replaced.
record PolicyMutant(
        String name,
        String sentence,
        UnaryOperator<Observation> lie,
        BiFunction<Observation, Decision, Decision> replacement)
        implements Variant {

    static Variant seeing(String name, String sentence, UnaryOperator<Observation> lie) {
        return new PolicyMutant(name, sentence, lie, (_, decision) -> decision);
    }

    static Variant deciding(
            String name, String sentence, BiFunction<Observation, Decision, Decision> replacement) {
        return new PolicyMutant(name, sentence, UnaryOperator.identity(), replacement);
    }

    /// A mutant that waits briefly where the production policy would act.
    static Variant holding(
            String name, String sentence, BiPredicate<Observation, Decision> instead) {
        return deciding(name, sentence, (o, d) -> instead.test(o, d) ? rest(d) : d);
    }

    static Decision rest(Decision instead) {
        return new Decision.Hold(instead.rule(), Duration.ofMillis(500));
    }

    @Override
    public Function<Observation, Step> policy() {
        HaPolicy production = new HaPolicy();
        return seen -> {
            Step step = production.decide(lie.apply(seen));
            Decision decision = replacement.apply(seen, step.decision());
            return decision.equals(step.decision())
                    ? step
                    : new Step(
                            decision,
                            step.memory(),
                            "mutant " + name + ": " + step.says(),
                            step.because());
        };
    }
}
