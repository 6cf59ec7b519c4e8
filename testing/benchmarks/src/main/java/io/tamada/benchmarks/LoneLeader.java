package io.tamada.benchmarks;

import io.tamada.dcs.KeyValueStore;
import io.tamada.ha.HaAgent;
import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.port.internal.NoPeers;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.IdlePostgres;
import io.tamada.testkit.internal.InMemoryStore;
import io.tamada.testkit.internal.StoreNetwork;
import io.tamada.testkit.internal.Waiter;
import java.time.Duration;
import java.util.List;

/// A leader with an in-memory DCS and a simulated PostgreSQL. The other two members exist only as
/// DCS keys.
final class LoneLeader implements AutoCloseable {

    private static final Duration TTL = Duration.ofSeconds(30);
    private static final MemberName NAME = MemberName.of("one");

    private final TimeSource time = new SystemTime();
    private final Waiter waiter = Waiter.sleeping(time);
    private final InMemoryStore store = new InMemoryStore(time);
    private final HaAgent agent;

    LoneLeader() throws InterruptedException {
        for (String other : List.of("two", "three")) {
            publish(MemberName.of(other));
        }
        agent =
                HaAgent.builder()
                        .scope("benchmark")
                        .member(MemberSettings.of(NAME, apiUrl(NAME), connUrl(NAME)))
                        .store(store.dcs(NAME, TTL, waiter, StoreNetwork.PERFECT))
                        .postgres(IdlePostgres.primary())
                        .peers(new NoPeers())
                        .build();
        agent.start();
        Eventually.await(
                "the member is primary", () -> agent.status().role() == MemberRole.PRIMARY);
    }

    private void publish(MemberName name) throws InterruptedException {
        MemberStatus status =
                MemberStatus.builder(name).apiUrl(apiUrl(name)).connUrl(connUrl(name)).build();
        var _ =
                store.dcs(name, TTL, waiter, StoreNetwork.PERFECT)
                        .write(
                                new DcsEntry.Member(status),
                                Precondition.whatever(),
                                Deadline.after(time, TTL));
    }

    private static String apiUrl(MemberName name) {
        return "http://" + name + ":8008/patroni";
    }

    private static String connUrl(MemberName name) {
        return "postgres://" + name + ":5432/postgres";
    }

    HaAgent agent() {
        return agent;
    }

    /// Returns the last observation that the policy received.
    Observation seen() {
        return agent.recorded(1).getLast().seen();
    }

    /// Returns all DCS keys of the cluster, undecoded.
    List<KeyValueStore.Entry> keys() throws InterruptedException {
        return switch (store.connect(waiter, StoreNetwork.PERFECT)
                .range(Deadline.after(time, TTL))) {
            case KeyValueStore.Range.Seen(var entries) -> List.copyOf(entries);
            case KeyValueStore.Range.Unknown(String problem) ->
                    throw new IllegalStateException(problem);
        };
    }

    @Override
    public void close() {
        agent.close();
    }
}
