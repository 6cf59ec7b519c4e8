package io.tamada.benchmarks;

import io.tamada.ha.HaAgent;
import io.tamada.ha.HaEvent;
import io.tamada.ha.dcs.DcsProvider;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.HaTimings;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.internal.NoPeers;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.IdlePostgres;
import io.tamada.testkit.internal.Waiter;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// Runs many idle three-member clusters on one DCS, in one process, with the production engine and
/// simulated PostgreSQL. Started by `dev/bench/many-clusters`, which measures the DCS server.
///
/// Prints `ready` when every cluster has a leader. It then counts lost leases and measures the read
/// latency until data arrives on standard input.
public final class ManyClusters {

    private static final Duration PATIENCE = Duration.ofMinutes(5);
    private static final Duration BETWEEN_READS = Duration.ofSeconds(1);

    private final TimeSource time = new SystemTime();
    private final Waiter waiter = Waiter.sleeping(time);
    private final DcsProvider provider;
    private final ConfigDocument section;
    private final ConfigDocument config;
    private final HaTimings timings;
    private final AtomicInteger leasesLost = new AtomicInteger();

    private ManyClusters(String store, String address, int ttl) {
        provider = DcsProviders.visibleTo(ManyClusters.class.getClassLoader()).forSection(store);
        section = ConfigDocument.of(Map.of("host", address, "hosts", List.of(address)));
        // The proportions of the default timings.
        config =
                ConfigDocument.of(
                        Map.of("ttl", ttl, "loop_wait", ttl / 3, "retry_timeout", ttl / 3));
        timings = HaTimings.adjusted(ttl, ttl / 3, ttl / 3).timings();
    }

    /// @param args the DCS section name, the DCS address, the number of clusters, the TTL in
    ///   seconds
    public static void main(String[] args) throws IOException, InterruptedException {
        ManyClusters all = new ManyClusters(args[0], args[1], Integer.parseInt(args[3]));
        all.warmUp();
        List<HaAgent> agents = new ArrayList<>();
        for (int i = 0; i < Integer.parseInt(args[2]); i++) {
            agents.addAll(all.cluster("c" + i));
        }
        System.out.println("ready");
        all.leasesLost.set(0);
        List<Long> reads = all.readUntilInputEnds();
        reads.sort(null);
        System.out.printf(
                "%d leaders lost their lease; %d reads: median %.1f ms, 99th percentile %.1f ms%n",
                all.leasesLost.get(),
                reads.size(),
                reads.get(reads.size() / 2) / 1e6,
                reads.get(reads.size() * 99 / 100) / 1e6);
        // Exit without shutting down each agent.
        Runtime.getRuntime().halt(0);
    }

    /// The first call loads the client classes, which can exceed a member's timeout on a busy host.
    private void warmUp() throws InterruptedException {
        try (DistributedConfigStore store = open("none", null)) {
            var _ = store.read(Deadline.after(time, PATIENCE));
        }
    }

    private List<HaAgent> cluster(String scope) {
        IdlePostgres primary = IdlePostgres.primary();
        Upstream source = new Upstream.Member(MemberName.of("a"), "postgres://a:5432/postgres");
        List<HaAgent> agents = new ArrayList<>();
        for (String each : List.of("a", "b", "c")) {
            MemberName name = MemberName.of(each);
            HaAgent agent =
                    agent(scope, name, agents.isEmpty() ? primary : primary.standby(name, source));
            agent.start();
            agents.add(agent);
            if (agents.size() == 1) {
                Eventually.await(
                        scope + " has a leader",
                        PATIENCE,
                        () -> agent.status().role() == MemberRole.PRIMARY);
            }
        }
        return agents;
    }

    private HaAgent agent(String scope, MemberName name, IdlePostgres postgres) {
        HaAgent agent =
                HaAgent.builder()
                        .scope(scope)
                        .member(
                                MemberSettings.of(
                                        name,
                                        "http://" + name + ":8008/patroni",
                                        "postgres://" + name + ":5432/postgres"))
                        .store(open(scope, name))
                        .postgres(postgres)
                        .peers(new NoPeers())
                        .config(config)
                        .build();
        var _ =
                agent.listen(event -> {
                    if (event instanceof HaEvent.LeaseLost) {
                        leasesLost.incrementAndGet();
                    }
                });
        return agent;
    }

    private DistributedConfigStore open(String scope, @Nullable MemberName member) {
        return provider.open(
                new DcsProvider.Context(section, "service", scope, member, null, timings, time));
    }

    /// @return the duration of each read, in nanoseconds
    private List<Long> readUntilInputEnds() throws IOException, InterruptedException {
        List<Long> took = new ArrayList<>();
        try (DistributedConfigStore store = open("c0", null)) {
            while (System.in.available() == 0) {
                long before = time.nanos();
                if (store.read(Deadline.after(time, PATIENCE)) instanceof ReadResult.Seen) {
                    took.add(time.nanos() - before);
                }
                waiter.pause(time.nanos() + BETWEEN_READS.toNanos());
            }
        }
        return took;
    }
}
