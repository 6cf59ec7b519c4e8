package io.tamada.client.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PendingRestart;
import io.tamada.ha.model.Revision;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.Versioned;
import io.tamada.operations.health.RestartOrder;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RollingPlanTest {

    private static MemberStatus member(String name, String from, String to) {
        return member(
                name,
                new PendingRestart(Map.of("max_connections", new PendingRestart.Change(from, to))));
    }

    private static MemberStatus member(String name, PendingRestart pending) {
        return MemberStatus.builder(MemberName.of(name))
                .state("running")
                .role(name.equals("a") ? "primary" : "replica")
                .replicationState("streaming")
                .pendingRestart(pending)
                .build();
    }

    private static String plan(
            boolean synchronous, List<MemberStatus> members, List<MemberStatus> needed) {
        ClusterView.Builder view =
                ClusterView.builder()
                        .leader(MemberName.of("a"))
                        .sync(
                                new Versioned<>(
                                        SyncState.of(
                                                MemberName.of("a"), List.of(MemberName.of("b")), 0),
                                        new Revision("1")));
        members.forEach(view::member);
        ClusterSettings settings =
                ClusterSettings.of(ConfigDocument.of(Map.of("synchronous_mode", synchronous)));
        return new RollingPlan(new GroupView(null, view.build(), settings, true), needed)
                .steps().stream()
                        .map(step -> step.action() + " " + step.member())
                        .collect(Collectors.joining(", "));
    }

    private static List<MemberStatus> changing(String from, String to, String... names) {
        return Stream.of(names).map(name -> member(name, from, to)).toList();
    }

    @Test
    void a_raised_value_goes_to_asynchronous_standbys_first_and_ends_with_one_switchover() {
        List<MemberStatus> all = changing("100", "200", "a", "b", "c");

        assertThat(plan(true, all, all))
                .isEqualTo("RESTART_STANDBY c, RESTART_STANDBY b, SWITCHOVER a");
        assertThat(plan(true, all, all.subList(0, 1))).isEqualTo("SWITCHOVER a");
    }

    @Test
    void a_lowered_value_goes_to_the_leader_first() {
        List<MemberStatus> all = changing("200", "100", "a", "b");

        assertThat(plan(false, all, all)).isEqualTo("RESTART_LEADER a, RESTART_STANDBY b");
    }

    @Test
    void another_change_beside_a_lowered_value_is_tried_on_the_standbys_first() {
        PendingRestart both =
                new PendingRestart(
                        Map.of(
                                "max_connections",
                                new PendingRestart.Change("200", "100"),
                                "shared_buffers",
                                new PendingRestart.Change("1GB", "9GB")));
        List<MemberStatus> all = List.of(member("a", both), member("b", both));

        assertThat(plan(false, all, all))
                .isEqualTo("RESTART_STANDBY b, RESTART_LEADER a, RESTART_STANDBY b");
        assertThat(RestartOrder.of(all))
                .extracting(entry -> entry.member().name().value())
                .containsExactly("b", "a", "b");
    }

    @Test
    void a_restart_by_name_begins_with_the_standbys_if_anything_is_pending() {
        PendingRestart memory =
                new PendingRestart(
                        Map.of("shared_buffers", new PendingRestart.Change("1GB", "9GB")));

        assertThat(RestartOrder.of(List.of(member("a", memory), member("b", memory))))
                .extracting(entry -> entry.member().name().value())
                .containsExactly("b", "a");
    }

    @Test
    void the_last_synchronous_standby_is_not_taken_down() {
        List<MemberStatus> all = changing("100", "200", "a", "b");

        assertThatThrownBy(() -> plan(true, all, all))
                .hasMessageContaining("b is the last synchronous standby");
    }

    @Test
    void a_single_member_restarts_in_place() {
        List<MemberStatus> all = changing("100", "200", "a");

        assertThat(plan(false, all, all)).isEqualTo("RESTART_LEADER a");
    }
}
