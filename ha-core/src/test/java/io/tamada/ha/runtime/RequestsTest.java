package io.tamada.ha.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.OperatorRequest;
import io.tamada.ha.OperatorRequest.Outcome;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RequestsTest {

    @Test
    void a_request_during_the_shutdown_is_refused_at_once() {
        Requests requests = new Requests();
        requests.refuseNew();

        assertThat(
                        requests.add(new OperatorRequest.CancelScheduledRestart(), _ -> {})
                                .toCompletableFuture())
                .isCompletedWithValue(
                        new Outcome.Refused(
                                OperatorRequest.Reason.STOPPING, "the agent is shutting down"));
        assertThat(requests.pending()).isEmpty();
    }

    @Test
    void a_reinitialize_is_answered_early_and_gets_only_the_end_of_its_own_task() {
        Requests requests = new Requests();
        PostgresTask clone = new PostgresTask.Reinitialize(Upstream.none(), false);
        List<Outcome> ends = new ArrayList<>();
        var answer = requests.add(new OperatorRequest.Reinitialize(false, false), ends::add);
        requests.begun(requests.pending().getFirst().id());

        requests.observe(new TaskView.Running(clone, Duration.ZERO, false), true);
        assertThat(answer.toCompletableFuture()).isCompletedWithValue(new Outcome.Done());
        assertThat(ends).isEmpty();

        requests.ended(clone, new TaskResult.Failed("no space", true));
        requests.ended(clone, new TaskResult.Failed("a later task", true));
        assertThat(ends)
                .containsExactly(
                        new Outcome.Refused(
                                OperatorRequest.Reason.FAILED, "reinitialize failed: no space"));
    }
}
