package io.tamada.rest.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.port.PlatformThreads;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class WorkersTest {

    private final AtomicInteger created = new AtomicInteger();
    private final AtomicBoolean refused = new AtomicBoolean();
    private final Semaphore begun = new Semaphore(0);
    private final CompletableFuture<Boolean> end = new CompletableFuture<>();
    private final Workers workers = new Workers(this::thread);

    private Thread thread(Runnable body) {
        if (refused.get()) {
            throw new OutOfMemoryError("unable to create native thread");
        }
        created.incrementAndGet();
        return PlatformThreads.factory("rest").newThread(body);
    }

    @AfterEach
    void close() {
        end.complete(true);
        workers.close(Duration.ofMinutes(1), Duration.ZERO);
    }

    private void block() {
        begun.release();
        var _ = end.join();
    }

    private void stall() {
        boolean _ = workers.supervise(0);
        boolean _ = workers.supervise(Workers.STALL.toNanos());
    }

    @Test
    void a_flood_takes_few_threads() throws InterruptedException {
        for (int i = 0; i < 1000; i++) {
            workers.execute(this::block);
        }
        end.complete(true);
        begun.acquire(1000);
        assertThat(created).hasValue(Workers.ACTIVE_MAX);
    }

    @Test
    void blocked_handlers_let_queued_requests_start() throws InterruptedException {
        for (int i = 0; i < Workers.ACTIVE_MAX + 1; i++) {
            workers.execute(this::block);
        }
        assertThat(created).hasValue(Workers.ACTIVE_MAX);
        stall();
        begun.acquire(Workers.ACTIVE_MAX + 1);
    }

    @Test
    void requests_that_wait_for_clients_let_others_start_up_to_the_thread_limit()
            throws InterruptedException {
        for (int i = 0; i < Workers.THREADS_MAX + 1; i++) {
            workers.execute(() -> {
                workers.markBlocked();
                block();
            });
        }
        begun.acquire(Workers.THREADS_MAX);
        stall();
        assertThat(created).hasValue(Workers.THREADS_MAX);
        end.complete(true);
        begun.acquire();
    }

    @Test
    void a_request_waits_while_there_is_no_thread() throws InterruptedException {
        refused.set(true);
        workers.execute(this::block);
        assertThat(workers.supervise(0)).isTrue();
        refused.set(false);
        stall();
        begun.acquire();
    }
}
