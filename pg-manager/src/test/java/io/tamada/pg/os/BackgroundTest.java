package io.tamada.pg.os;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import io.tamada.testkit.internal.ManualTime;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class BackgroundTest {
    private final ManualTime time = new ManualTime();
    private final Background background = new Background(time);
    private final Job job = background.job(JobKind.ARCHIVE_TIMELINES);
    private final AtomicInteger runs = new AtomicInteger();

    private void awaitIdle() throws InterruptedException {
        assertThat(job.awaitIdle(Deadline.after(new SystemTime(), Duration.ofMinutes(1)))).isTrue();
    }

    private void poll(Duration interval, boolean fails) throws InterruptedException {
        job.poll(
                interval,
                () -> {
                    runs.incrementAndGet();
                    if (fails) {
                        throw new IllegalStateException("a defect");
                    }
                });
        awaitIdle();
    }

    @Test
    void work_that_gets_no_thread_is_kept_and_fails_no_cycle() throws InterruptedException {
        Queue<Thread> spare = new ArrayDeque<>();
        spare.add(
                new Thread() {
                    @Override
                    public void start() {
                        throw new OutOfMemoryError("unable to create native thread");
                    }
                });
        Job limited =
                new Job("check", body -> spare.isEmpty() ? new Thread(body) : spare.remove(), time);
        limited.request(runs::incrementAndGet);
        assertThat(limited.isRunning()).isFalse();
        limited.startPending();
        assertThat(limited.awaitIdle(Deadline.after(new SystemTime(), Duration.ofMinutes(1))))
                .isTrue();
        assertThat(runs).hasValue(1);
    }

    @Test
    void closing_ends_the_pause_between_two_runs() throws InterruptedException {
        CountDownLatch ran = new CountDownLatch(1);
        job.repeat(() -> {
            ran.countDown();
            return Duration.ofDays(1);
        });
        ran.await();
        background.close();
        awaitIdle();
    }

    @Test
    void a_job_that_hangs_delays_neither_its_caller_nor_another_job() throws InterruptedException {
        CountDownLatch mayEnd = new CountDownLatch(1);
        Job hanging = background.job(JobKind.FILE_MAINTENANCE);
        hanging.request(mayEnd::await);

        poll(Duration.ZERO, false);

        assertThat(runs).hasValue(1);
        assertThat(hanging.isRunning()).isTrue();
        mayEnd.countDown();
    }

    @Test
    void work_runs_only_when_it_is_due() throws InterruptedException {
        poll(Duration.ofSeconds(30), false);
        poll(Duration.ofSeconds(30), false);
        assertThat(runs).hasValue(1);

        time.advance(Duration.ofSeconds(30));
        poll(Duration.ofSeconds(30), false);
        assertThat(runs).hasValue(2);
    }

    @Test
    void a_check_that_keeps_failing_backs_off_and_raises_an_alarm_until_it_succeeds()
            throws InterruptedException {
        for (int second = 0; second < 6; second++) {
            poll(Duration.ZERO, true);
            time.advance(Duration.ofSeconds(1));
        }
        assertThat(runs).hasValue(3);
        assertThat(background.problems())
                .singleElement()
                .satisfies(problem -> {
                    assertThat(problem.code().id()).isEqualTo("check_failed");
                    assertThat(problem.message()).contains("archive-timelines", "a defect");
                });

        time.advance(Duration.ofSeconds(1));
        poll(Duration.ZERO, false);
        assertThat(background.problems()).isEmpty();
    }

    @Test
    void a_loop_survives_an_unchecked_exception() throws InterruptedException {
        job.repeat(() -> {
            if (runs.incrementAndGet() == 1) {
                throw new IllegalStateException("a defect");
            }
            return runs.get() < 3 ? Duration.ZERO : null;
        });
        awaitIdle();
        assertThat(runs).hasValue(3);
    }

    @Test
    void only_the_newest_request_follows_the_run_in_progress() throws InterruptedException {
        List<String> done = new CopyOnWriteArrayList<>();
        CountDownLatch begun = new CountDownLatch(1);
        CountDownLatch mayEnd = new CountDownLatch(1);
        job.request(() -> {
            begun.countDown();
            mayEnd.await();
            done.add("first");
        });
        begun.await();
        job.request(() -> done.add("second"));
        job.request(() -> done.add("third"));
        mayEnd.countDown();
        awaitIdle();
        assertThat(done).containsExactly("first", "third");
    }
}
