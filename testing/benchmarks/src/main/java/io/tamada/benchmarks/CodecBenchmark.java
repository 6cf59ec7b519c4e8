package io.tamada.benchmarks;

import io.tamada.dcs.KeyValueStore;
import io.tamada.dcs.codec.ClusterCodec;
import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberStatus;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/// Measures the DCS JSON codec: decoding all keys of a cluster, and encoding a member key.
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class CodecBenchmark {

    private List<KeyValueStore.Entry> keys;
    private MemberStatus member;

    @Setup
    public void lead() throws InterruptedException {
        try (LoneLeader leader = new LoneLeader()) {
            keys = leader.keys();
        }
        member = ClusterCodec.decode(keys).members().values().iterator().next();
    }

    @Benchmark
    public ClusterView decodeCluster() {
        return ClusterCodec.decode(keys);
    }

    @Benchmark
    public String encodeMember() {
        return ClusterCodec.encode(new DcsEntry.Member(member));
    }
}
