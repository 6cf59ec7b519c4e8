package io.tamada.citus;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.port.PostgresControl;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.port.internal.NotifyingPostgresControl;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import io.tamada.testkit.internal.IdlePostgres;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class CitusListenerTest {

    /// What it doesn't pass on, the server behind it would never be asked.
    @Test
    void every_method_of_the_control_is_forwarded() {
        assertThat(names(NotifyingPostgresControl.class)).containsAll(names(PostgresControl.class));
    }

    @Test
    void paused_queries_resume_when_a_stop_is_cancelled() throws InterruptedException {
        TimeSource time = new SystemTime();
        IdlePostgres server = IdlePostgres.primary();
        List<String> told = new ArrayList<>();
        PostgresControl postgres =
                new NotifyingPostgresControl(
                        server, List.of(new CitusListener(new Cancelling(told))));
        assertThat(postgres.look(Deadline.after(time, Duration.ofSeconds(9))))
                .isInstanceOf(LocalPostgres.Primary.class);

        TaskResult result =
                postgres.run(
                        new PostgresTask.Stop(
                                PostgresTask.Stop.Mode.FAST,
                                true,
                                null,
                                PostgresTask.Stop.Reason.SWITCHOVER),
                        TaskProgress.SILENT);

        assertThat(result).isInstanceOf(TaskResult.Cancelled.class);
        assertThat(server.isWritable()).isTrue();
        assertThat(told).containsExactly("stops", "serves");
    }

    /// The stop is cancelled while the coordinator is told of it.
    private record Cancelling(List<String> told) implements CitusListener.Hooks {
        @Override
        public void beforeStop() throws InterruptedException {
            told.add("stops");
            throw new InterruptedException();
        }

        @Override
        public void beforePromotion() {}

        @Override
        public void afterPromotion() {
            told.add("serves");
        }

        @Override
        public TaskResult afterBootstrap() {
            return TaskResult.success();
        }
    }

    /// What a class leaves to an interface's default doesn't count.
    private static Set<String> names(Class<?> type) {
        return Arrays.stream(type.getMethods())
                .filter(m -> type.isInterface() || !m.getDeclaringClass().isInterface())
                .map(Method::getName)
                .collect(Collectors.toSet());
    }
}
