package io.tamada.benchmarks;

import io.tamada.ha.policy.HaPolicy;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.Step;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/// Measures one policy decision of an idle leader.
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class PolicyBenchmark {

    private final HaPolicy policy = new HaPolicy();
    private Observation seen;

    @Setup
    public void lead() throws InterruptedException {
        try (LoneLeader leader = new LoneLeader()) {
            seen = leader.seen();
        }
    }

    @Benchmark
    public Step decide() {
        return policy.decide(seen);
    }
}
