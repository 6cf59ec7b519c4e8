package io.tamada.node.pooler;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WantedPoolerStateTest {

    private static final MemberName OLD = new MemberName("old");
    private static final PoolerTarget FIRST =
            new PoolerTarget(OLD, "postgres://old/postgres", null);
    private static final WantedPoolerState.RequestedPause HOLD =
            new WantedPoolerState.RequestedPause(
                    OLD, Deadline.after(new SystemTime(), Duration.ZERO));

    @ParameterizedTest
    @CsvSource({
        // paused before, the leader, its role and state; then the target, and whether paused
        "false, new, primary, running, new, false",
        "false, new, master, running, new, false",
        "false, new, standby_leader, running, new, false",
        "false, new, replica, running, old, false",
        "false, new, promoted, running, old, false",
        "false, new, primary, starting, old, false",
        "true, new, replica, running, new, true",
        "true, new, promoted, running, new, true",
        "true, new, primary, running, new, false",
        "true, new, standby_leader, running, new, false",
        "true, old, primary, running, old, true"
    })
    void follows_the_leader(
            boolean before,
            String leader,
            String role,
            String state,
            String target,
            boolean after) {
        MemberName name = new MemberName(leader);
        ClusterView view =
                ClusterView.builder()
                        .leader(name)
                        .member(
                                MemberStatus.builder(name)
                                        .connUrl("postgres://" + leader + "/postgres")
                                        .role(role)
                                        .state(state)
                                        .build())
                        .build();

        assertThat(new WantedPoolerState(FIRST, before ? HOLD : null).after(view))
                .isEqualTo(
                        new WantedPoolerState(
                                new PoolerTarget(
                                        new MemberName(target),
                                        "postgres://" + target + "/postgres",
                                        null),
                                after ? HOLD : null));
    }

    @Test
    void nothing_changes_without_a_leader() {
        WantedPoolerState paused = new WantedPoolerState(FIRST, HOLD);

        assertThat(paused.after(ClusterView.EMPTY)).isEqualTo(paused);
    }
}
