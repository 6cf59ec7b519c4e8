package io.tamada.dcs.raft;

import static io.tamada.dcs.raft.RaftGroup.in;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.KeyValueStore.Range;
import io.tamada.dcs.raft.wire.Address;
import io.tamada.ha.dcs.StoreServers;
import io.tamada.testkit.internal.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("integration")
@Execution(ExecutionMode.CONCURRENT)
class RaftNetworkTest {
    @TempDir private Path folder;

    @ParameterizedTest
    @CsvSource({"3, true", "3, false", "5, true", "5, false"})
    void every_voter_is_served_whichever_link_is_cut(int size, boolean bothWays) throws Exception {
        try (RaftGroup group = RaftGroup.started(size, folder)) {
            for (int from = 0; from < size; from++) {
                for (int to = bothWays ? from + 1 : 0; to < size; to++) {
                    if (from == to) {
                        continue;
                    }

                    group.block(from, to);
                    if (bothWays) {
                        group.block(to, from);
                    }
                    for (int member = 0; member < size; member++) {
                        group.write(member, from + "-" + to);
                        assertThat(group.store(member).range(in(30)))
                                .isInstanceOf(Range.Seen.class);
                    }
                    group.heal();
                }
            }
        }
    }

    @Test
    void a_voter_that_has_lost_the_leaders_heartbeats_is_served_without_an_election()
            throws Exception {
        try (RaftGroup group = RaftGroup.withElectionTimeout(6, folder)) {
            int leader = group.leader();
            int far = (leader + 1) % 3;
            group.block(leader, far);
            group.block(far, leader);
            RaftGroup.await("it knows no leader", () -> group.node(far).handler().leader() == null);

            group.write(far, "a");

            assertThat(group.leader()).isEqualTo(leader);
        }
    }

    @Test
    void a_lost_majority_is_reported_with_its_voters() throws Exception {
        try (RaftGroup group = RaftGroup.started(3, folder);
                RaftStore tool = group.client("secret")) {
            group.stop(0);
            group.stop(1);

            for (RaftStore store : List.of(tool, group.store(2))) {
                Eventually.await(
                        "the cause",
                        () ->
                                store.range(in(1)) instanceof Range.Unknown
                                        && !store.problems().isEmpty());
                assertThat(store.problems())
                        .singleElement()
                        .satisfies(problem -> {
                            assertThat(problem.code().id()).isEqualTo("dcs_no_majority");
                            assertThat(problem.message())
                                    .contains(
                                            group.address(0).toString(),
                                            group.address(1).toString());
                        });
            }
        }
    }

    @Test
    void a_group_on_ipv6_elects_and_transfers_snapshots() throws Exception {
        List<Address> addresses =
                RaftGroup.freeAddresses(3).stream()
                        .map(free -> new Address("::1", free.port()))
                        .toList();
        try (RaftGroup group = RaftGroup.quick(addresses, folder)) {
            group.stop(2);
            // The library keeps the entries since the previous snapshot.
            for (String key : List.of("a", "b")) {
                group.write(0, key);
                group.snapshot(0);
                group.snapshot(1);
            }
            group.start(2);
            Eventually.await(
                    "it has received a snapshot",
                    () -> SnapshotFile.newest(group.directory(2).resolve("snapshot")) != null);

            assertThat(group.store(2).servers().orElseThrow().list(in(30)))
                    .isInstanceOfSatisfying(
                            StoreServers.Listing.Seen.class,
                            seen ->
                                    assertThat(seen.servers())
                                            .extracting(StoreServers.Server::address)
                                            .containsExactlyInAnyOrderElementsOf(
                                                    addresses.stream()
                                                            .map(Address::toString)
                                                            .toList()));
            int leader = group.leader();
            group.stop(leader);
            group.write((leader + 1) % 3, "c");
        }
    }

    @Test
    void a_leader_that_nobody_can_connect_to_hands_over() throws Exception {
        try (RaftGroup group = RaftGroup.withElectionTimeout(6, folder)) {
            group.network(group.leader()).cut(_ -> true, false);

            for (int member = 0; member < 3; member++) {
                group.write(member, "a");
                assertThat(group.store(member).range(in(30))).isInstanceOf(Range.Seen.class);
            }
        }
    }

    @Test
    void an_unreachable_leader_stays_if_the_others_are_no_majority() throws Exception {
        try (RaftGroup group = RaftGroup.withElectionTimeout(6, folder)) {
            int leader = group.leader();
            group.stop((leader + 1) % 3);
            group.network(leader).cut(_ -> true, false);

            Eventually.holdsFor(
                    "it leads, though the other is not served",
                    Duration.ofSeconds(12),
                    () ->
                            group.store((leader + 2) % 3).range(in(1)) instanceof Range.Unknown
                                    && group.address(leader)
                                            .equals(group.node(leader).handler().leader()));
        }
    }

    @Test
    void a_broken_link_between_followers_is_reported_before_an_election_needs_it()
            throws Exception {
        try (RaftGroup group = RaftGroup.withElectionTimeout(6, folder)) {
            int from = (group.leader() + 1) % 3;
            int to = (from + 1) % 3;
            group.block(from, to);

            Eventually.await(
                    "the alarm",
                    () ->
                            group.node(from)
                                    .problems()
                                    .toString()
                                    .contains("cannot connect to DCS voter " + group.address(to)));
            group.stop(to);
            Eventually.await(
                    "a voter that is down is left to the verdict",
                    () -> group.node(from).problems().isEmpty());
        }
    }
}
