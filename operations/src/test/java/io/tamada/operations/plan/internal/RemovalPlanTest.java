package io.tamada.operations.plan.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.health.MemberReport;
import io.tamada.ha.dcs.StoreServers.Server;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.operations.plan.internal.RemovalPlan.Agent;
import io.tamada.operations.plan.internal.RemovalPlan.Finished;
import io.tamada.operations.plan.internal.RemovalPlan.Refuse;
import io.tamada.operations.plan.internal.RemovalPlan.RemoveVoter;
import io.tamada.operations.plan.internal.RemovalPlan.Step;
import io.tamada.operations.plan.internal.RemovalPlan.Wait;
import io.tamada.operations.protocol.ErrorCode;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Tests which voter of the embedded DCS is removed with the member `c`.
class RemovalPlanTest {
    private static final MemberName A = MemberName.of("a");
    private static final MemberName C = MemberName.of("c");
    private static final MemberStatus KEY =
            MemberStatus.builder(C).connUrl("postgres://host-c:5432/postgres").build();
    private static final Map<String, String> OWNERS =
            Map.of("host-a:1", "a", "host-b:1", "b", "host-c:1", "c");
    private static final Agent RESPONDS = Agent.RESPONDS;

    private static List<Server> voters(boolean b, boolean c) {
        return List.of(
                new Server("host-a:1", true, true),
                new Server("host-b:1", false, b),
                new Server("host-c:1", false, c));
    }

    /// @param agent null if the key has expired
    private static Step next(
            @Nullable Agent agent,
            List<Server> voters,
            Map<String, String> owners,
            @Nullable MemberStatus lastKey,
            boolean settled) {
        ClusterView.Builder view =
                ClusterView.builder().leader(A).member(MemberStatus.builder(A).build());
        if (agent != null) {
            view.member(KEY);
        }
        return new RemovalPlan(
                        C,
                        view.build(),
                        ClusterSettings.of(ConfigDocument.EMPTY),
                        agent == null ? Agent.UNKNOWN : agent,
                        MemberReport.parse("{\"state\":\"running\"}"),
                        voters,
                        owners,
                        lastKey,
                        settled)
                .next();
    }

    @Test
    void the_voter_is_found_long_after_the_key_has_expired() {
        assertThat(next(null, voters(true, false), OWNERS, null, false))
                .isEqualTo(new RemoveVoter("host-c:1"));
    }

    @Test
    void another_voter_that_is_down_is_left_alone() {
        assertThat(next(null, voters(false, true), Map.of(), null, true)).isEqualTo(new Finished());
        assertThat(next(null, voters(true, false), Map.of("host-c:1", ""), KEY, true))
                .isEqualTo(new Finished());
    }

    @Test
    void the_voter_of_an_earlier_release_is_found_by_its_host() {
        assertThat(next(null, voters(true, false), Map.of(), KEY, false))
                .isEqualTo(new RemoveVoter("host-c:1"));
    }

    @Test
    void a_voter_that_outlives_the_member_is_awaited_and_then_left_alone() {
        assertThat(next(null, voters(true, true), OWNERS, null, false)).isInstanceOf(Wait.class);
        assertThat(next(null, voters(true, true), OWNERS, null, true)).isEqualTo(new Finished());
    }

    @Test
    void a_voter_is_needed_also_if_only_this_client_cannot_reach_its_member() {
        Step step = next(Agent.UNREACHABLE, voters(false, true), OWNERS, KEY, true);
        assertThat(((Wait) step).otherwise().code()).isEqualTo(ErrorCode.MEMBER_NEEDED);
    }

    @Test
    void nobody_is_told_to_stop_a_voter_that_the_majority_needs() {
        assertThat(((Refuse) next(RESPONDS, voters(true, true), OWNERS, KEY, false)).code())
                .isEqualTo(ErrorCode.MEMBER_RUNNING);
        assertThat(((Refuse) next(RESPONDS, voters(false, true), OWNERS, KEY, false)).code())
                .isEqualTo(ErrorCode.MEMBER_NEEDED);
        assertThat(((Refuse) next(RESPONDS, voters(false, true), Map.of(), null, false)).code())
                .isEqualTo(ErrorCode.MEMBER_NEEDED);
    }
}
