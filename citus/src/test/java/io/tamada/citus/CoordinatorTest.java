package io.tamada.citus;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.citus.NodeTable.Row;
import io.tamada.ha.HaAgent;
import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.port.internal.NoPeers;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.IdlePostgres;
import io.tamada.testkit.internal.InMemoryStore;
import io.tamada.testkit.internal.ManualTime;
import io.tamada.testkit.internal.StoreFaults;
import io.tamada.testkit.internal.StoreNetwork;
import io.tamada.testkit.internal.Waiter;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/// The coordinator keeps `pg_dist_node` up to date, also when a group sends no event.
class CoordinatorTest {

    private static final Duration TTL = Duration.ofSeconds(30);
    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    private final TimeSource time = new SystemTime();
    private final Waiter waiter = Waiter.sleeping(time);
    private final Map<Integer, InMemoryStore> stores = new ConcurrentHashMap<>();

    private DistributedConfigStore store(int group, String client, StoreNetwork network) {
        return stores.computeIfAbsent(group, _ -> new InMemoryStore(time))
                .dcs(MemberName.of(client), TTL, waiter, network);
    }

    /// A group's only member that is left.
    private HaAgent member(int group, String name) {
        return member(group, name, 1);
    }

    private HaAgent member(int group, String name, long loopWait) {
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
                        .postgres(new IdlePostgres())
                        .peers(new NoPeers())
                        .config(
                                ConfigDocument.of(
                                        Map.of("loop_wait", loopWait, "ttl", loopWait + 30)))
                        .build();
        agent.start();
        return agent;
    }

    private Coordinator coordinator(HaAgent member, CitusDatabaseInMemory database) {
        return new Coordinator(
                member,
                database,
                List.of("shop"),
                _ -> true,
                group -> store(group, "coordinator", StoreNetwork.PERFECT));
    }

    /// The first of its three databases does not exist.
    private Coordinator coordinator(
            HaAgent member, CitusDatabaseInMemory shop, CitusDatabaseInMemory billing) {
        return new Coordinator(
                member,
                name ->
                        switch (name) {
                            case "shop" -> shop.open(name);
                            case "billing" -> billing.open(name);
                            default -> throw new SQLException("the database does not exist");
                        },
                List.of("missing", "shop", "billing"),
                name -> !name.equals("missing"),
                group -> store(group, "coordinator", StoreNetwork.PERFECT));
    }

    private static FutureTask<?> send(
            Coordinator coordinator, GroupEvent.Kind kind, int group, String leader) {
        FutureTask<Boolean> sending =
                new FutureTask<>(() -> {
                    coordinator.handleEvent(event(kind, group, leader));
                    return true;
                });
        Thread.ofVirtual().start(sending);
        return sending;
    }

    private static CitusDatabaseInMemory database(Row... rows) {
        return new CitusDatabaseInMemory(new NodeTable(List.of(rows), true), Set.of());
    }

    private static void awaitRow(CitusDatabaseInMemory database, Row row) {
        Eventually.await("the table has " + row, () -> database.table().rows().contains(row));
    }

    private static void awaitPrimaries(HaAgent... members) {
        for (HaAgent member : members) {
            Eventually.await(
                    "the member leads",
                    () -> {
                        ClusterView view = member.status().view();
                        return member.status().role() == MemberRole.PRIMARY
                                && view != null
                                && view.systemId() != null
                                && view.leaderMember() != null;
                    });
        }
    }

    private static GroupEvent event(GroupEvent.Kind kind, int group, String leader) {
        return new GroupEvent(kind, group, MemberName.of(leader), Duration.ofHours(1), TTL);
    }

    private static Row row(int node, int group, String host, boolean primary) {
        return new Row(node, group, new NodeAddress(host, 5432), primary);
    }

    /// Records the type of each event that it tries to send. Every `after_promote` is lost.
    private CoordinatorNotifier notifier(List<String> sent) {
        return new CoordinatorNotifier(
                group -> store(group, "a1", StoreNetwork.PERFECT),
                (_, document, _) -> {
                    sent.add(String.valueOf(document.get("type")));
                    return sent.getLast().equals("after_promote") ? "connection refused" : null;
                },
                time,
                RETRY_DELAY);
    }

    @Test
    void a_lost_event_is_retried_only_until_the_next_one() throws InterruptedException {
        List<String> sent = new CopyOnWriteArrayList<>();
        try (HaAgent c1 = member(0, "c1");
                CoordinatorNotifier notifier = notifier(sent)) {
            awaitPrimaries(c1);
            notifier.enqueue(event(GroupEvent.Kind.AFTER_PROMOTE, 1, "a1"));
            Eventually.await("the event is retried", () -> sent.size() > 1);

            notifier.sendAndWait(event(GroupEvent.Kind.BEFORE_DEMOTE, 1, "a1"));

            Eventually.holdsFor(
                    "the coordinator is not told to resume queries",
                    RETRY_DELAY.multipliedBy(3),
                    () -> sent.getLast().equals("before_demote"));
        }
    }

    @Test
    void several_groups_fail_over_when_their_shared_host_is_lost() {
        CitusDatabaseInMemory database =
                new CitusDatabaseInMemory(
                        new NodeTable(
                                List.of(
                                        row(1, 0, "c1", true),
                                        row(2, 0, "c2", false),
                                        row(3, 2, "b1", true),
                                        row(4, 2, "b2", false)),
                                true),
                        Set.of(new NodeAddress("c1", 5432), new NodeAddress("b1", 5432)));
        try (HaAgent c2 = member(0, "c2");
                HaAgent _ = member(1, "a1");
                HaAgent _ = member(2, "b2");
                Coordinator _ = coordinator(c2, database)) {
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
    void a_group_does_not_wait_for_the_queries_of_another() {
        CitusDatabaseInMemory database =
                database(row(1, 0, "c1", true), row(2, 1, "a1", true), row(3, 2, "b1", true));
        CountDownLatch query = database.query(2);
        try (HaAgent c1 = member(0, "c1");
                HaAgent _ = member(1, "a2");
                Coordinator _ = coordinator(c1, database)) {
            Eventually.await("group 1 waits", () -> database.calls().contains("update a2"));
            try (HaAgent _ = member(2, "b2")) {
                awaitRow(database, row(3, 2, "b2", true));
            }
            query.countDown();
            awaitRow(database, row(2, 1, "a2", true));
        }
    }

    @Test
    void a_second_planned_stop_is_answered_only_after_its_queries_are_paused() throws Exception {
        CitusDatabaseInMemory database =
                database(row(1, 0, "c1", true), row(2, 1, "a1", true), row(3, 2, "b1", true));
        try (HaAgent c1 = member(0, "c1");
                HaAgent a1 = member(1, "a1");
                HaAgent b1 = member(2, "b1");
                Coordinator coordinator = coordinator(c1, database)) {
            awaitPrimaries(c1, a1, b1);
            coordinator.handleEvent(event(GroupEvent.Kind.BEFORE_DEMOTE, 1, "a1"));
            FutureTask<List<String>> second =
                    new FutureTask<>(() -> {
                        coordinator.handleEvent(event(GroupEvent.Kind.BEFORE_DEMOTE, 2, "b1"));
                        return List.copyOf(database.calls());
                    });
            Thread sender = Thread.ofVirtual().start(second);
            Eventually.await(
                    "the second event has been sent",
                    () -> second.isDone() || sender.getState() == Thread.State.TIMED_WAITING);
            coordinator.handleEvent(event(GroupEvent.Kind.AFTER_PROMOTE, 1, "a1"));

            assertThat(second.get())
                    .containsExactly(
                            "update a1-demoted", "update a1", "commit", "update b1-demoted");
        }
    }

    @Test
    void a_planned_stop_is_answered_after_every_database_that_exists_has_paused_its_queries()
            throws Exception {
        CitusDatabaseInMemory shop = database(row(1, 0, "c1", true), row(2, 1, "a1", true));
        CitusDatabaseInMemory billing = database(row(1, 0, "c1", true), row(2, 1, "a1", true));
        CountDownLatch query = billing.query(2);
        try (HaAgent c1 = member(0, "c1");
                HaAgent a1 = member(1, "a1");
                Coordinator coordinator = coordinator(c1, shop, billing)) {
            awaitPrimaries(c1, a1);
            FutureTask<?> stop = send(coordinator, GroupEvent.Kind.BEFORE_DEMOTE, 1, "a1");
            Eventually.await("shop is paused", () -> shop.calls().contains("update a1-demoted"));
            Eventually.holdsFor("the stop waits", Duration.ofMillis(300), () -> !stop.isDone());
            query.countDown();
            stop.get();
            coordinator.handleEvent(event(GroupEvent.Kind.AFTER_PROMOTE, 1, "a1"));

            assertThat(List.of(shop.calls(), billing.calls()))
                    .containsOnly(List.of("update a1-demoted", "update a1", "commit"));
        }
    }

    @Test
    void a_planned_stop_pauses_no_database_while_another_group_changes_in_one() throws Exception {
        CitusDatabaseInMemory shop =
                database(row(1, 0, "c1", true), row(2, 1, "a2", true), row(3, 2, "b1", true));
        CitusDatabaseInMemory billing =
                database(row(1, 0, "c1", true), row(2, 1, "a1", true), row(3, 2, "b1", true));
        CountDownLatch query = billing.query(2);
        try (HaAgent c1 = member(0, "c1");
                HaAgent a2 = member(1, "a2");
                HaAgent b1 = member(2, "b1");
                Coordinator coordinator = coordinator(c1, shop, billing)) {
            awaitPrimaries(c1, a2, b1);
            Eventually.await("group 1 waits", () -> billing.calls().contains("update a2"));
            FutureTask<?> stop = send(coordinator, GroupEvent.Kind.BEFORE_DEMOTE, 2, "b1");
            Eventually.holdsFor(
                    "shop serves", Duration.ofMillis(300), () -> shop.calls().isEmpty());
            query.countDown();
            stop.get();

            assertThat(shop.calls()).containsExactly("update b1-demoted");
            assertThat(billing.calls()).endsWith("commit", "update b1-demoted");
        }
    }

    /// Citus would terminate the failover's transaction to get its lock on the table.
    @Test
    void a_planned_stop_waits_for_the_failover_of_another_group() throws Exception {
        CitusDatabaseInMemory database =
                database(row(1, 0, "c1", true), row(2, 1, "a1", true), row(3, 2, "b1", true));
        try (HaAgent c1 = member(0, "c1");
                HaAgent a1 = member(1, "a1");
                HaAgent b1 = member(2, "b1");
                Coordinator coordinator = coordinator(c1, database)) {
            awaitPrimaries(c1, a1, b1);
            coordinator.handleEvent(event(GroupEvent.Kind.BEFORE_PROMOTE, 1, "a1"));
            FutureTask<List<String>> stop =
                    new FutureTask<>(() -> {
                        coordinator.handleEvent(event(GroupEvent.Kind.BEFORE_DEMOTE, 2, "b1"));
                        return List.copyOf(database.calls());
                    });
            Thread.ofVirtual().start(stop);
            Eventually.holdsFor("the stop waits", Duration.ofMillis(500), () -> !stop.isDone());
            coordinator.handleEvent(event(GroupEvent.Kind.AFTER_PROMOTE, 1, "a1"));

            assertThat(stop.get()).containsExactly("commit", "update b1-demoted");
        }
    }

    @Test
    void rows_are_maintained_in_the_nontransactional_mode() {
        // The new primary of group 1 has a standby's row, which is removed before it is added.
        CitusDatabaseInMemory database =
                database(row(1, 0, "c1", true), row(2, 0, "c2", false), row(3, 1, "a1", false));
        database.holdLargeMetadata();
        try (HaAgent c2 = member(0, "c2");
                HaAgent _ = member(1, "a1");
                Coordinator _ = coordinator(c2, database)) {
            awaitRow(database, row(1, 0, "c2", true));
            Eventually.await(
                    "only the two primaries are left",
                    () ->
                            database.table().rows().stream()
                                    .map(Row::primary)
                                    .toList()
                                    .equals(List.of(true, true)));
        }
    }

    @Test
    void a_group_after_a_gap_is_registered_without_an_event() {
        CitusDatabaseInMemory database = database(row(1, 0, "c1", true));
        try (HaAgent c1 = member(0, "c1");
                HaAgent b1 = member(2, "b1")) {
            awaitPrimaries(c1, b1);
            try (Coordinator _ = coordinator(c1, database)) {
                Eventually.await("group 2 has a row", () -> database.table().groups().contains(2));
            }
        }
    }

    @Test
    void gaps_of_up_to_ten_numbers_are_searched() throws InterruptedException {
        for (int group : List.of(11, 22, 34)) {
            try (DistributedConfigStore own = store(group, "a1", StoreNetwork.PERFECT)) {
                var _ =
                        own.write(
                                new DcsEntry.Initialize(null),
                                Precondition.whatever(),
                                Deadline.after(time, TTL));
            }
        }
        try (Groups groups =
                new Groups(group -> store(group, "c1", StoreNetwork.PERFECT), () -> {})) {
            for (int cycle = 0; cycle < 40; cycle++) {
                var _ = groups.refreshAll(Set.of(), Deadline.after(time, TTL));
                groups.probe(Deadline.after(time, TTL));
            }
            assertThat(groups.refreshAll(Set.of(), Deadline.after(time, TTL)))
                    .containsOnlyKeys(11, 22);
        }
    }

    @Test
    void no_row_is_removed_while_citus_synchronizes_its_metadata() {
        CitusDatabaseInMemory database = database(row(1, 0, "c1", true), row(2, 0, "c2", false));
        database.synced(false);
        try (HaAgent c2 = member(0, "c2");
                Coordinator _ = coordinator(c2, database)) {
            awaitRow(database, row(1, 0, "c2", true));
            Eventually.holdsFor(
                    "no removal is attempted",
                    Duration.ofSeconds(2),
                    () -> !database.calls().contains("remove c1"));
            database.synced(true);
            Eventually.await("the row is removed", () -> database.table().rows().size() == 1);
        }
    }

    @Test
    void a_new_coordinator_corrects_its_row_without_waiting_for_loop_wait() {
        CitusDatabaseInMemory database = database(row(1, 0, "c1", true));
        try (HaAgent c2 = member(0, "c2", 3600);
                Coordinator _ = coordinator(c2, database)) {
            awaitRow(database, row(1, 0, "c2", true));
        }
    }

    @Test
    void only_a_persistent_failure_is_reported() {
        ManualTime clock = new ManualTime();
        Differences differences = new Differences(clock, "shop");
        differences.observed(Set.of(2));
        differences.failed(2, "b1:5432 is a metadata node, but is out of sync");
        assertThat(differences.problems()).isEmpty();

        clock.advance(Differences.GRACE);
        assertThat(differences.problems())
                .singleElement()
                .asString()
                .contains("group 2", "out of sync");

        differences.observed(Set.of());
        assertThat(differences.problems()).isEmpty();
    }

    @Test
    void the_client_of_an_unreachable_dcs_is_reopened() throws InterruptedException {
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
