package io.tamada.dcs.raft;

import static io.tamada.dcs.raft.RaftGroup.in;
import static io.tamada.dcs.raft.RaftGroupTest.keys;
import static io.tamada.dcs.raft.RaftGroupTest.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.KeyValueStore.Range;
import io.tamada.dcs.raft.machine.Command;
import io.tamada.dcs.raft.machine.CommandCodec;
import io.tamada.dcs.raft.wire.Address;
import io.tamada.dcs.raft.wire.GroupId;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class GroupIdentityTest {

    @TempDir private Path folder;

    private Path data(RaftGroup group, int member) {
        return folder.resolve("raft-127.0.0.1_" + group.address(member).port());
    }

    /// Waits until these members have one ID on disk.
    private String awaitId(RaftGroup group, int... members) throws IOException {
        Eventually.await(
                "the members agree on an ID",
                () -> {
                    String first = savedId(group, members[0]);
                    for (int member : members) {
                        if (first.isEmpty() || !first.equals(savedId(group, member))) {
                            return false;
                        }
                    }
                    return true;
                });
        return savedId(group, members[0]);
    }

    private String savedId(RaftGroup group, int member) throws IOException {
        Path file = data(group, member).resolve("group-id");
        return Files.exists(file) ? Files.readString(file) : "";
    }

    private void wipe(RaftGroup group, int member) throws IOException {
        Files.move(data(group, member), folder.resolve("removed-" + member));
    }

    @Test
    void a_node_of_an_earlier_group_gives_up_its_data_only_to_a_working_successor()
            throws Exception {
        try (RaftGroup group = RaftGroup.started(3, folder)) {
            // A longer log than the new group will have.
            for (int i = 0; i < 50; i++) {
                write(group.store(2), "old");
            }
            String oldId = awaitId(group, 0, 1, 2);
            IntStream.range(0, 3).forEach(group::stop);
            wipe(group, 0);
            wipe(group, 1);
            group.start(0);
            group.start(1);
            write(group.store(0), "new");
            String newId = awaitId(group, 0, 1);
            assertThat(newId).isNotEqualTo(oldId);

            // Without IDs these two elect the old node, and the new group's data is lost.
            group.stop(0);
            group.stop(1);
            RaftSettings settings = group.settings(2);
            try (RaftStore returned =
                    RaftProvider.node(
                            settings,
                            RaftProvider.network(settings),
                            GroupFormation.Quorum.MAJORITY,
                            "",
                            RaftGroup.PATHS,
                            RaftGroup.TIME)) {
                group.start(1);
                assertThat(group.store(1).range(in(8))).isInstanceOf(Range.Unknown.class);
                assertThat(savedId(group, 2)).isEqualTo(oldId);

                group.start(0);
                assertThat(awaitId(group, 0, 1, 2)).isEqualTo(newId);
                assertThat(data(group, 2).resolve("group-" + oldId.strip() + "/log"))
                        .isNotEmptyDirectory();

                group.stop(0);
                write(returned, "later");
                assertThat(keys(group.store(1))).containsExactly("later", "new");
            }
        }
    }

    /// The group has grown, and the first three nodes were never told of the other two.
    @Test
    void a_node_stays_with_a_group_that_can_still_elect_a_leader() throws Exception {
        try (RaftGroup group = RaftGroup.started(5, folder)) {
            write(group.store(2), "old");
            awaitId(group, 0, 1, 2, 3, 4);
            IntStream.range(0, 5).forEach(group::stop);
            List<Address> three = IntStream.range(0, 3).mapToObj(group::address).toList();
            for (int member : new int[] {0, 1}) {
                wipe(group, member);
                group.start(member, group.settings(member, "secret", three));
            }
            awaitId(group, 0, 1);
            group.start(2, group.settings(2, "secret", three));

            assertThat(group.node(2).replacement().successor()).isEmpty();

            group.start(3);
            group.start(4);
            assertThat(keys(group.store(2))).containsExactly("old");
        }
    }

    @Test
    void a_node_does_not_join_a_group_that_was_founded_without_it() throws Exception {
        try (RaftGroup group = RaftGroup.started(3, folder)) {
            awaitId(group, 0, 1, 2);
            IntStream.range(0, 3).forEach(group::stop);
            List<Address> two = List.of(group.address(0), group.address(1));
            for (int member : new int[] {0, 1}) {
                wipe(group, member);
                group.start(member, group.settings(member, "secret", two));
            }
            awaitId(group, 0, 1);
            group.start(2);

            assertThat(group.node(2).replacement().successor()).isEmpty();
        }
    }

    @Test
    void a_group_without_an_id_gets_one_during_a_rolling_restart() throws Exception {
        try (RaftGroup group = RaftGroup.started(3, folder)) {
            write(group.store(0), "kept");
            String erased = awaitId(group, 0, 1, 2);
            // Leaves the data as a version without IDs has it.
            Command remove =
                    new Command.Remove(GroupIdentity.KEY, new Command.Condition.Whatever());
            assertThat(
                            group.node(0)
                                    .client()
                                    .send(
                                            new RaftRequest.Propose(
                                                    CommandCodec.bytes(remove), true),
                                            in(60)))
                    .isInstanceOf(RaftReply.Decided.class);
            for (int member = 0; member < 3; member++) {
                Files.delete(data(group, member).resolve("group-id"));
                group.network(member).setGroup(GroupId.NONE);
            }

            for (int member = 0; member < 3; member++) {
                group.stop(member);
                group.start(member);
                assertThat(awaitId(group, 0, member)).isNotEqualTo(erased);
                assertThat(keys(group.store(member))).containsExactly("kept");
            }
        }
    }
}
