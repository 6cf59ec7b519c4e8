package io.tamada.dcs.raft;

import static io.tamada.dcs.raft.RaftGroup.in;
import static io.tamada.dcs.raft.RaftGroupTest.granted;
import static io.tamada.dcs.raft.RaftGroupTest.keys;
import static io.tamada.dcs.raft.RaftGroupTest.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.dcs.KeyValueStore.Range;
import io.tamada.dcs.KeyValueStore.Session;
import io.tamada.dcs.KeyValueStore.SessionResult;
import io.tamada.dcs.raft.wire.Address;
import io.tamada.dcs.raft.wire.GroupSecret;
import io.tamada.dcs.raft.wire.Network;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.StoreServers;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Members that are cut off, stopped, started again, or have lost their data.
@Tag("integration")
class RaftFaultsTest {

    @TempDir @Nullable Path folder;

    private Path folder() {
        return Objects.requireNonNull(folder);
    }

    @Test
    void an_isolated_leader_serves_no_requests_and_the_others_continue() throws Exception {
        try (RaftGroup group = RaftGroup.started(3, folder())) {
            write(group.store(0), "a");
            int old = group.leader();
            group.isolate(old);
            write(group.store((old + 1) % 3), "b");
            assertThat(group.store(old).range(in(2))).isInstanceOf(Range.Unknown.class);
            assertThat(group.store(old).put("c", "lost", Precondition.whatever(), null, in(2)))
                    .isInstanceOf(WriteResult.Unknown.class);
            group.heal();
            assertThat(keys(group.store(old))).contains("a", "b");
        }
    }

    @Test
    void while_leaders_come_and_go_no_acknowledged_write_is_lost_and_no_read_is_stale()
            throws Exception {
        try (RaftGroup group = RaftGroup.started(3, folder())) {
            write(group.store(0), "warm");
            CounterHistory history = new CounterHistory(group);
            history.begin();
            for (int round = 0; round < 4; round++) {
                int leader = group.leader();
                long before = history.acknowledged();
                if (round % 2 == 0) {
                    group.isolate(leader);
                } else {
                    history.pause(leader);
                    group.stop(leader);
                }
                RaftGroup.await(
                        "writes without the old leader", () -> history.acknowledged() > before + 5);
                if (round % 2 == 0) {
                    group.heal();
                } else {
                    group.start(leader);
                    history.resume(leader);
                }
            }
            history.end();
            assertThat(history.problems()).isEmpty();
        }
    }

    /// Each connection ends while something is on its way on it.
    @Test
    void broken_connections_are_replaced_without_waiting_for_a_timeout() throws Exception {
        try (RaftGroup group = RaftGroup.started(3, folder())) {
            CounterHistory history = new CounterHistory(group);
            history.begin();
            for (int round = 0; round < 25; round++) {
                long before = history.acknowledged();
                group.breakConnections();
                RaftGroup.await(
                        "writes on new connections", () -> history.acknowledged() > before + 20);
            }
            history.end();
            assertThat(history.problems()).isEmpty();
        }
    }

    @Test
    void a_lease_outlives_a_change_of_leader_and_ends_after_its_time() throws Exception {
        try (RaftGroup group = RaftGroup.started(3, folder())) {
            Duration ttl = Duration.ofSeconds(4);
            Session session = granted(group.store(0).openSession(ttl, in(20)));
            assertThat(
                            group.store(0)
                                    .put("leader", "x", Precondition.absent(), session, in(20))
                                    .isApplied())
                    .isTrue();
            long sent = RaftGroup.TIME.nanos();
            granted(group.store(0).renewSession(session, "leader", in(20)));
            int old = group.leader();
            RaftStore watcher = group.store((old + 1) % 3);
            group.isolate(old);
            while (keys(watcher).contains("leader")) {
                Thread.sleep(20);
            }
            long held = RaftGroup.TIME.nanos() - sent;
            assertThat(Duration.ofNanos(held)).isGreaterThanOrEqualTo(ttl);
            group.heal();
            assertThat(group.store(0).renewSession(session, "leader", in(20)))
                    .isInstanceOf(SessionResult.Lost.class);
        }
    }

    @Test
    void a_client_without_the_password_can_neither_read_nor_write() throws Exception {
        try (RaftGroup group = RaftGroup.started(3, folder())) {
            write(group.store(0), "a");
            try (RaftStore stranger = group.client("guess");
                    RaftStore nobody = group.client("")) {
                assertThat(stranger.range(in(1))).isInstanceOf(Range.Unknown.class);
                Eventually.await(
                        "the password is named",
                        () ->
                                stranger.range(in(1)) instanceof Range.Unknown
                                        && !stranger.problems().isEmpty());
                assertThat(stranger.put("a", "mine", Precondition.whatever(), null, in(1)))
                        .isInstanceOf(WriteResult.Unknown.class);
                assertThat(nobody.range(in(1))).isInstanceOf(Range.Unknown.class);
            }
            group.stop(0);
            group.start(
                    0,
                    group.settings(
                            0,
                            "guess",
                            List.of(group.address(0), group.address(1), group.address(2))));
            assertThat(group.store(0).range(in(2))).isInstanceOf(Range.Unknown.class);
            try (RaftStore friend = group.client("secret")) {
                assertThat(keys(friend)).containsExactly("a");
            }
        }
    }

    @Test
    void a_member_that_lost_its_data_gets_it_from_the_others() throws Exception {
        try (RaftGroup group = RaftGroup.started(3, folder())) {
            write(group.store(0), "a");
            group.stop(2);
            delete(group.directory(2));
            group.start(2);
            assertThat(keys(group.store(2))).containsExactly("a");
            RaftGroup.await("it votes again", group.node(2)::canVote);
            group.stop(group.leader());
            write(group.store(group.leader()), "b");
        }
    }

    @Test
    void a_member_whose_log_is_damaged_gets_the_others_data_once_they_have_a_majority()
            throws Exception {
        try (RaftGroup group = RaftGroup.started(3, folder())) {
            // Damage in the last batch counts as a torn write, so the member needs two batches.
            write(group.store(0), "a", "an early entry");
            awaitInLog(group, 2, "an early entry");
            write(group.store(0), "b", "the last entry");
            awaitInLog(group, 2, "the last entry");
            for (int i = 0; i < 3; i++) {
                group.stop(i);
            }
            damageLog(group.firstSegment(2));
            group.start(0);
            group.start(2);
            Path aside = group.directory(2).resolve("damaged");
            assertThat(group.store(2).range(in(2))).isInstanceOf(Range.Unknown.class);
            assertThat(aside).doesNotExist();
            group.start(1);
            assertThat(keys(group.store(2))).containsExactly("a", "b");
            RaftGroup.await("it gives its log up", () -> Files.exists(aside.resolve("log")));
            RaftGroup.await("it votes again", group.node(2)::canVote);
            group.stop(group.leader());
            write(group.store(group.leader()), "c");
        }
    }

    @Test
    void a_single_node_with_a_damaged_log_reports_the_fix() throws Exception {
        try (RaftGroup group = RaftGroup.started(1, folder())) {
            write(group.store(0), "a");
            write(group.store(0), "b");
            group.stop(0);
            damageLog(group.firstSegment(0));
            assertThatThrownBy(() -> group.start(0))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("damaged")
                    .hasMessageContaining("move the directory away");
        }
    }

    /// A write is acknowledged by a majority, which need not include this member.
    private static void awaitInLog(RaftGroup group, int member, String text) {
        Path segment = group.firstSegment(member);
        Eventually.await(
                "its log has " + text,
                () ->
                        Files.exists(segment)
                                && Files.readString(segment, StandardCharsets.ISO_8859_1)
                                        .contains(text));
    }

    /// Changes a byte of the first entry, which others follow.
    private static void damageLog(Path segment) throws IOException {
        byte[] bytes = Files.readAllBytes(segment);
        bytes[40] ^= 1;
        Files.write(segment, bytes);
    }

    /// Two empty members are a majority, and what was acknowledged lies with the third one alone.
    @Test
    void members_that_lost_their_data_wait_for_the_one_that_has_it() throws Exception {
        try (RaftGroup group = RaftGroup.started(3, folder())) {
            write(group.store(0), "warm");
            group.stop(1);
            write(group.store(0), "a");
            group.stop(2);
            group.stop(0);
            delete(group.directory(2));
            // Member 1 has a log without "a", member 2 has forgotten that it acknowledged "a".
            group.start(1);
            group.start(2);
            assertThat(group.store(1).range(in(6))).isInstanceOf(Range.Unknown.class);
            group.start(0);
            assertThat(keys(group.store(1))).containsExactly("a", "warm");
            RaftGroup.await("member 2 has caught up", group.node(2)::canVote);
        }
    }

    @Test
    void a_new_member_is_added_as_a_voter() throws Exception {
        try (RaftGroup group = new RaftGroup(4, folder())) {
            List<Address> three = List.of(group.address(0), group.address(1), group.address(2));
            for (int i = 0; i < 3; i++) {
                group.start(i, group.settings(i, "secret", three));
            }
            write(group.store(0), "a");
            group.start(3);
            assertThat(keys(group.store(3))).containsExactly("a");
            RaftGroup.await("it votes", group.node(3)::canVote);
            group.stop(0);
            write(group.store(3), "b");
            group.stop(1);
            // Two of four are no majority.
            assertThat(group.store(3).range(in(2))).isInstanceOf(Range.Unknown.class);
        }
    }

    /// Who opened it has to try again, or the group is one member short until somebody restarts it.
    @Test
    void a_new_member_that_cannot_write_reports_its_failure() throws Exception {
        try (RaftGroup group = new RaftGroup(3, folder())) {
            group.start(0);
            group.start(1);
            write(group.store(0), "a");
            RaftSettings settings = group.settings(2);
            RaftDirectory.open(settings.dataDir(), group.address(2)).close();
            assertThat(group.directory(2).toFile().setWritable(false)).isTrue();
            CountDownLatch broken = new CountDownLatch(1);
            Network network = new Network(GroupSecret.of(settings.password()), null);
            try (RaftNode _ =
                    RaftNode.open(
                            settings,
                            network,
                            GroupFormation.Quorum.MAJORITY,
                            "",
                            RaftGroup.TIME,
                            broken::countDown)) {
                assertThat(broken.await(60, TimeUnit.SECONDS)).isTrue();
            }
        }
    }

    @Test
    void a_failure_that_follows_the_close_is_no_error() throws Exception {
        List<String> errors = new CopyOnWriteArrayList<>();
        Logger log = Logger.getLogger(RaftNode.class.getName());
        log.setFilter(record -> {
            if (record.getLevel().equals(Level.SEVERE)) {
                errors.add(record.getMessage());
            }
            return true;
        });
        try (RaftGroup group = new RaftGroup(3, folder())) {
            RaftSettings settings = group.settings(0);
            Network network = new Network(GroupSecret.of(settings.password()), null);
            RaftNode node =
                    RaftNode.open(
                            settings,
                            network,
                            GroupFormation.Quorum.MAJORITY,
                            "",
                            RaftGroup.TIME,
                            () -> {});
            try (node) {
                node.broken("before the close");
            }
            node.broken("after the close");
        } finally {
            log.setFilter(null);
        }

        assertThat(errors)
                .contains("raft: node failed: before the close")
                .noneMatch(error -> error.endsWith("after the close"));
    }

    @Test
    void a_stopped_member_can_be_removed_and_rejoins_when_it_is_started() throws Exception {
        try (RaftGroup group = RaftGroup.started(3, folder());
                RaftStore tool = group.client("secret")) {
            write(group.store(0), "a");
            StoreServers servers = tool.servers().orElseThrow();
            String dead = group.address(2).toString();
            assertThat(servers.remove(dead, in(20)))
                    .as("one that takes part")
                    .isInstanceOf(WriteResult.Refused.class);
            group.stop(2);
            RaftGroup.await("nobody hears of it", () -> !heard(servers, dead));
            assertThat(servers.remove(dead, in(20)).isApplied()).isTrue();
            assertThat(servers.remove(dead, in(20)).isApplied()).as("again").isTrue();
            assertThat(listed(servers))
                    .extracting(StoreServers.Server::address)
                    .containsExactlyInAnyOrder(
                            group.address(0).toString(), group.address(1).toString());
            RaftGroup.await(
                    "one of them leads",
                    () -> listed(servers).stream().filter(StoreServers.Server::leads).count() == 1);
            write(group.store(0), "b");
            group.start(2);
            RaftGroup.await("it takes part again", () -> heard(servers, dead));
            assertThat(keys(group.store(2))).containsExactly("a", "b");
            write(tool, "c");
        }
    }

    private static List<StoreServers.Server> listed(StoreServers servers) {
        try {
            return servers.list(in(20)) instanceof StoreServers.Listing.Seen(var found)
                    ? found
                    : List.of();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private static boolean heard(StoreServers servers, String address) {
        return listed(servers).stream()
                .anyMatch(server -> server.address().equals(address) && server.heard());
    }

    @Test
    void a_closed_node_leaves_neither_threads_nor_ports() throws Exception {
        try (RaftGroup warm = RaftGroup.started(3, folder().resolve("warm"))) {
            write(warm.store(0), "a");
        }
        Set<String> before = threads();
        for (int i = 0; i < 3; i++) {
            try (RaftGroup group = RaftGroup.started(3, folder().resolve("again" + i))) {
                write(group.store(0), "a");
                group.stop(0);
                group.start(0);
            }
        }
        RaftGroup.await("threads have ended", () -> before.containsAll(threads()));
    }

    /// The library's pools for the whole process stay.
    private static Set<String> threads() {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(name ->
                        !name.matches(
                                "JRaft-(Rpc-Closure|Group-Default|Internal-Closure)-Executor.*"))
                .filter(name -> !name.startsWith("ForkJoinPool"))
                .map(name -> name.replaceAll("[0-9]+$", ""))
                .collect(Collectors.toSet());
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
