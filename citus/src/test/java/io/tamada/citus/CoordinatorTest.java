package io.tamada.citus;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.citus.NodeTable.Row;
import io.tamada.ha.HaAgent;
import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import io.tamada.testkit.Eventually;
import io.tamada.testkit.FakeReplication;
import io.tamada.testkit.FakeWork;
import io.tamada.testkit.InMemoryStore;
import io.tamada.testkit.NoPeers;
import io.tamada.testkit.StoreFaults;
import io.tamada.testkit.StoreNetwork;
import io.tamada.testkit.Waiter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

/// The coordinator finds out by itself what no group has told it.
class CoordinatorTest {

    private static final Duration TTL = Duration.ofSeconds(30);

    private final TimeSource time = new SystemTime();
    private final Waiter waiter = Waiter.sleeping(time);
    private final Map<Integer, InMemoryStore> stores = new ConcurrentHashMap<>();

    private DistributedConfigStore store(int group, String client, StoreNetwork network) {
        return stores.computeIfAbsent(group, _ -> new InMemoryStore(time))
                .dcs(MemberName.of(client), TTL, waiter, network);
    }

    /// A group's only member that is left.
    private HaAgent member(int group, String name) {
        MemberName member = MemberName.of(name);
        HaAgent agent =
                HaAgent.builder()
                        .scope("shop")
                        .member(
                                MemberSettings.of(
                                        member,
                                        "http://" + name + "/patroni",
                                        "postgres://" + name + "/postgres"))
                        .store(store(group, name, StoreNetwork.PERFECT))
                        .postgres(
                                new FakeReplication(time)
                                        .server(
                                                member,
                                                waiter,
                                                _ -> FakeWork.Course.of(Duration.ofMillis(5))))
                        .peers(new NoPeers())
                        .config(ConfigDocument.of(Map.of("loop_wait", 1L)))
                        .build();
        agent.start();
        return agent;
    }

    private static Row row(int node, int group, String host, boolean primary) {
        return new Row(node, group, new NodeAddress(host, 5432), primary);
    }

    @Test
    void aLostHostTakesSeveralPrimariesWithIt() {
        CitusDatabaseInMemory database =
                new CitusDatabaseInMemory(
                        new NodeTable(
                                List.of(
                                        row(1, 0, "c1", true),
                                        row(2, 0, "c2", false),
                                        row(3, 2, "b1", true),
                                        row(4, 2, "b2", false))),
                        Set.of(new NodeAddress("c1", 5432), new NodeAddress("b1", 5432)));
        try (HaAgent c2 = member(0, "c2");
                HaAgent _ = member(1, "a1");
                HaAgent _ = member(2, "b2");
                Coordinator _ =
                        new Coordinator(
                                c2,
                                database,
                                "shop",
                                group -> store(group, "coordinator", StoreNetwork.PERFECT))) {
            Eventually.await(
                    "the table shows who is left, and the new group",
                    () ->
                            database.table().rows().size() == 3
                                    && database.table()
                                            .rows()
                                            .containsAll(
                                                    List.of(
                                                            row(1, 0, "c2", true),
                                                            row(3, 2, "b2", true))));
        }
    }

    @Test
    void aStoreThatDoesNotAnswerIsOpenedAnew() throws InterruptedException {
        try (DistributedConfigStore own = store(1, "a1", StoreNetwork.PERFECT)) {
            var _ =
                    own.write(
                            new DcsEntry.Initialize(null),
                            Precondition.whatever(),
                            Deadline.after(time, TTL));
        }
        StoreFaults refused = new StoreFaults();
        refused.unreachable(true);
        List<StoreNetwork> logins = List.of(refused, StoreNetwork.PERFECT);
        int[] opened = {0};
        try (Groups groups =
                new Groups(group -> store(group, "c1", logins.get(opened[0]++)), () -> {})) {
            assertThat(groups.readGroup(1, Deadline.after(time, Duration.ofMillis(1)))).isNull();
            assertThat(groups.readGroup(1, Deadline.after(time, TTL))).isNotNull();
        }
    }
}
