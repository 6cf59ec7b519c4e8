package io.tamada.ha.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.dcs.ScriptedStore;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Peer;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class PatroniWakeupTest {

    private static final MemberName ME = MemberName.of("a");
    private static final Duration TTL = Duration.ofSeconds(30);

    private static MemberStatus member(String name, String version) {
        return MemberStatus.builder(MemberName.of(name))
                .apiUrl("http://" + name + "/patroni")
                .version(version)
                .build();
    }

    private static List<Peer> afterPromotion(TaskResult result) {
        ClusterView view =
                ClusterView.builder()
                        .member(member("b", "4.1.4"))
                        .member(member("c", "5.0.0"))
                        .build();
        PostgresTask promote = new PostgresTask.Promote(ScriptedStore.lease(ME, TTL, 0), TTL);
        return PatroniWakeup.after(new TaskView.Ended(promote, result), view, ME);
    }

    @Test
    void only_members_that_run_patroni_5_are_woken() {
        assertThat(afterPromotion(new TaskResult.Succeeded(null)))
                .extracting(Peer::name)
                .containsExactly(MemberName.of("c"));
    }

    @Test
    void a_failed_promotion_wakes_nobody() {
        assertThat(afterPromotion(new TaskResult.Failed("timed out", true))).isEmpty();
    }
}
