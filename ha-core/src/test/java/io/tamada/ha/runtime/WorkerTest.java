package io.tamada.ha.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.port.Mailbox;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.port.Threads;
import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class WorkerTest {

    @Test
    void work_that_gets_no_thread_fails_and_blocks_no_later_work() throws InterruptedException {
        TimeSource time = new SystemTime();
        Mailbox mailbox = new WakeUpQueue(time, Duration.ofSeconds(1));
        Threads none =
                (_, _) -> {
                    throw new OutOfMemoryError("unable to create native thread");
                };
        Worker<String> worker = new Worker<>(none, time, mailbox);

        worker.begin("start", "Start", _ -> TaskResult.success());

        assertThat(worker.running()).isNull();
        assertThat(Objects.requireNonNull(worker.current()).result)
                .isInstanceOf(TaskResult.Failed.class);
        assertThat(mailbox.await(time.nanos())).containsExactly(Mailbox.WakeReason.TASK_ENDED);
    }
}
