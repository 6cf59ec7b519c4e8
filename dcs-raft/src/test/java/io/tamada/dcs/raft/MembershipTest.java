package io.tamada.dcs.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.raft.wire.Address;
import io.tamada.dcs.raft.wire.GroupId;
import io.tamada.ha.dcs.StoreServers;
import io.tamada.testkit.internal.Eventually;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// When nodes without data form a group, and what a removed node does.
@Tag("slow")
class MembershipTest {
    @TempDir private Path folder;

    private static List<Address> all(RaftGroup group) {
        return IntStream.range(0, group.size()).mapToObj(group::address).toList();
    }

    private static void awaitAlarm(RaftGroup group, int member, String text) {
        Eventually.await(
                "the alarm",
                () ->
                        group.node(member).problems().stream()
                                .anyMatch(problem -> problem.text().contains(text)));
    }

    @Test
    void new_nodes_wait_for_a_partner_that_does_not_respond_and_then_join_it() throws Exception {
        try (RaftGroup group = new RaftGroup(3, folder)) {
            group.start(0, group.settings(0, "secret", List.of()));
            group.write(0, "kept");
            group.isolate(0);
            group.start(1, group.settings(1), GroupFormation.Quorum.ALL);
            group.start(2, group.settings(2), GroupFormation.Quorum.ALL);

            awaitAlarm(group, 1, "an existing cluster: " + group.address(0));
            assertThat(group.node(2).canVote()).isFalse();

            group.heal();
            Eventually.await("both vote", () -> group.node(1).canVote() && group.node(2).canVote());
            assertThat(group.store(2).range(RaftGroup.in(60)).toString()).contains("kept");
            assertThat(group.node(1).problems()).isEmpty();
        }
    }

    @Test
    void
            a_member_with_data_goes_on_without_a_partner_that_is_down_but_not_without_one_that_refuses()
                    throws Exception {
        try (RaftGroup group = new RaftGroup(3, folder)) {
            group.start(0, group.settings(0, "other", all(group)));
            group.start(1, group.settings(1), GroupFormation.Quorum.MAJORITY);
            group.start(2, group.settings(2), GroupFormation.Quorum.ALL);

            awaitAlarm(group, 1, "rejected this node's raft.password");
            assertThat(group.node(1).canVote()).isFalse();

            group.stop(0);
            group.write(2, "key");
        }
    }

    @Test
    void a_reload_without_the_lost_partner_ends_the_wait() throws Exception {
        try (RaftGroup group = new RaftGroup(2, folder)) {
            group.start(0, group.settings(0), GroupFormation.Quorum.ALL);
            group.node(0).reload(group.settings(0, "secret", List.of()));
            group.write(0, "key");
        }
    }

    @Test
    void a_voter_that_was_removed_while_cut_off_votes_again() throws Exception {
        try (RaftGroup group = RaftGroup.started(3, folder)) {
            Eventually.await("it has joined", () -> !group.network(2).group().equals(GroupId.NONE));
            group.isolate(2);
            StoreServers servers = group.store(0).servers().orElseThrow();
            Eventually.await(
                    "the removal",
                    () -> servers.remove(group.address(2).toString(), RaftGroup.in(5)).isApplied());

            group.network(2).heal();
            awaitAlarm(group, 2, "was removed from the voters");
            group.heal();
            Eventually.await("it has joined again", () -> group.node(2).problems().isEmpty());

            group.stop(0);
            group.write(1, "key");
        }
    }
}
