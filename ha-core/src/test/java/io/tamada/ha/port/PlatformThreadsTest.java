package io.tamada.ha.port;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class PlatformThreadsTest {

    private static final InheritableThreadLocal<String> TENANT = new InheritableThreadLocal<>();

    @Test
    void a_thread_inherits_only_the_context_class_loader() throws Exception {
        ClassLoader loader = new ClassLoader(null) {};
        ThreadGroup background = new ThreadGroup("background");
        background.setMaxPriority(Thread.MIN_PRIORITY);
        FutureTask<Void> check =
                new FutureTask<>(() -> {
                    Thread own = Thread.currentThread();
                    assertThat(own.getName()).isEqualTo("tamada-check");
                    assertThat(own.isVirtual()).isFalse();
                    assertThat(own.isDaemon()).isTrue();
                    assertThat(own.getPriority()).isEqualTo(Thread.NORM_PRIORITY);
                    assertThat(own.getContextClassLoader()).isSameAs(loader);
                    assertThat(TENANT.get()).isNull();
                    return null;
                });
        Thread.ofPlatform()
                .group(background)
                .daemon(false)
                .start(() -> {
                    TENANT.set("shop");
                    Thread.currentThread().setContextClassLoader(loader);
                    PlatformThreads.start("check", check);
                });
        check.get();
    }

    @Test
    void the_caller_runs_a_task_for_which_there_is_no_thread() throws Exception {
        try (ExecutorService pool =
                PlatformThreads.pool(_ -> {
                    throw new OutOfMemoryError("unable to create native thread");
                })) {
            assertThat(pool.submit(Thread::currentThread).get()).isSameAs(Thread.currentThread());
        }
    }
}
